package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** RocketMQ's Java client against a real node. Each test has a tenant of its own on the plan {@code standard}. */
@ExtendWith(SluiceExtension.class)
@Execution(ExecutionMode.CONCURRENT)
class JavaClientIT {
    private static final String TOPIC = "Orders";
    private static final MessageQueue FIRST = new MessageQueue(TOPIC, "sluice", 0);

    private final String tenant = "rocket" + Long.toHexString(new Random().nextLong());
    private final ArrayDeque<Runnable> shutdowns = new ArrayDeque<>();
    private final Received received = new Received();
    private LocalCluster cluster;
    private RocketAccess access;
    private DefaultMQProducer producer;

    @BeforeEach
    void connect(LocalCluster shared) throws Exception {
        cluster = shared;
        access = RocketAccess.make(cluster, tenant);
        producer = start(access.producer("writers"));
    }

    @AfterEach
    void shutDown() throws IOException {
        shutdowns.forEach(Runnable::run);
        assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events?kind=setting-ignored", ""))
                .doesNotContain("has no effect");
    }

    /** The node is cold and shared, so the timeouts are longer than the defaults. */
    private <T extends DefaultMQProducer> T start(T made) throws MQClientException {
        made.setSendMsgTimeout(20_000);
        made.setMqClientApiTimeout(20_000);
        made.start();
        shutdowns.push(made::shutdown);
        return made;
    }

    private DefaultMQPushConsumer start(DefaultMQPushConsumer made) throws MQClientException {
        made.setMqClientApiTimeout(20_000);
        made.setAwaitTerminationMillisWhenShutdown(5_000);
        made.start();
        shutdowns.push(made::shutdown);
        return made;
    }

    private DefaultMQPushConsumer consumer(
            String group, String topic, String tags, MessageListenerConcurrently listener) throws MQClientException {
        DefaultMQPushConsumer consumer = access.pushConsumer(group);
        consumer.subscribe(topic, tags);
        consumer.registerMessageListener(listener);
        return consumer;
    }

    private static Message message(String text) {
        return new Message(TOPIC, text.getBytes(UTF_8));
    }

    @Test
    void aPushConsumerGetsAMessageAsItWasSentAndItsGroupShowsItsLag() throws Exception {
        Message sent = new Message(TOPIC, "paid", "order-1", 7, "hello".getBytes(UTF_8), true);
        sent.putUserProperty("région", "süd");
        SendResult result = producer.send(sent, FIRST);
        DefaultMQPushConsumer consumer = start(consumer("billing", TOPIC, "*", received));

        MessageExt got = received.next();
        assertThat(List.of(
                        Received.text(got),
                        got.getTags(),
                        got.getKeys(),
                        got.getUserProperty("région"),
                        got.getMsgId()))
                .containsExactly("hello", "paid", "order-1", "süd", result.getMsgId());
        assertThat(got.getFlag()).isEqualTo(7);
        assertThat(got.getQueueOffset()).isEqualTo(result.getQueueOffset()).isZero();

        consumer.shutdown();
        producer.send(message("later"), FIRST);
        // The client commits its offsets without waiting for a response.
        Eventually.passes(() -> assertThat(consumerGroup().getLong("lag")).isEqualTo(1));
        JsonObject group = consumerGroup();
        assertThat(List.of(group.getString("id"), group.getString("protocolType"), group.getString("groupProtocol")))
                .containsExactly("%ROCKETMQ%billing", "rocketmq", "rocketmq");

        start(consumer("billing", TOPIC, "*", received));
        assertThat(received.texts(1)).containsExactly("later");
    }

    @Test
    void aStoppedGroupContinuesExactlyWhereAResetPutsIt() throws Exception {
        producer.send(message("old"), FIRST);
        DefaultMQPushConsumer first = start(consumer("billing", TOPIC, "*", received));
        long oldMs = received.next().getStoreTimestamp();
        Eventually.gets(() -> System.currentTimeMillis() > oldMs + 50);
        producer.send(message("new"), FIRST);
        long newMs = received.next().getStoreTimestamp();
        assertThatThrownBy(() -> reset("billing", "earliest", JsonObject.of("topic", TOPIC)))
                .hasMessageContaining("stop its consumers");

        first.shutdown();
        String time = Instant.ofEpochMilli((oldMs + newMs) / 2).toString();
        assertThat(Eventually.gets(() -> reset("billing", time)))
                .contains("\"partition\":0,\"oldOffset\":2,\"offset\":1");
        DefaultMQPushConsumer second = start(consumer("billing", TOPIC, "*", received));
        assertThat(received.texts(1)).containsExactly("new");

        second.shutdown();
        Eventually.gets(() -> reset("billing", "earliest"));
        start(consumer("billing", TOPIC, "*", received));
        assertThat(received.texts(2)).containsExactlyInAnyOrder("old", "new");

        reset("audit", "latest", JsonObject.of("topic", TOPIC, "create", true));
        Received audited = new Received();
        start(consumer("audit", TOPIC, "*", audited));
        producer.send(message("last"), FIRST);
        assertThat(List.of(audited.texts(1), received.texts(1))).containsOnly(List.of("last"));
        assertThat(audited.messages).isEmpty();
        assertThat(received.messages).isEmpty();
    }

    private String reset(String group, String to) throws IOException {
        return reset(group, to, new JsonObject());
    }

    private String reset(String group, String to, JsonObject more) throws IOException {
        String body = more.put("id", "%ROCKETMQ%" + group).put("to", to).encode();
        return cluster.node(0).admin("POST", "/v1/tenants/" + tenant + "/groups/rocket/consumer-groups/reset", body);
    }

    private JsonObject consumerGroup() throws IOException {
        return new JsonObject(
                        cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/groups/rocket/consumer-groups", ""))
                .getJsonArray("consumerGroups")
                .getJsonObject(0);
    }

    @Test
    void everyKindOfSendReachesAPullConsumer() throws Exception {
        assertThat(producer.send(List.of(message("a"), message("b")), FIRST).getQueueOffset())
                .isZero();
        CompletableFuture<SendResult> async = new CompletableFuture<>();
        producer.send(message("c"), FIRST, new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                async.complete(result);
            }

            @Override
            public void onException(Throwable cause) {
                async.completeExceptionally(cause);
            }
        });
        assertThat(async.get(30, TimeUnit.SECONDS).getQueueOffset()).isEqualTo(2);
        producer.sendOneway(message("d"), FIRST);
        List<String> expected = new ArrayList<>(List.of("a", "b", "c", "d"));
        for (CompressionType type : CompressionType.values()) {
            producer.setCompressType(type);
            expected.add(type.name().repeat(50_000));
            producer.send(message(type.name().repeat(50_000)), FIRST);
        }

        DefaultLitePullConsumer consumer = access.configure(new DefaultLitePullConsumer("pullers", access.hook()));
        consumer.subscribe(TOPIC, "*");
        consumer.start();
        shutdowns.push(consumer::shutdown);
        for (int polls = 0; polls < 40 && received.messages.size() < expected.size(); polls++) {
            received.messages.addAll(consumer.poll(1_000));
        }
        assertThat(received.texts(expected.size())).isEqualTo(expected);
        assertThat(List.of(producer.minOffset(FIRST), producer.maxOffset(FIRST), producer.searchOffset(FIRST, 0)))
                .containsExactly(0L, 7L, 0L);
    }

    @Test
    void broadcastingConsumersGetWhatTheirTagsAndSqlSelect() throws Exception {
        for (int amount = 0; amount < 6; amount++) {
            Message message = message("m" + amount);
            message.setTags("t" + amount % 3);
            message.putUserProperty("amount", Integer.toString(amount));
            producer.send(message, FIRST);
        }
        DefaultMQPushConsumer byTags = consumer("screens", TOPIC, "t0 || t2", received);
        byTags.setMessageModel(MessageModel.BROADCASTING);
        byTags.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        start(byTags);
        Received selected = new Received();
        DefaultMQPushConsumer bySql = consumer("audit", TOPIC, "*", selected);
        bySql.subscribe(TOPIC, MessageSelector.bySql("amount BETWEEN 2 AND 9 AND TAGS IN ('t1', 't2')"));
        start(bySql);

        assertThat(received.texts(4)).containsExactlyInAnyOrder("m0", "m2", "m3", "m5");
        assertThat(selected.texts(3)).containsExactlyInAnyOrder("m2", "m4", "m5");
        DefaultMQPushConsumer wrong = consumer("wrong", TOPIC, "*", selected);
        wrong.subscribe(TOPIC, MessageSelector.bySql("amount >"));
        assertThatThrownBy(() -> start(wrong)).hasMessageContaining("the filter is not valid");
    }

    @Test
    void aFailedMessageIsRetriedAndThenDeadLettered() throws Exception {
        String id = producer.send(message("bad")).getMsgId();
        DefaultMQPushConsumer failing = consumer("billing", TOPIC, "*", (batch, context) -> {
            received.messages.addAll(batch);
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        failing.setMaxReconsumeTimes(2);
        start(failing);

        for (int retries = 0; retries <= 2; retries++) {
            MessageExt got = received.next();
            assertThat(List.<Object>of(got.getTopic(), got.getMsgId(), got.getReconsumeTimes()))
                    .containsExactly(TOPIC, id, retries);
        }
        Received dead = new Received();
        start(consumer("operators", "%DLQ%billing", "*", dead));
        assertThat(dead.next().getProperty("RETRY_TOPIC")).isEqualTo(TOPIC);
    }

    @Test
    void anOrderedConsumerKeepsTheOrderAndDeadLettersWhatItGivesUp() throws Exception {
        List<String> sent = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
        producer.send(message("bad"), FIRST);
        producer.send(sent.stream().map(JavaClientIT::message).toList(), FIRST);
        DefaultMQPushConsumer consumer = access.pushConsumer("ledger");
        consumer.subscribe(TOPIC, "*");
        consumer.setMaxReconsumeTimes(0);
        consumer.registerMessageListener((MessageListenerOrderly) (batch, context) -> {
            if (Received.text(batch.get(0)).equals("bad")) {
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
            received.messages.addAll(batch);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        start(consumer);

        assertThat(received.texts(50)).isEqualTo(sent);
        Received dead = new Received();
        start(consumer("operators", "%DLQ%ledger", "*", dead));
        assertThat(dead.texts(1)).containsExactly("bad");
    }

    @Test
    void delayedMessagesWaitUnlessTheyAreRecalled() throws Exception {
        Message recalled = message("recalled");
        recalled.setDelayTimeSec(3_600);
        SendResult result = producer.send(recalled);
        assertThat(producer.recallMessage(TOPIC, result.getRecallHandle())).isEqualTo(result.getMsgId());
        start(consumer("billing", TOPIC, "*", received));
        long sentMs = System.currentTimeMillis();
        Message timed = message("timed");
        timed.setDeliverTimeMs(sentMs + 2_000);
        String handle =
                producer.send(timed, new MessageQueue(TOPIC, "sluice", 3)).getRecallHandle();
        Message levelled = message("levelled");
        levelled.setDelayTimeLevel(1);
        producer.send(levelled, new MessageQueue(TOPIC, "sluice", 2));

        for (MessageExt got : List.of(received.next(), received.next())) {
            boolean isTimed = Received.text(got).equals("timed");
            assertThat(got.getQueueId()).isEqualTo(isTimed ? 3 : 2);
            assertThat(got.getStoreTimestamp()).isGreaterThan(sentMs + (isTimed ? 1_900 : 900));
        }
        assertThatThrownBy(() -> producer.recallMessage(TOPIC, handle)).hasMessageContaining("was due already");
    }

    @Test
    void aHalfMessageFollowsItsDecisionOrItsCheck() throws Exception {
        TransactionMQProducer deciding = access.configure(new TransactionMQProducer("payments", access.hook()));
        deciding.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object state) {
                return (LocalTransactionState) state;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        start(deciding);
        for (LocalTransactionState state : List.of(
                LocalTransactionState.ROLLBACK_MESSAGE,
                LocalTransactionState.COMMIT_MESSAGE,
                LocalTransactionState.UNKNOW)) {
            Message message = message(state.name());
            message.putUserProperty(
                    "CHECK_IMMUNITY_TIME_IN_SECONDS", state == LocalTransactionState.COMMIT_MESSAGE ? "600" : "2");
            deciding.sendMessageInTransaction(message, state);
        }
        start(consumer("billing", TOPIC, "*", received));

        assertThat(received.texts(2)).containsExactlyInAnyOrder("COMMIT_MESSAGE", "UNKNOW");
        assertThat(received.messages.poll(1, TimeUnit.SECONDS)).isNull();
    }

    @Test
    void aLinkDoesNotShowTheProducerToAnotherTenant() throws Exception {
        Message sent = new Message(TOPIC, "paid", "order-1", "shared".getBytes(UTF_8));
        sent.putUserProperty("region", "eu");
        String id = producer.send(sent).getMsgId();
        String reader = tenant + "-reader";
        RocketAccess other = RocketAccess.make(cluster, reader);
        String stream = RocketAccess.GROUP + "/" + TOPIC;
        String tenants = "/v1/tenants/";
        cluster.node(0).admin("PUT", tenants + reader + "/groups/rocket/queues/" + TOPIC, "{\"form\":\"stream\"}");
        cluster.node(0).admin("PUT", tenants + tenant + "/offers/" + stream + "/" + reader, "{\"history\":true}");
        String into = JsonObject.of("into", stream).encode();
        cluster.node(0).admin("PUT", tenants + reader + "/links/" + tenant + "/" + stream, into);
        DefaultMQPushConsumer consumer = other.pushConsumer("billing");
        consumer.subscribe(TOPIC, "paid");
        consumer.registerMessageListener(received);
        start(consumer);

        MessageExt copy = received.next();
        assertThat(List.of(Received.text(copy), copy.getKeys(), copy.getProperty("region"), copy.getBornHostString()))
                .containsExactly("shared", "order-1", "eu", "0.0.0.0");
        // The id begins with the producer's address and its process id.
        assertThat(copy.toString()).doesNotContain(id.substring(0, 12));
        MessageExt original = producer.getDefaultMQProducerImpl().queryMessageByUniqKey(TOPIC, id);
        assertThat(original.getBornHostString()).isEqualTo("127.0.0.1");
    }

    @Test
    void refusalsNameTheirRemedy() throws Exception {
        producer.send(message("creates the topic"));
        byte[] large = new byte[1_200_000];
        new Random(1).nextBytes(large);
        assertThatThrownBy(() -> producer.send(new Message(TOPIC, large))).hasMessageContaining("messageBytes");
        DefaultMQProducer reader = start(
                RocketAccess.addKey(cluster, tenant, "reader", "consume:*/*").producer("p"));
        assertThatThrownBy(() -> reader.send(message("x"), FIRST)).hasMessageContaining("permission to publish");

        DefaultMQProducer stranger =
                start(new RocketAccess(access.address(), access.accessKeyId(), "wrong").producer("p"));
        assertThatThrownBy(() -> stranger.fetchPublishMessageQueues(TOPIC)).hasStackTraceContaining("secret is wrong");
    }

    @Test
    void theExampleRuns(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "../../examples/RocketMq.java",
                        access.address(),
                        access.accessKeyId(),
                        access.secret())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        shutdowns.push(example::destroyForcibly);
        boolean ended = example.waitFor(90, TimeUnit.SECONDS);
        assertThat(output).content().contains("received order 4711");
        assertThat(ended).as("the example has ended").isTrue();
    }

    /** The name server has another address than the broker, so the send is the first request of its connection. */
    @Test
    void aLargeSendCanLogIn() throws Exception {
        DefaultMQProducer other = start(
                access.at(access.address().replace("127.0.0.1", "localhost")).producer("p"));
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);
        other.send(new Message(TOPIC, large), FIRST);
        start(consumer("billing", TOPIC, "*", received));
        assertThat(received.next().getBody()).isEqualTo(large);
    }
}
