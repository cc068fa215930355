package io.sluice.pulsartests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Pulsar's Java client against a real node. Each test has a tenant of its own on the plan {@code standard}. */
@ExtendWith(SluiceExtension.class)
@Execution(ExecutionMode.CONCURRENT)
class JavaClientIT {
    private static final String TOPIC = "orders";

    private final String tenant = "pulsar" + Long.toHexString(new Random().nextLong());
    private LocalCluster cluster;
    private PulsarAccess access;
    private PulsarClient client;

    /** A value with a schema. */
    public static final class Order {
        public String item;
        public int count;
    }

    @BeforeEach
    void connect(LocalCluster shared) throws Exception {
        cluster = shared;
        access = PulsarAccess.make(cluster, tenant);
        client = access.client().build();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events?kind=setting-ignored", ""))
                .doesNotContain("has no effect");
    }

    private Producer<String> producer() throws PulsarClientException {
        return client.newProducer(Schema.STRING).topic(TOPIC).create();
    }

    private ConsumerBuilder<String> consumer(SubscriptionType type) {
        return client.newConsumer(Schema.STRING)
                .topic(TOPIC)
                .subscriptionName("billing")
                .subscriptionType(type)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static void send(Producer<String> producer, List<String> values) throws PulsarClientException {
        List<CompletableFuture<MessageId>> receipts =
                values.stream().map(producer::sendAsync).toList();
        producer.flush();
        receipts.forEach(CompletableFuture::join);
    }

    private static <T> Message<T> next(Consumer<T> consumer) throws PulsarClientException {
        Message<T> message = consumer.receive(30, SECONDS);
        assertThat(message).as("the next message").isNotNull();
        return message;
    }

    private static List<String> receive(Consumer<String> consumer, int count) throws PulsarClientException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            Message<String> message = next(consumer);
            values.add(message.getValue());
            consumer.acknowledge(message);
        }
        return values;
    }

    private void putStream(String options) throws IOException {
        cluster.node(0).admin("PUT", "/v1/tenants/" + tenant + "/groups/pulsar", "{}");
        cluster.node(0).admin("PUT", "/v1/tenants/" + tenant + "/groups/pulsar/queues/" + TOPIC, options);
    }

    @Test
    void aBatchMayExceedTheLimitOfOneMessage() throws Exception {
        Consumer<String> consumer = consumer(SubscriptionType.Exclusive).subscribe();
        Producer<String> producer = client.newProducer(Schema.STRING)
                .topic(TOPIC)
                .batchingMaxPublishDelay(60, SECONDS)
                .create();
        // The client closes a batch by the size of its values, without their properties.
        String property = "p".repeat(15_000);
        List<CompletableFuture<MessageId>> receipts = IntStream.range(0, 100)
                .mapToObj(number -> producer.newMessage()
                        .property("trace", property)
                        .value("" + number)
                        .sendAsync())
                .toList();
        producer.flush();
        receipts.forEach(CompletableFuture::join);

        for (int number = 0; number < receipts.size(); number++) {
            assertThat(consumer.receive(30, SECONDS).getValue()).isEqualTo("" + number);
        }
    }

    @Test
    void ackedMessagesGiveTheirStorageToLaterPublishesUnlessTheirRetentionWasSet() throws Exception {
        String path = "/v1/tenants/" + tenant;
        cluster.node(0).admin("PUT", path, "{\"limits\":{\"storageBytes\":10000000}}");
        sendAndAck("requested", 2);
        cluster.node(0).admin("PUT", path + "/groups/pulsar/queues/requested", "{\"maxAgeMs\":604800000}");
        client.newProducer().topic("unread").create().send(new byte[500_000]);
        sendAndAck("idle", 10);
        sendAndAck("busy", 40);

        Eventually.holds("the eviction", () -> stored("idle") == 0 && stored("busy") <= 14);
        assertThat(List.of(stored("requested"), stored("unread"))).containsExactly(2L, 1L);
        assertThat(cluster.node(0).admin("GET", path + "/events?kind=acked-evicted", ""))
                .contains("evictAcked");
        sendAndAck("busy", 1);
        assertThat(cluster.node(0).admin("GET", path + "/usage", "")).contains("evictable");
    }

    /** Sends messages of half a megabyte as fast as they are acked. */
    private void sendAndAck(String topic, int count) throws PulsarClientException {
        try (Consumer<byte[]> consumer = client.newConsumer()
                        .topic(topic)
                        .subscriptionName("billing")
                        .isAckReceiptEnabled(true)
                        .acknowledgmentGroupTime(0, SECONDS)
                        .subscribe();
                Producer<byte[]> producer =
                        client.newProducer().topic(topic).enableBatching(false).create()) {
            for (int i = 0; i < count; i++) {
                producer.send(new byte[500_000]);
                consumer.acknowledgeCumulative(next(consumer));
            }
        }
    }

    private long stored(String topic) throws IOException {
        String path = "/v1/tenants/" + tenant + "/groups/pulsar/queues/" + topic;
        return new JsonObject(cluster.node(0).admin("GET", path, "")).getLong("depth");
    }

    @Test
    void continuesAfterTheLastCumulativeAck() throws Exception {
        send(producer(), numbers(0, 3_000));
        try (Consumer<String> first = consumer(SubscriptionType.Exclusive).subscribe()) {
            for (int i = 0; i < 2_000; i++) {
                Message<String> message = next(first);
                assertThat(message.getValue()).isEqualTo(Integer.toString(i));
                if (i < 1_500) {
                    first.acknowledgeCumulative(message);
                }
            }
        }

        assertThat(receive(consumer(SubscriptionType.Exclusive).subscribe(), 1_500))
                .isEqualTo(numbers(1_500, 3_000));
    }

    @Test
    void readsBatchesOfEachCompression() throws Exception {
        Consumer<String> consumer = consumer(SubscriptionType.Shared).subscribe();
        for (CompressionType compression : CompressionType.values()) {
            List<String> values =
                    numbers(0, 20).stream().map(each -> each.repeat(5_000)).toList();
            send(
                    client.newProducer(Schema.STRING)
                            .topic(TOPIC)
                            .compressionType(compression)
                            .create(),
                    values);

            assertThat(receive(consumer, values.size())).as("%s", compression).isEqualTo(values);
        }
    }

    @Test
    void movesAMessageToTheDeadLetterTopicAfterItsNegativeAcks() throws Exception {
        Consumer<String> consumer = consumer(SubscriptionType.Shared)
                .negativeAckRedeliveryDelay(10, MILLISECONDS)
                .deadLetterPolicy(DeadLetterPolicy.builder()
                        .maxRedeliverCount(2)
                        .initialSubscriptionName("dead")
                        .build())
                .subscribe();
        producer().send("poison");

        for (int failures = 0; failures <= 2; failures++) {
            Message<String> message = next(consumer);
            assertThat(message.getRedeliveryCount()).isEqualTo(failures);
            consumer.negativeAcknowledge(message);
        }

        Consumer<String> dead = client.newConsumer(Schema.STRING)
                .topic(TOPIC + "-billing-DLQ")
                .subscriptionName("dead")
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscribe();
        assertThat(receive(dead, 1)).containsExactly("poison");
    }

    @Test
    void deliversADelayedMessageAfterLaterOnes() throws Exception {
        Consumer<String> consumer = consumer(SubscriptionType.Shared).subscribe();
        Producer<String> producer = producer();
        long dueMs = System.currentTimeMillis() + 3_000;

        producer.newMessage().value("later").deliverAt(dueMs).send();
        producer.send("now");

        assertThat(receive(consumer, 2)).containsExactlyInAnyOrder("now", "later");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(dueMs - 100);
    }

    @Test
    void readsToTheEndAndSeeks() throws Exception {
        send(producer(), numbers(0, 10));
        Reader<String> reader = client.newReader(Schema.STRING)
                .topic(TOPIC)
                .startMessageId(MessageId.earliest)
                .create();
        List<MessageId> ids = new ArrayList<>();
        while (reader.hasMessageAvailable()) {
            ids.add(reader.readNext().getMessageId());
        }
        assertThat(ids).hasSize(10);

        reader.seek(ids.get(6));
        assertThat(reader.readNext(30, SECONDS).getValue()).isEqualTo("7");
        reader.seek(System.currentTimeMillis() + 60_000);
        assertThat(reader.hasMessageAvailable()).isFalse();
        reader.seek(0);
        assertThat(reader.readNext(30, SECONDS).getValue()).isEqualTo("0");
    }

    @Test
    void seeksAReaderWhoseUrlHasSeveralAddresses() throws Exception {
        Producer<String> producer = producer();
        send(producer, numbers(0, 10));
        long endMs = System.currentTimeMillis() + 60_000;
        // The client takes the addresses in turns, so it subscribes on another connection after each seek.
        String url = access.url() + ",localhost:" + URI.create(access.url()).getPort();
        try (PulsarClient alternating = access.at(url).client().build()) {
            Reader<String> reader = alternating
                    .newReader(Schema.STRING)
                    .topic(TOPIC)
                    .startMessageId(MessageId.earliest)
                    .create();
            MessageId first = reader.readNext(30, SECONDS).getMessageId();

            reader.seek(endMs);
            producer.send("new");
            assertThat(reader.readNext(30, SECONDS).getValue()).isEqualTo("new");
            reader.seek(first);
            assertThat(reader.readNext(30, SECONDS).getValue()).isEqualTo("1");
        }
    }

    @Test
    void sharesASchemaBetweenKeysThatMayUseOnlyTheirTopic() throws Exception {
        putStream("{\"form\": \"stream\", \"partitions\": 3}");
        Order order = new Order();
        order.item = "tea";
        try (PulsarClient writer = PulsarAccess.addKey(cluster, tenant, "writer", "publish:pulsar/" + TOPIC)
                        .client()
                        .build();
                PulsarClient reader = PulsarAccess.addKey(cluster, tenant, "reader", "consume:pulsar/" + TOPIC)
                        .client()
                        .build()) {
            writer.newProducer(Schema.AVRO(Order.class)).topic(TOPIC).create().send(order);

            Consumer<GenericRecord> consumer = reader.newConsumer(Schema.AUTO_CONSUME())
                    .topic(TOPIC)
                    .subscriptionName("any")
                    .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                    .subscribe();

            assertThat(next(consumer).getValue().getField("item")).isEqualTo("tea");
            assertThatThrownBy(() -> reader.newProducer().topic(TOPIC).create())
                    .isInstanceOf(PulsarClientException.AuthorizationException.class)
                    .hasMessageContaining("needs the permission to publish to pulsar/orders");
        }
    }

    @Test
    void readsAPartitionFromItsBeginningThatWasAddedWhileTheConsumerWasDown() throws Exception {
        putStream("{\"form\": \"stream\", \"keepUnacked\": true, \"partitions\": 2}");
        client.newProducer().topic(TOPIC + "-partition-1").create().send("before".getBytes(UTF_8));
        ConsumerBuilder<String> latest =
                consumer(SubscriptionType.Failover).subscriptionInitialPosition(SubscriptionInitialPosition.Latest);
        latest.subscribe().close();
        cluster.node(0)
                .admin(
                        "PATCH",
                        "/v1/tenants/" + tenant + "/groups/pulsar/queues/" + TOPIC + "?force=true",
                        "{\"partitions\": 3}");
        client.newProducer().topic(TOPIC + "-partition-2").create().send("added".getBytes(UTF_8));

        Consumer<String> consumer = latest.subscribe();

        assertThat(receive(consumer, 1)).containsExactly("added");
        assertThat(consumer.receive(300, MILLISECONDS)).isNull();
    }

    @Test
    void namesTheRemedyForAWrongTokenAndForTransactions() throws Exception {
        try (PulsarClient stranger =
                new PulsarAccess(access.url(), "no-tenant").client().build()) {
            assertThatThrownBy(() -> stranger.newProducer().topic(TOPIC).create())
                    .isInstanceOf(PulsarClientException.AuthenticationException.class)
                    .hasMessageContaining("TENANT:KEY");
        }
        assertThatThrownBy(() -> access.client().enableTransaction(true).build())
                .hasMessageContaining("turn enableTransaction off");
    }
}
