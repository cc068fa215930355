package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.pulsar.client.api.SubscriptionType.Exclusive;
import static org.apache.pulsar.client.api.SubscriptionType.Failover;
import static org.apache.pulsar.client.api.SubscriptionType.Key_Shared;
import static org.apache.pulsar.client.api.SubscriptionType.Shared;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.pulsar.client.api.AuthenticationFactory;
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

/**
 * A tenant with what Pulsar's clients leave since format 6: a compressed batch with its metadata, a subscription of
 * each type, a delayed message, a retry and a dead letter, a schema in another namespace, and a reader's kept seek.
 */
record StoredPulsar(JsonObject notes) implements Stored {
    private static final String ORDERS = "orders";
    private static final String JOBS = "jobs";
    private static final String TYPED = "persistent://shop/eu/Price List";
    private static final String WORKERS = "Workers";
    private static final long EVENT_MS = 1_700_000_000_000L;
    private static final List<String> VALUES = List.of("a", "b", "c");

    /** A value with a schema. */
    public static final class Price {
        public int cents;
    }

    static StoredPulsar write(LocalNode node, String name, int delayMs) throws Exception {
        StoredPulsar stored =
                new StoredPulsar(JsonObject.of("kind", "pulsar", "name", name, "key", StoredKafka.onboard(node, name)));
        try (PulsarClient client = stored.client(node)) {
            stored.writeOrders(client);
            writeJobs(client, delayMs);
            Price price = new Price();
            price.cents = 310;
            client.newProducer(Schema.AVRO(Price.class)).topic(TYPED).create().send(price);
        }
        for (Object queue : get(node, "/v1/tenants/" + name + "/queues").getJsonArray("queues")) {
            String address = ((JsonObject) queue).getString("queue");
            if (!address.endsWith("pulsar.schemas")) {
                stored.retainForever(node, address);
            }
        }
        stored.writeSeek(node);
        stored.checkWithoutTaking(node);
        return stored;
    }

    /** Two subscriptions ack up to the second message, and two only that one. */
    private void writeOrders(PulsarClient client) throws PulsarClientException {
        Producer<String> producer = client.newProducer(Schema.STRING)
                .topic(ORDERS)
                .producerName("checkout")
                .compressionType(CompressionType.ZLIB)
                .batchingMaxPublishDelay(60, SECONDS)
                .create();
        for (String value : VALUES) {
            var unused = producer.newMessage()
                    .key("key " + value)
                    .property("from", "release")
                    .eventTime(EVENT_MS)
                    .value(value)
                    .sendAsync();
        }
        producer.flush();
        for (SubscriptionType type : SubscriptionType.values()) {
            try (Consumer<String> consumer = orders(client, type)) {
                Message<String> second = receive(consumer, VALUES.size()).stream()
                        .filter(message -> message.getValue().equals("b"))
                        .findFirst()
                        .orElseThrow();
                if (isOrdered(type)) {
                    consumer.acknowledgeCumulative(second);
                } else {
                    consumer.acknowledge(second);
                }
                notes.put("secondId", second.getMessageId().toString());
            }
        }
    }

    /** The first job fails twice, and so becomes a dead letter. The second waits for its retry. */
    private static void writeJobs(PulsarClient client, int delayMs) throws PulsarClientException {
        Producer<String> producer =
                client.newProducer(Schema.STRING).topic(JOBS).create();
        try (Consumer<String> worker = worker(client)) {
            producer.send("dead");
            worker.reconsumeLater(receive(worker, 1).get(0), 1, MILLISECONDS);
            worker.reconsumeLater(receive(worker, 1).get(0), 1, MILLISECONDS);
            producer.send("retried");
            worker.reconsumeLater(receive(worker, 1).get(0), delayMs, MILLISECONDS);
        }
        producer.newMessage()
                .value("delayed")
                .deliverAfter(delayMs, MILLISECONDS)
                .send();
    }

    /** A reader seeks to the end, and its client stops without closing it. */
    private void writeSeek(LocalNode node) throws Exception {
        PulsarClient crashing = client(node);
        try {
            reader(crashing)
                    .seek(System.currentTimeMillis() + Duration.ofHours(1).toMillis());
        } finally {
            crashing.shutdown();
        }
        // A slow test could outlast the five minutes for which the node keeps the seek.
        String kept = get(node, TestNode.path(name(), "pulsar/" + ORDERS) + "/subscriptions")
                .getJsonArray("subscriptions")
                .stream()
                .map(subscription -> ((JsonObject) subscription).getString("name"))
                .filter(subscription -> subscription.startsWith("seek_"))
                .findFirst()
                .orElseThrow();
        ConsumerOptions lasting = ConsumerOptions.DEFAULT
                .withSubscription(kept)
                .withDurable(true)
                .withExpireAfterMs(Duration.ofDays(1).toMillis());
        try (SluiceClient client = connect(node, "key")) {
            Inbox.of(client, "pulsar/" + ORDERS, lasting).close();
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        StoredSubscriptions.awaitModes(
                node,
                name(),
                "pulsar/" + ORDERS,
                Map.of("exclusive", "single", "failover", "single", "shared", "shared", "key_shared", "keyed"));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (PulsarClient client = client(node)) {
            // A seek belongs to a consumer id, so the reader is again the client's first consumer.
            try (Reader<String> reader = reader(client)) {
                client.newProducer(Schema.STRING).topic(ORDERS).create().send("today");
                assertThat(reader.readNext(60, SECONDS).getValue()).isEqualTo("today");
            }
            checkOrders(client);
            checkJobs(client);
            try (Consumer<GenericRecord> typed =
                    subscribe(client, Schema.AUTO_CONSUME(), TYPED, "today").subscribe()) {
                assertThat(receive(typed, 1).get(0).getValue().getField("cents"))
                        .isEqualTo(310);
            }
        }
    }

    private void checkOrders(PulsarClient client) throws PulsarClientException {
        for (SubscriptionType type : List.of(Exclusive, Failover, Shared, Key_Shared)) {
            List<String> unacked = isOrdered(type) ? List.of("c", "today") : List.of("a", "c", "today");
            try (Consumer<String> consumer = orders(client, type)) {
                assertThat(receive(consumer, unacked.size()))
                        .map(Message::getValue)
                        .as("%s", type)
                        .containsExactlyInAnyOrderElementsOf(unacked);
            }
        }
        try (Consumer<String> all =
                subscribe(client, Schema.STRING, ORDERS, "today").subscribe()) {
            Message<String> second = receive(all, 2).get(1);
            assertThat(second)
                    .extracting(
                            Message::getValue,
                            Message::getKey,
                            Message::getProperties,
                            Message::getEventTime,
                            Message::getProducerName,
                            Message::getSequenceId)
                    .containsExactly("b", "key b", Map.of("from", "release"), EVENT_MS, "checkout", 1L);
            // An imported topic has another ledger.
            if (!isCopy()) {
                assertThat(second.getMessageId()).hasToString(notes.getString("secondId"));
            }
        }
    }

    private static void checkJobs(PulsarClient client) throws PulsarClientException {
        try (Consumer<String> worker = worker(client)) {
            assertThat(receive(worker, 2))
                    .map(job -> job.getValue() + " " + job.getProperty("RECONSUMETIMES"))
                    .containsExactlyInAnyOrder("retried 1", "delayed null");
        }
        try (Consumer<String> dead = subscribe(client, Schema.STRING, JOBS + "-" + WORKERS + "-DLQ", "today")
                .subscribe()) {
            Message<String> letter = receive(dead, 1).get(0);
            assertThat(letter.getValue()).isEqualTo("dead");
            assertThat(letter.getProperty("REAL_TOPIC")).endsWith("/" + JOBS);
        }
    }

    private static boolean isOrdered(SubscriptionType type) {
        return type == Exclusive || type == Failover;
    }

    private PulsarClient client(LocalNode node) throws PulsarClientException {
        return PulsarClient.builder()
                .serviceUrl("pulsar://" + node.address("pulsar"))
                .authentication(AuthenticationFactory.token(name() + ":" + notes.getString("key")))
                .ioThreads(1)
                .listenerThreads(1)
                .build();
    }

    private static <T> ConsumerBuilder<T> subscribe(PulsarClient client, Schema<T> schema, String topic, String name) {
        return client.newConsumer(schema)
                .topic(topic)
                .subscriptionName(name)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .acknowledgmentGroupTime(0, MILLISECONDS)
                .isAckReceiptEnabled(true);
    }

    /** The subscription is named after its type. */
    private static Consumer<String> orders(PulsarClient client, SubscriptionType type) throws PulsarClientException {
        return subscribe(client, Schema.STRING, ORDERS, type.name().toLowerCase(Locale.ROOT))
                .subscriptionType(type)
                .subscribe();
    }

    private static Consumer<String> worker(PulsarClient client) throws PulsarClientException {
        return subscribe(client, Schema.STRING, JOBS, WORKERS)
                .subscriptionType(Shared)
                .enableRetry(true)
                .deadLetterPolicy(
                        DeadLetterPolicy.builder().maxRedeliverCount(1).build())
                .subscribe();
    }

    private static Reader<String> reader(PulsarClient client) throws PulsarClientException {
        return client.newReader(Schema.STRING)
                .topic(ORDERS)
                .subscriptionName("report")
                .readerName("report")
                .startMessageId(MessageId.earliest)
                .create();
    }

    private static <T> List<Message<T>> receive(Consumer<T> consumer, int count) throws PulsarClientException {
        List<Message<T>> messages = new ArrayList<>();
        while (messages.size() < count) {
            Message<T> message = consumer.receive(60, SECONDS);
            assertThat(message)
                    .as("message %d of %s", messages.size(), consumer.getSubscription())
                    .isNotNull();
            messages.add(message);
        }
        return messages;
    }
}
