import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

/** RocketMQ's Java client. Arguments: HOST:PORT ACCESS_KEY_ID SECRET. */
public final class RocketMq {
    public static void main(String[] args) throws Exception {
        AclClientRPCHook login = new AclClientRPCHook(new SessionCredentials(args[1], args[2]));

        DefaultMQProducer producer = new DefaultMQProducer("shop", login);
        producer.setNamesrvAddr(args[0]);
        producer.setSendMsgTimeout(10_000); // The first send also creates the topic.
        producer.setMqClientApiTimeout(10_000);
        producer.start();
        try {
            send(producer, new Message("Placed", "order 4711".getBytes(StandardCharsets.UTF_8)));
        } finally {
            producer.shutdown(); // Its threads would keep the JVM alive after an exception.
        }

        CountDownLatch received = new CountDownLatch(1);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("billing", login);
        consumer.setNamesrvAddr(args[0]);
        consumer.setAwaitTerminationMillisWhenShutdown(5_000); // The last offset is committed before the end.
        consumer.setMqClientApiTimeout(10_000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET); // The message is older.
        consumer.subscribe("Placed", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            System.out.println("received " + new String(messages.get(0).getBody(), StandardCharsets.UTF_8));
            received.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        received.await();
        consumer.shutdown();
    }

    /** The client retries neither a failed route lookup nor a timeout. A retry may store the message twice. */
    private static void send(DefaultMQProducer producer, Message message) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                producer.send(message);
                return;
            } catch (MQClientException | RemotingException | IllegalStateException failed) {
                if (attempt == 3) {
                    throw failed;
                }
                System.err.println("sending again after " + failed);
            }
        }
    }
}
