package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every answer to a publish is true, also when it is sent again: through the binary protocol and through JSON. */
@Timeout(180)
@VertxTest
class PublishAgainIT {
    private static final String QUEUE = "orders/created";
    private static final int SENT = 160;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static Vertx vertx;

    @BeforeAll
    static void keep(Vertx ofAllTests) {
        vertx = ofAllTests;
    }

    enum Door {
        BINARY,
        JSON;

        Client connect(String tenant, String key) throws Exception {
            return this == JSON
                    ? new Json(new JsonClient(vertx, node.local().ws()).login(tenant, key))
                    : new Binary(new RawClient(node.local().tcp()).send(RawClient.connect(tenant, key)));
        }
    }

    /** A client that names its producer {@code till}. */
    interface Client extends AutoCloseable {
        /** Answers the last sequence, or the code of the refusal. */
        String open() throws Exception;

        /** Closes the producer for good. */
        void forget() throws Exception;

        void publish(long sequence, String queue, boolean rejectOverRate) throws Exception;

        /** Adds the next outcomes, {@code CONFIRMED} or a code. */
        void read(Map<Long, String> outcomes) throws Exception;

        default String publishAndAwait(long sequence, String queue, boolean rejectOverRate) throws Exception {
            Map<Long, String> outcomes = new TreeMap<>();
            publish(sequence, queue, rejectOverRate);
            while (outcomes.isEmpty()) {
                read(outcomes);
            }
            return outcomes.get(sequence);
        }
    }

    private record Json(JsonClient socket) implements Client {
        @Override
        public String open() throws Exception {
            socket.send(
                    "openProducer",
                    new JsonObject().put("id", 0).put("group", "orders").put("producer", "till"));
            JsonObject answer = socket.await();
            return answer.getString("code", answer.getLong("lastSeq") + "");
        }

        @Override
        public void forget() {
            JsonObject producer = new JsonObject().put("group", "orders").put("producer", "till");
            socket.send("closeProducer", producer.put("forget", true));
        }

        @Override
        public void publish(long sequence, String queue, boolean rejectOverRate) {
            JsonObject fields =
                    new JsonObject().put("id", sequence).put("queue", queue).put("body", "x");
            fields.put("overRate", rejectOverRate ? "reject" : "pace");
            socket.send("publish", fields.put("producer", "till").put("seq", sequence));
        }

        @Override
        public void read(Map<Long, String> outcomes) throws Exception {
            JsonObject answer = socket.await();
            if (!answer.getString("op").equals("throttled")) {
                outcomes.put(answer.getLong("id"), answer.getString("code", "CONFIRMED"));
            }
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    private static final class Binary implements Client {
        private final RawClient socket;
        private final ArrayDeque<Frame> frames = new ArrayDeque<>();
        private int handle;

        Binary(RawClient socket) {
            this.socket = socket;
        }

        private Frame next() throws IOException {
            while (frames.isEmpty()) {
                List<Frame> more = socket.read();
                assertThat(more).as("the server closed").isNotEmpty();
                frames.addAll(more);
            }
            return frames.remove();
        }

        @Override
        public String open() throws IOException {
            socket.send(new OpenProducer(1, false, "orders", "till"));
            while (true) {
                Frame frame = next();
                if (frame instanceof ProducerOpened opened) {
                    handle = opened.handle();
                    return opened.lastSequence() + "";
                } else if (frame instanceof Failure refused) {
                    return refused.code().name();
                }
            }
        }

        @Override
        public void forget() throws IOException {
            socket.send(new CloseProducer(handle, true));
        }

        @Override
        public void publish(long sequence, String queue, boolean rejectOverRate) throws IOException {
            ByteBuffer message = MessageWriter.toBuffer(Message.of("x"));
            Publish.Section section =
                    new Publish.Section(queue.substring(queue.indexOf('/') + 1), 1, message.remaining());
            int flags = rejectOverRate ? Publish.REJECT_OVER_RATE : 0;
            socket.send(new Publish(handle, flags, sequence, List.of(section), message));
        }

        @Override
        public void read(Map<Long, String> outcomes) throws IOException {
            Frame frame = next();
            assertThat(frame).isNotInstanceOf(ProducerClosed.class);
            if (frame instanceof Confirm confirm) {
                Ranges ranges = confirm.sequences();
                for (int i = 0; i < ranges.count(); i++) {
                    put(ranges.first(i), ranges.last(i), "CONFIRMED", outcomes);
                }
            } else if (frame instanceof Reject reject) {
                put(reject.firstSequence(), reject.lastSequence(), reject.code().name(), outcomes);
            }
        }

        private static void put(long first, long last, String outcome, Map<Long, String> outcomes) {
            for (long sequence = first; sequence <= last; sequence++) {
                outcomes.put(sequence, outcome);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static Map<Long, String> publishAll(Client client, long last) throws Exception {
        Map<Long, String> outcomes = new TreeMap<>();
        for (long sequence = 1; sequence <= last; sequence++) {
            client.publish(sequence, sequence % 2 == 0 ? "orders/none" : QUEUE, false);
        }
        while (outcomes.size() < last) {
            client.read(outcomes);
        }
        return outcomes;
    }

    /** Clients were told that messages are stored that had been rejected. */
    @ParameterizedTest
    @EnumSource
    void whatIsSentAgainIsAnsweredWithWhatHappenedOrThatNobodyKnows(Door door) throws Exception {
        String tenant = "again-" + door.name().toLowerCase(java.util.Locale.ROOT);
        String key = node.onboard(tenant, new JsonObject(), QUEUE);
        Map<Long, String> first;
        try (Client client = door.connect(tenant, key)) {
            assertThat(client.open()).isEqualTo("0");
            first = publishAll(client, SENT);
        }
        try (Client client = door.connect(tenant, key)) {
            assertThat(client.open()).isEqualTo(SENT + "");
            Map<Long, String> second = publishAll(client, SENT);
            second.forEach((sequence, outcome) -> assertThat(outcome)
                    .as("sequence %s", sequence)
                    .isEqualTo(sequence <= SENT - 128 ? "INTERNAL" : first.get(sequence)));
            assertThat(client.publishAndAwait(SENT + 1, QUEUE, false)).isEqualTo("CONFIRMED");
        }
        assertThat(TestNode.held(node.queue(tenant, QUEUE))).isEqualTo(SENT / 2 + 1);
    }

    /** One reject left a producer stuck, and so did its being forgotten. */
    @ParameterizedTest
    @EnumSource
    void producerGoesOnAfterThrottledAndAfterItWasForgotten(Door door) throws Exception {
        String tenant = "goes-on-" + door.name().toLowerCase(java.util.Locale.ROOT);
        JsonObject limits = new JsonObject().put("publish.messagesPerSecond", 1);
        String key = node.onboard(tenant, limits, QUEUE);
        try (Client client = door.connect(tenant, key)) {
            assertThat(client.open()).isEqualTo("0");
            long sequence = 1;
            while (!client.publishAndAwait(sequence, QUEUE, true).equals("THROTTLED")) {
                sequence++;
            }
            node.local().admin("PATCH", "/v1/tenants/" + tenant, "{\"limits\":{\"publish.messagesPerSecond\":null}}");
            assertThat(client.publishAndAwait(sequence + 1, QUEUE, false)).isEqualTo("CONFIRMED");
            assertThat(client.publishAndAwait(sequence, QUEUE, false)).isEqualTo("THROTTLED");
        }
        try (Client client = door.connect(tenant, key)) {
            long last = Long.parseLong(client.open());
            client.forget();
            assertThat(client.open()).isEqualTo("0");
            assertThat(client.publishAndAwait(last + 1, QUEUE, false)).isEqualTo("UNKNOWN_PRODUCER");
            assertThat(client.publishAndAwait(1, QUEUE, false)).isEqualTo("CONFIRMED");
        }
    }

    /** A key that could only consume fenced a producer off. */
    @ParameterizedTest
    @EnumSource
    void producerIsOpenedByItsOwnKeyOnlyUntilThatIsDeleted(Door door) throws Exception {
        String tenant = "owned-" + door.name().toLowerCase(java.util.Locale.ROOT);
        String key = node.onboard(tenant, new JsonObject(), QUEUE);
        String reader = makeKey(tenant, "reader", "consume:*/*");
        String heir = makeKey(tenant, "heir", "publish:orders/*");
        try (Client owner = door.connect(tenant, key);
                Client thief = door.connect(tenant, reader);
                Client other = door.connect(tenant, heir)) {
            assertThat(owner.open()).isEqualTo("0");
            assertThat(thief.open()).isEqualTo("FORBIDDEN");
            assertThat(other.open()).isEqualTo("FORBIDDEN");
            assertThat(owner.publishAndAwait(1, QUEUE, false)).isEqualTo("CONFIRMED");
            node.local().admin("DELETE", "/v1/tenants/" + tenant + "/keys/app", "");
            assertThat(other.open()).isEqualTo("1");
        }
    }

    @Test
    void metricsShowWhatATenantsProducersTake() throws Exception {
        String key = node.onboard("metered", new JsonObject(), QUEUE);
        try (Client client = Door.JSON.connect("metered", key)) {
            client.open();
            assertThat(client.publishAndAwait(1, QUEUE, false)).isEqualTo("CONFIRMED");
        }
        Eventually.holds(
                () -> node.local()
                        .admin("GET", "/metrics", "")
                        .lines()
                        .anyMatch(line -> line.startsWith("sluice_producer_bytes")
                                && line.contains("tenant=\"metered\"")
                                && !line.endsWith(" 0.0")),
                () -> "no figure of the tenant's producers");
    }

    private static String makeKey(String tenant, String name, String permission) throws IOException {
        JsonObject key = new JsonObject().put("name", name).put("permissions", new JsonArray().add(permission));
        return new JsonObject(node.local().admin("POST", "/v1/tenants/" + tenant + "/keys", key.encode()))
                .getString("key");
    }
}
