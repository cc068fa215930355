package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Sampled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For each kind of thing that a tenant can make a node hold, the charge is within 30 % of the measured heap. */
@Timeout(240)
class HeapChargesIT {
    private static final int AT_ONCE = 100;
    private static final long HOUR_MS = 3_600_000;
    private static final ConsumerOptions CONSUMER =
            ConsumerOptions.DEFAULT.withPrefetch(1, 1_024).withCallbacksOnEventLoop(true);

    @RegisterExtension
    static final HeapScale scale = new HeapScale();

    static List<Named<ThrowingConsumer<HeapChargesIT>>> kinds() {
        return List.of(
                named("queues", HeapChargesIT::queues),
                named("declared subscriptions", HeapChargesIT::declaredSubscriptions),
                named("subscriptions with a selector", HeapChargesIT::subscriptionsWithASelector),
                named("filters of kept MQTT sessions", HeapChargesIT::filtersOfKeptMqttSessions),
                named("consumers", HeapChargesIT::consumers),
                named("AMQP sessions with a link", HeapChargesIT::amqpSessionsWithALink),
                named("bridge connections", HeapChargesIT::bridgeConnections),
                named("bridge handlers", HeapChargesIT::bridgeHandlers),
                named("open bridge requests", HeapChargesIT::openBridgeRequests),
                named("filtered readers of a stream", HeapChargesIT::filteredReadersOfAStream),
                named("messages with a delay of their own", HeapChargesIT::messagesWithADelayOfTheirOwn));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @Sampled(oneIn = 4)
    void eachKindIsCharged(ThrowingConsumer<HeapChargesIT> kind) throws Throwable {
        kind.accept(this);
    }

    private void queues() throws Exception {
        scale.assertCharged(1_000, (tenant, count) -> define(tenant, count, JsonObject.of()));
    }

    private void declaredSubscriptions() throws Exception {
        JsonObject filters = new JsonObject();
        IntStream.range(0, AT_ONCE).forEach(i -> filters.put("s" + i, "#"));
        JsonObject topic = JsonObject.of("form", "topic", "subscriptions", filters);
        scale.assertCharged(4_000, (tenant, count) -> define(tenant, count / AT_ONCE, topic));
    }

    private void subscriptionsWithASelector() throws Exception {
        scale.assertCharged(800, (tenant, count) -> {
            define(tenant, 1, JsonObject.of("form", "topic"));
            SluiceClient client = tenant.connect();
            for (int i = 0; i < count; i++) {
                ConsumerOptions durable = CONSUMER.withSubscription("s" + i).withDurable(true);
                String selector = "customer = 'c" + i + "' AND total > 100 AND region IN ('eu', 'us')";
                client.consumer("g/q0", durable.withWhere(selector), Delivery::ack)
                        .close();
            }
        });
    }

    private void filtersOfKeptMqttSessions() throws Exception {
        scale.assertCharged(5_000, (tenant, count) -> {
            for (int site = 0; site < count / AT_ONCE; site++) {
                try (MqttClient client = subscribed(tenant, "site-" + site)) {
                    client.disconnect(0);
                }
            }
        });
    }

    private void consumers() throws Exception {
        scale.assertCharged(1_000, (tenant, count) -> {
            define(tenant, 1, JsonObject.of());
            SluiceClient client = tenant.connect();
            IntStream.range(0, count).forEach(i -> client.consumer("g/q0", CONSUMER, Delivery::ack));
        });
    }

    private void amqpSessionsWithALink() throws Exception {
        scale.assertCharged(1_000, (tenant, count) -> {
            define(tenant, 1, JsonObject.of());
            String url = "amqp://" + tenant.node().address("amqp");
            Connection connection =
                    scale.keep(new JmsConnectionFactory(tenant.name(), tenant.key(), url).createConnection());
            for (int i = 0; i < count; i++) {
                Session session = connection.createSession();
                session.createProducer(session.createQueue("g/q0"));
            }
        });
    }

    private void bridgeConnections() throws Exception {
        scale.assertCharged(300, (tenant, count) -> {
            for (int i = 0; i < count; i++) {
                bridge(tenant, List.of(), 0);
            }
        });
    }

    private void bridgeHandlers() throws Exception {
        scale.assertCharged(1_000, (tenant, count) -> {
            define(tenant, 50, JsonObject.of());
            for (int i = 0; i < count / 50; i++) {
                bridge(tenant, frames(50, n -> JsonObject.of("type", "register", "address", "g/q" + n)), 0);
            }
        });
    }

    /** Each is awaited by its sender, and has an unused reply address at its handler. */
    private void openBridgeRequests() throws Exception {
        scale.assertCharged(6_000, (tenant, count) -> {
            define(tenant, 1, JsonObject.of());
            JsonObject send = JsonObject.of("type", "send", "address", "g/q0", "headers", Map.of("timeout", HOUR_MS));
            List<JsonObject> frames = new ArrayList<>(List.of(JsonObject.of("type", "register", "address", "g/q0")));
            frames.addAll(frames(count, n -> send.copy().put("replyAddress", new UUID(0, n).toString())));
            bridge(tenant, frames, count);
        });
    }

    private static List<JsonObject> frames(int count, IntFunction<JsonObject> frame) {
        return IntStream.range(0, count).mapToObj(frame).toList();
    }

    /** Sends the frames to the TCP bridge after a login, and awaits so many messages. An empty frame marks the end. */
    private static void bridge(Account tenant, List<JsonObject> frames, int messageCount) throws IOException {
        Socket socket = scale.keep(new Socket(Account.HOST, tenant.port("tcp")));
        String login = Base64.getEncoder()
                .encodeToString((tenant.name() + ":" + tenant.key()).getBytes(StandardCharsets.UTF_8));
        JsonObject ping = JsonObject.of("type", "ping", "headers", Map.of("authorization", "Basic " + login));
        Buffer out = Buffer.buffer();
        Stream.of(List.of(ping), frames, List.of(JsonObject.of()))
                .flatMap(List::stream)
                .map(JsonObject::toBuffer)
                .forEach(frame -> out.appendInt(frame.length()).appendBuffer(frame));
        socket.setSoTimeout(120_000);
        // The node stops reading while its answers are not read.
        ForkJoinTask<?> written = ForkJoinPool.commonPool().submit(() -> {
            socket.getOutputStream().write(out.getBytes());
            return out;
        });
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int i = 0; i < messageCount + 2; i++) {
            assertThat(in.readNBytes(in.readInt())).asString().containsAnyOf("pong", "\"send\":true", "missing_type");
        }
        written.join();
    }

    private void filteredReadersOfAStream() throws Exception {
        scale.assertCharged(100, (tenant, count) -> {
            define(tenant, 1, JsonObject.of("form", "stream"));
            publish(
                    tenant.connect().publisher("g"),
                    0,
                    4_000,
                    i -> Message.of("x").withHeader("odd", i % 2 == 0 ? "no" : "yes"));
            SluiceClient client = tenant.connect();
            ConsumerOptions reader = CONSUMER.withStart(StartPosition.EARLIEST).withWhere("odd = 'yes'");
            CountDownLatch reading = new CountDownLatch(count);
            for (int i = 0; i < count; i++) {
                client.consumer("g/q0", reader.withSubscription("r" + i), unacked -> reading.countDown());
            }
            reading.await();
        });
    }

    private void messagesWithADelayOfTheirOwn() throws Exception {
        int perQueue = 250;
        scale.assertCharged(10_000, (tenant, count) -> {
            define(tenant, count / perQueue, JsonObject.of());
            Publisher publisher = tenant.connect().publisher("g");
            for (int queue = 0; queue < count / perQueue; queue++) {
                // Messages with nearly the same delay would share a bucket.
                publish(
                        publisher,
                        queue,
                        perQueue,
                        i -> Message.of("x").withDelayMs((long) (HOUR_MS * Math.pow(1.02, i))));
            }
        });
    }

    /** The queues {@code g/q0}, {@code g/q1} and so on. */
    private static void define(Account tenant, int count, JsonObject options) throws IOException {
        List<JsonObject> queues = IntStream.range(0, count)
                .mapToObj(i -> options.copy().put("name", "q" + i))
                .toList();
        tenant.admin("PUT", "/groups/g", JsonObject.of("queues", queues).encode());
    }

    private static void publish(Publisher publisher, int queue, int count, IntFunction<Message> message) {
        IntStream.range(0, count)
                .mapToObj(i -> publisher.publish("q" + queue, message.apply(i)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A kept session with {@link #AT_ONCE} filters. */
    private static MqttClient subscribed(Account tenant, String id) throws Exception {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(tenant.name());
        options.setPassword(tenant.key().toCharArray());
        options.setCleanSession(false);
        MqttClient client = new MqttClient("tcp://" + tenant.node().address("mqtt"), id, new MemoryPersistence());
        client.connect(options);
        String[] filters = IntStream.range(0, AT_ONCE)
                .mapToObj(i -> id + "/valve/" + i + "/set")
                .toArray(String[]::new);
        assertThat(client.subscribeWithResponse(filters).getGrantedQos()).containsOnly(1);
        return client;
    }
}
