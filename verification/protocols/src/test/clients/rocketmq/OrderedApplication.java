import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * Sends and consumes numbered messages in order, with RocketMQ's Java client 4.9 or 5.
 *
 * <p>Arguments: the address, the access key, the secret, and the name of both topic and consumer group. The input lines
 * are "consume NAME", "produce" and "stop". It prints "confirmed KEY NUMBER", "consumed NAME KEY NUMBER", "stopped",
 * and "overlap" if two consumers process a key at once.
 */
final class OrderedApplication {
    private static final int KEY_COUNT = 4;
    private static final int PAUSE_MS = 20;
    /** The defaults of 30 s and 20 s would only make the test wait. */
    private static final int HEARTBEAT_MS = 2_000;

    private static final int REBALANCE_MS = 2_000;

    /** A cold JVM on a loaded machine misses the default of 3 s for its TLS handshake and its first route. */
    private static final int TIMEOUT_MS = 30_000;

    private final String address;
    private final RPCHook signer;
    private final String topic;
    private final Set<String> busyKeys = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    private OrderedApplication(String[] arguments) {
        address = arguments[0];
        signer = new AclClientRPCHook(new SessionCredentials(arguments[1], arguments[2]));
        topic = arguments[3];
    }

    public static void main(String[] arguments) {
        System.setProperty("rocketmq.client.rebalance.waitInterval", "" + REBALANCE_MS);
        try {
            OrderedApplication application = new OrderedApplication(arguments);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                switch (line) {
                    case "produce" -> application.startProducer();
                    case "stop" -> application.stopping = true;
                    default -> application.startConsumer(line.split(" ")[1]);
                }
            }
        } catch (IOException | MQClientException | RuntimeException e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private void startProducer() throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer(topic + "-producers", signer);
        producer.setNamesrvAddr(address);
        producer.setMqClientApiTimeout(TIMEOUT_MS);
        producer.start();
        new Thread(() -> produce(producer)).start();
    }

    /** The client never repeats an ordered send, so the application does. */
    private void produce(DefaultMQProducer producer) {
        for (int count = 0; !stopping; pause()) {
            String body = count % KEY_COUNT + " " + count / KEY_COUNT;
            try {
                SendResult sent = producer.send(
                        new Message(topic, body.getBytes(UTF_8)),
                        (queues, message, key) -> queues.get((Integer) key),
                        count % KEY_COUNT);
                if (sent.getSendStatus() == SendStatus.SEND_OK) {
                    System.out.println("confirmed " + body);
                    count++;
                }
            } catch (Exception e) {
                System.out.println(
                        "repeating " + body + " after " + e.getClass().getSimpleName());
            }
        }
        System.out.println("stopped");
    }

    private void startConsumer(String name) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topic, signer, new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(address);
        consumer.setMqClientApiTimeout(TIMEOUT_MS);
        consumer.setHeartbeatBrokerInterval(HEARTBEAT_MS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(message -> process(name, new String(message.getBody(), UTF_8)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
    }

    private void process(String name, String body) {
        String key = body.split(" ")[0];
        if (!busyKeys.add(key)) {
            System.out.println("overlap on key " + key);
        }
        pause();
        System.out.println("consumed " + name + " " + body);
        busyKeys.remove(key);
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
    }
}
