package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.body.LockBatchRequestBody;

/** A producer and a pull consumer of RocketMQ's Java client, which share a connection. */
@SuppressWarnings("deprecation") // Only the old pull consumer does each step when it is told to.
final class RocketClients implements AutoCloseable {
    static final String GROUP = "billing";

    private static final String PRODUCERS = "checkout";
    private static final int TIMEOUT_MS = 30_000;

    static {
        // The client reads these when its classes load. By default it writes into the home directory.
        String directory = Path.of("target", "rocketmq-client").toAbsolutePath().toString();
        System.setProperty("rocketmq.log.root", directory);
        System.setProperty("rocketmq.client.logRoot", directory);
        System.setProperty("rocketmq.client.localOffsetStoreDir", directory);
        System.setProperty("com.rocketmq.remoting.client.connect.timeout", String.valueOf(TIMEOUT_MS));
    }

    private final String address;
    private final TransactionMQProducer producer;
    private final DefaultMQPullConsumer consumer;

    /** @param verdict the producer's answer when it is asked about a half message */
    RocketClients(String address, String accessKeyId, String secret, LocalTransactionState verdict)
            throws MQClientException {
        RPCHook login = new AclClientRPCHook(new SessionCredentials(accessKeyId, secret));
        this.address = address;
        producer = new TransactionMQProducer(PRODUCERS, login);
        consumer = new DefaultMQPullConsumer(GROUP, login);
        String instance = UUID.randomUUID().toString();
        for (ClientConfig client : List.of(producer, consumer)) {
            client.setNamesrvAddr(address);
            client.setInstanceName(instance);
            client.setMqClientApiTimeout(TIMEOUT_MS);
            // A producer is asked at its heartbeats.
            client.setHeartbeatBrokerInterval(1_000);
        }
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setTransactionListener(new Checker(verdict));
        producer.start();
        consumer.start();
    }

    private record Checker(LocalTransactionState verdict) implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return verdict;
        }
    }

    /** The first call for a topic may create it. */
    private MessageQueue queue(String topic, int queueId) {
        return Eventually.succeeds(() -> consumer.fetchSubscribeMessageQueues(topic).stream()
                .filter(queue -> queue.getQueueId() == queueId)
                .findFirst()
                .orElseThrow());
    }

    SendResult send(Message message, int queueId) throws Exception {
        return producer.send(message, queue(message.getTopic(), queueId));
    }

    /** Sends what a transactional send would, which cannot choose its queue. */
    void sendHalf(Message message, int queueId) throws Exception {
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_TRANSACTION_PREPARED, "true");
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_PRODUCER_GROUP, PRODUCERS);
        send(message, queueId);
    }

    void recall(String topic, String handle) throws Exception {
        producer.recallMessage(topic, handle);
    }

    /** Waits for the first messages of a queue. */
    List<MessageExt> pull(String topic, int queueId, int count) {
        MessageQueue queue = queue(topic, queueId);
        return Eventually.succeeds(() -> {
            List<MessageExt> found = new ArrayList<>();
            while (found.size() < count) {
                List<MessageExt> more = consumer.pull(queue, "*", found.size(), count - found.size())
                        .getMsgFoundList();
                assertThat(more)
                        .as("messages of %s from offset %d", queue, found.size())
                        .isNotEmpty();
                found.addAll(more);
            }
            return found;
        });
    }

    /** @param delayLevel −1 for a dead letter */
    void sendBack(MessageExt message, int delayLevel) throws Exception {
        consumer.sendMessageBack(
                message, delayLevel, queue(message.getTopic(), 0).getBrokerName());
    }

    void commit(String topic, int queueId, long offset) throws Exception {
        consumer.getOffsetStore().updateConsumeOffsetToBroker(queue(topic, queueId), offset, false);
    }

    long committed(String topic, int queueId) throws MQClientException {
        return consumer.fetchConsumeOffset(queue(topic, queueId), true);
    }

    /** Asks for the lock of an ordered consumer, and returns whether that client has got it. */
    boolean lock(String topic, int queueId, String clientId) throws Exception {
        LockBatchRequestBody request = new LockBatchRequestBody();
        request.setConsumerGroup(GROUP);
        request.setClientId(clientId);
        request.setMqSet(Set.of(queue(topic, queueId)));
        return !producer.getDefaultMQProducerImpl()
                .getMqClientFactory()
                .getMQClientAPIImpl()
                .lockBatchMQ(address, request, TIMEOUT_MS)
                .isEmpty();
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
    }
}
