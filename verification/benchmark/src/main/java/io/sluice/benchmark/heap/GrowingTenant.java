package io.sluice.benchmark.heap;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.MqttSocket;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;

/** A tenant that makes a node hold more and more, with its own key. <i>Confined to:</i> one thread at a time. */
final class GrowingTenant {
    /** The definition that it needs. */
    static final String GROUPS = """
            [{"name": "g", "queues": [
               {"name": "idle"}, {"name": "later"}, {"name": "leased"}, {"name": "named"},
               {"name": "once", "dedupeHeader": "id", "dedupeWindowMs": 3600000},
               {"name": "news", "form": "topic"}, {"name": "log", "form": "stream"},
               {"name": "state", "form": "state"}]},
             {"name": "memory", "storage": "memory", "queues": [{"name": "q"}]},
             {"name": "amqp", "queues": [{"name": "bound"}]},
             {"name": "mqtt", "queues": [{"name": "topics", "form": "topic", "keySyntax": "mqtt"}]}]
            """;

    /** A step of all takes about 400 kB. */
    static final List<Kind> KINDS = List.of(
            new Kind("queues", 2, singly((tenant, name) -> tenant.define(name, JsonObject.of()))),
            new Kind("declared subscriptions", 100, GrowingTenant::declareSubscriptions),
            new Kind("subscriptions with a selector", 5, singly(GrowingTenant::subscribeWithSelector)),
            new Kind("filters of persistent MQTT sessions", 100, GrowingTenant::keepMqttSession),
            new Kind("bindings", 5, GrowingTenant::bind),
            new Kind("connections", 1, singly((tenant, name) -> tenant.connect())),
            new Kind("consumers", 5, singly((tenant, name) -> tenant.consume())),
            new Kind("AMQP 1.0 sessions with a link", 5, singly((tenant, name) -> tenant.openAmqpSession())),
            new Kind("named producers", 2, singly(GrowingTenant::nameProducer)),
            new Kind("filtered readers of a stream", 1, singly(GrowingTenant::readStream)),
            new Kind("messages with a delay of their own", 200, GrowingTenant::delayMessages),
            new Kind("message keys of a state queue", 200, GrowingTenant::setKeys),
            new Kind("ids for deduplication", 200, GrowingTenant::publishWithIds),
            new Kind("unacked messages", 50, GrowingTenant::leaseMessages),
            new Kind("kB in a group in memory", 30, GrowingTenant::fillMemory));

    private static final int HOUR_MS = 3_600_000;
    private static final int TIMEOUT_MS = 15_000;
    private static final int STREAM_MESSAGES = 1_000;
    private static final int SESSIONS_OF_A_CONNECTION = 1_000;
    private static final int DELAY_COUNT = 400;
    private static final ConsumerOptions CONSUMER =
            ConsumerOptions.DEFAULT.withPrefetch(1, 1_024).withCallbacksOnEventLoop(true);
    private static final PublisherOptions PUBLISHER = PublisherOptions.DEFAULT
            .withWindow(STREAM_MESSAGES, 1 << 20)
            .withRetryThrottled(false)
            .withOutcomeTimeoutMs(TIMEOUT_MS)
            .withCallbacksOnEventLoop(true);

    private final Server server;
    private final HttpClient http;
    private final String tenant;
    private final String key;
    private final List<SluiceClient> clients = new ArrayList<>();
    private final Map<String, Publisher> publishers = new HashMap<>();
    private final List<Connection> amqp = new ArrayList<>();
    private int sessionCount;
    private boolean streamFilled;
    private int nameCount;

    /** Something that takes heap. A step makes {@code count} of it, and throws when it is refused. */
    record Kind(String title, int count, Step step) {}

    interface Step {
        void make(GrowingTenant tenant, int count) throws Exception;
    }

    private interface Single {
        void make(GrowingTenant tenant, String name) throws Exception;
    }

    GrowingTenant(Server server, HttpClient http, String tenant, String key) {
        this.server = server;
        this.http = http;
        this.tenant = tenant;
        this.key = key;
    }

    private static Step singly(Single single) {
        return (tenant, count) -> {
            for (int i = 0; i < count; i++) {
                single.make(tenant, tenant.newName());
            }
        };
    }

    private String newName() {
        return "n" + nameCount++;
    }

    private void connect() {
        clients.add(server.sharedClient(tenant, key));
    }

    /** The newest one, so that the bounds of a connection do not end the growth. */
    private SluiceClient client() {
        if (clients.isEmpty()) {
            connect();
        }
        return clients.get(clients.size() - 1);
    }

    private void define(String queue, JsonObject options) throws IOException, InterruptedException {
        URI uri = URI.create(server.node().http() + "/v1/tenants/" + tenant + "/groups/g/queues/" + queue);
        String login = Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(UTF_8));
        HttpRequest request = HttpRequest.newBuilder(uri)
                .headers("Authorization", "Basic " + login, "Content-Type", "application/json")
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .PUT(HttpRequest.BodyPublishers.ofString(options.encode()))
                .build();
        HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() >= 300) {
            JsonObject problem = new JsonObject(answer.body());
            throw new IOException(problem.getString("code") + ": " + problem.getString("detail"));
        }
    }

    private void declareSubscriptions(int count) throws IOException, InterruptedException {
        JsonObject filters = new JsonObject();
        IntStream.range(0, count).forEach(i -> filters.put("s" + i, "#"));
        define(newName(), JsonObject.of("form", "topic", "subscriptions", filters));
    }

    private void subscribeWithSelector(String name) {
        ConsumerOptions durable = CONSUMER.withSubscription(name).withDurable(true);
        String selector = "customer = '" + name + "' AND total > 100 AND region IN ('eu', 'us')";
        client().consumer("g/news", durable.withWhere(selector), Delivery::ack).close();
    }

    private void keepMqttSession(int count) throws IOException {
        String id = newName();
        int port = URI.create("mqtt://" + server.node().address("mqtt")).getPort();
        List<String> filters = IntStream.range(0, count)
                .mapToObj(i -> id + "/valve/" + i + "/set")
                .toList();
        try (MqttSocket socket = new MqttSocket(new MqttSocket.Broker(port, tenant, key), id, true, filters)) {
            socket.awaitAnswers();
        }
    }

    private void bind(int count) throws IOException, TimeoutException {
        ConnectionFactory factory = RabbitLogin.factory(tenant, key);
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        try (var connection =
                factory.newConnection(Address.parseAddresses(server.node().address("amqp")))) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < count; i++) {
                channel.queueBind("bound", "amq.topic", newName() + ".orders.*.created");
            }
        }
    }

    private void consume() {
        client().consumer("g/idle", CONSUMER, Delivery::ack);
    }

    private void openAmqpSession() throws JMSException {
        if (sessionCount++ % SESSIONS_OF_A_CONNECTION == 0) {
            String url = "amqp://" + server.node().address("amqp") + "?jms.requestTimeout=" + TIMEOUT_MS;
            amqp.add(new JmsConnectionFactory(tenant, key, url).createConnection());
        }
        Session session = amqp.get(amqp.size() - 1).createSession();
        session.createProducer(session.createQueue("g/idle"));
    }

    private void nameProducer(String name) {
        try (Publisher publisher = client().publisher("g", PUBLISHER.withProducerName(name))) {
            publisher.publish("named", Message.of("x")).join();
        }
    }

    private void readStream(String name) {
        if (!streamFilled) {
            publish("g", "log", STREAM_MESSAGES, i -> Message.of("x").withHeader("odd", i % 2 == 0 ? "no" : "yes"));
            streamFilled = true;
        }
        ConsumerOptions reader = CONSUMER.withSubscription(name).withStart(StartPosition.EARLIEST);
        client().consumer("g/log", reader.withWhere("odd = 'yes'"), unacked -> {});
    }

    /** Messages with nearly the same delay would share a bucket, and take little. */
    private void delayMessages(int count) {
        publish(
                "g",
                "later",
                count,
                i -> Message.of("x").withDelayMs((long) (HOUR_MS * Math.pow(1.02, nameCount++ % DELAY_COUNT))));
    }

    private void setKeys(int count) {
        publish("g", "state", count, i -> Message.of("x").withKey(newName()));
    }

    private void publishWithIds(int count) {
        publish("g", "once", count, i -> Message.of("x").withHeader("id", newName()));
    }

    /** Messages that expire at different times share no run. */
    private void leaseMessages(int count) {
        publish("g", "leased", count, i -> Message.of("x").withTtlMs(HOUR_MS * (1L + i)));
        client().receiver("g/leased").withLeaseMs(HOUR_MS).receive(count, 0);
    }

    private void fillMemory(int count) {
        publish("memory", "q", count, i -> Message.of(new byte[1_000]));
    }

    private void publish(String group, String queue, int count, IntFunction<Message> message) {
        Publisher publisher = publishers.computeIfAbsent(group, first -> client().publisher(group, PUBLISHER));
        IntStream.range(0, count)
                .mapToObj(i -> publisher.publish(queue, message.apply(i)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void disconnect() throws JMSException {
        clients.forEach(SluiceClient::close);
        for (Connection connection : amqp) {
            connection.close();
        }
    }
}
