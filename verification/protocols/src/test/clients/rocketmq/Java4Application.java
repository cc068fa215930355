import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.protocol.heartbeat.MessageModel;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * An application on RocketMQ's Java client 4.9, which sets only its address, its credentials and its timeouts.
 *
 * <p>Arguments: the address, the access key and the secret. The scenarios run side by side, each with a topic and a
 * consumer group of its name. Each prints "ok NAME" or "failed NAME".
 */
final class Java4Application {
    private static final int WAIT_S = 90;
    private static final int QUEUE_COUNT = 4;

    /** A cold JVM on a loaded machine misses the default of 3 s. */
    private static final int TIMEOUT_MS = 30_000;

    private final String address;
    private final RPCHook signer;
    private final String topic;
    private final DefaultMQProducer producer;
    private final BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();

    private interface Scenario {
        void run(Java4Application application) throws Exception;
    }

    private Java4Application(String[] arguments, String topic) throws MQClientException {
        address = arguments[0];
        signer = new AclClientRPCHook(new SessionCredentials(arguments[1], arguments[2]));
        this.topic = topic;
        producer = new DefaultMQProducer(topic + "-producers", signer);
        configure(producer);
        producer.start();
    }

    private void configure(ClientConfig client) {
        client.setNamesrvAddr(address);
        client.setMqClientApiTimeout(TIMEOUT_MS);
        if (client instanceof DefaultMQProducer sender) {
            sender.setSendMsgTimeout(TIMEOUT_MS);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        Map<String, Scenario> scenarios = Map.of(
                "sends", Java4Application::sendsInEachWay,
                "filters", Java4Application::filtersByTagsAndSql,
                "ordered", Java4Application::keepsOrderThroughFailures,
                "broadcast", Java4Application::broadcasts,
                "topics", Java4Application::createsItsTopicAndFindsMessages,
                "pull", Java4Application::resumesAtItsCommit,
                "delay", Java4Application::delays,
                "retries", Java4Application::retriesAndDeadLetters,
                "transactions", Java4Application::answersChecks);
        // The first send loads the client's classes, which a loaded machine cannot do nine times within 3 s.
        run(arguments, "first", application -> application.producer.fetchPublishMessageQueues("first"));
        List<Thread> threads = new ArrayList<>();
        scenarios.forEach((name, scenario) -> threads.add(new Thread(() -> run(arguments, name, scenario))));
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(String[] arguments, String name, Scenario scenario) {
        try {
            scenario.run(new Java4Application(arguments, name));
            System.out.println("ok " + name);
        } catch (Exception | AssertionError e) {
            System.out.println("failed " + name);
            e.printStackTrace();
        }
    }

    private void sendsInEachWay() throws Exception {
        String large = "large" + "é".repeat(100_000);
        Message first = new Message(topic, "red", "order-1", "sync".getBytes(UTF_8));
        first.putUserProperty("region", "欧洲");
        SendResult sent = producer.send(first);
        expect(SendStatus.SEND_OK, sent.getSendStatus());
        consume(topic, consumer -> consumer.subscribe(topic, "*"));
        MessageExt got = next(received);
        expect(
                List.of(sent.getMsgId(), sent.getQueueOffset(), "red", "order-1", "欧洲"),
                List.of(got.getMsgId(), got.getQueueOffset(), got.getTags(), got.getKeys(), got.getProperty("region")));
        CompletableFuture<SendResult> confirm = new CompletableFuture<>();
        producer.send(message("async"), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                confirm.complete(result);
            }

            @Override
            public void onException(Throwable cause) {
                confirm.completeExceptionally(cause);
            }
        });
        expect(SendStatus.SEND_OK, confirm.get().getSendStatus());
        producer.sendOneway(message("one-way"));
        producer.send(List.of(message("batch-1"), message("batch-2")));
        producer.send(message(large));
        expectBodies(received, "async", "one-way", "batch-1", "batch-2", large);
    }

    /** All messages go to one queue, so a wrong match would come before the last one. */
    private void filtersByTagsAndSql() throws Exception {
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).get(0);
        for (int amount = 0; amount < 6; amount++) {
            Message message = message("m" + amount);
            message.setTags(List.of("red", "green", "blue").get(amount % 3));
            message.putUserProperty("amount", "" + amount);
            producer.send(message, queue);
        }
        consume(topic + "-tags", consumer -> consumer.subscribe(topic, "red || blue"));
        expectBodies(received, "m0", "m2", "m3", "m5");
        consume(
                topic + "-sql",
                consumer -> consumer.subscribe(topic, MessageSelector.bySql("amount > 2 AND TAGS <> 'green'")));
        expectBodies(received, "m3", "m5");
    }

    private void keepsOrderThroughFailures() throws Exception {
        for (int number = 0; number < 40; number++) {
            producer.send(
                    message("" + number), (queues, message, key) -> queues.get((Integer) key), number % QUEUE_COUNT);
        }
        DefaultMQPushConsumer consumer = consumer(topic);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            if (body(messages.get(0)).equals("5") && messages.get(0).getReconsumeTimes() == 0) {
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
            received.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        int[] counts = new int[QUEUE_COUNT];
        for (int i = 0; i < 40; i++) {
            MessageExt got = next(received);
            expect("" + (got.getQueueId() + QUEUE_COUNT * counts[got.getQueueId()]++), body(got));
        }
    }

    /** A broadcasting consumer begins at the end, so the sends wait until it has its queues. */
    private void broadcasts() throws Exception {
        List<BlockingQueue<MessageExt>> inboxes = List.of(new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
        for (int i = 0; i < inboxes.size(); i++) {
            DefaultMQPushConsumer consumer = consumer(topic);
            // One process runs both.
            consumer.setInstanceName("instance-" + i);
            consumer.setMessageModel(MessageModel.BROADCASTING);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
            consumer.subscribe(topic, "*");
            start(consumer, inboxes.get(i));
            Map<?, ?> assigned =
                    consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable();
            for (int polls = 0; assigned.size() < QUEUE_COUNT && polls < 20 * WAIT_S; polls++) {
                Thread.sleep(50);
            }
        }
        producer.send(message("a"));
        producer.send(message("b"));
        for (BlockingQueue<MessageExt> inbox : inboxes) {
            expectBodies(inbox, "a", "b");
        }
    }

    private void createsItsTopicAndFindsMessages() throws Exception {
        producer.createTopic(producer.getCreateTopicKey(), topic, 2);
        expect(2, producer.fetchPublishMessageQueues(topic).size());
        SendResult sent = producer.send(new Message(topic, "", "order-1", "old".getBytes(UTF_8)));
        expect("old", body(producer.viewMessage(topic, sent.getOffsetMsgId())));
        expect("old", body(producer.queryMessage(topic, "order-1", 1, 0, Long.MAX_VALUE).getMessageList().get(0)));
        consume(topic, consumer -> {
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
            consumer.subscribe(topic, "*");
        });
        producer.send(message("new"), sent.getMessageQueue());
        expect(sent.getQueueOffset() + 1, next(received).getQueueOffset());
    }

    private void resumesAtItsCommit() throws Exception {
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).get(0);
        for (String body : List.of("first", "second")) {
            producer.send(message(body), queue);
            DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(topic, signer);
            configure(consumer);
            consumer.subscribe(topic, "*");
            consumer.start();
            expect(
                    List.of(body),
                    consumer.poll(WAIT_S * 1_000L).stream()
                            .map(Java4Application::body)
                            .toList());
            consumer.commitSync();
            consumer.getOffsetStore()
                    .updateConsumeOffsetToBroker(
                            queue, consumer.getOffsetStore().readOffset(queue, ReadOffsetType.READ_FROM_MEMORY), false);
            consumer.shutdown();
        }
    }

    private void delays() throws Exception {
        consume(topic, consumer -> consumer.subscribe(topic, "*"));
        Message late = message("late");
        late.setDelayTimeLevel(2);
        long sentMs = System.currentTimeMillis();
        producer.send(late);
        expectBodies(received, "late");
        expect(true, System.currentTimeMillis() - sentMs >= 5_000);
    }

    private void retriesAndDeadLetters() throws Exception {
        String id = producer.send(message("poison")).getMsgId();
        DefaultMQPushConsumer consumer = consumer(topic);
        consumer.setMaxReconsumeTimes(1);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> received.add(copy(message)));
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        BlockingQueue<MessageExt> dead = new LinkedBlockingQueue<>();
        DefaultMQPushConsumer deadLetters = consumer(topic + "-dead");
        deadLetters.subscribe(MixAll.getDLQTopic(topic), "*");
        start(deadLetters, dead);
        for (int retries = 0; retries <= 1; retries++) {
            MessageExt got = next(received);
            expect(List.of(id, topic, retries), List.of(got.getMsgId(), got.getTopic(), got.getReconsumeTimes()));
        }
        expectBodies(dead, "poison");
    }

    /** The client changes a message that it sends back. */
    private static MessageExt copy(MessageExt message) {
        MessageExt copy = new MessageExt();
        copy.setMsgId(message.getMsgId());
        copy.setTopic(message.getTopic());
        copy.setReconsumeTimes(message.getReconsumeTimes());
        return copy;
    }

    /** The producer that is asked has never named a topic. */
    private void answersChecks() throws Exception {
        BlockingQueue<MessageExt> checked = new LinkedBlockingQueue<>();
        TransactionMQProducer transacting = startTransacting("first", checked);
        transacting.sendMessageInTransaction(message("rolled-back"), LocalTransactionState.ROLLBACK_MESSAGE);
        transacting.sendMessageInTransaction(message("committed"), LocalTransactionState.COMMIT_MESSAGE);
        consume(topic, consumer -> consumer.subscribe(topic, "*"));
        expectBodies(received, "committed");
        transacting.sendMessageInTransaction(message("open"), LocalTransactionState.UNKNOW);
        transacting.shutdown();
        startTransacting("restarted", checked);
        expectBodies(received, "open");
        expectBodies(checked, "open");
    }

    private TransactionMQProducer startTransacting(String instance, BlockingQueue<MessageExt> checked)
            throws MQClientException {
        TransactionMQProducer transacting = new TransactionMQProducer(topic, signer);
        configure(transacting);
        transacting.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object decision) {
                return (LocalTransactionState) decision;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                checked.add(message);
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        transacting.setInstanceName(instance);
        transacting.setHeartbeatBrokerInterval(2_000);
        transacting.start();
        return transacting;
    }

    private interface Subscription {
        void addTo(DefaultMQPushConsumer consumer) throws MQClientException;
    }

    private DefaultMQPushConsumer consumer(String group) {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, signer, new AllocateMessageQueueAveragely());
        configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        return consumer;
    }

    private void consume(String group, Subscription subscription) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer(group);
        subscription.addTo(consumer);
        start(consumer, received);
    }

    private static void start(DefaultMQPushConsumer consumer, BlockingQueue<MessageExt> inbox)
            throws MQClientException {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            inbox.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    private Message message(String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    private static String body(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    private static MessageExt next(BlockingQueue<MessageExt> inbox) throws InterruptedException {
        return Objects.requireNonNull(inbox.poll(WAIT_S, TimeUnit.SECONDS), "No message has come.");
    }

    private static void expectBodies(BlockingQueue<MessageExt> inbox, String... bodies) throws InterruptedException {
        Set<String> got = new HashSet<>();
        for (int i = 0; i < bodies.length; i++) {
            got.add(body(next(inbox)));
        }
        expect(Set.of(bodies), got);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("Expected " + expected + ", but got " + actual);
        }
    }
}
