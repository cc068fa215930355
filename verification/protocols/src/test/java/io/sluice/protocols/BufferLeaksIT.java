package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocols.eventbus.BridgeSocket;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowingConsumer;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Clients of each protocol vanish in the middle of a body, while they hold deliveries. {@link SharedNodes} then looks
 * for leaked buffers.
 */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class BufferLeaksIT {
    private static final String QUEUE = "amqp/cut";
    private static final List<Integer> WHOLE_BYTES = List.of(1, 2_000, 140_000);
    private static final int CUT_BODY_BYTES = 250_000;
    private static final int CUT_AFTER_BYTES = 300_000;

    private Account account;

    @BeforeEach
    void makeQueue(Account made) throws IOException {
        account = made;
        account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"cut\"}]}");
    }

    private void awaitUnacked(int count) {
        Eventually.gets(
                () -> account.admin("GET", "/groups/amqp/queues/cut", "").getInteger("unacked") == count);
    }

    private void publishUntilCut(CuttingProxy proxy, ThrowingConsumer<String> publish) {
        WHOLE_BYTES.forEach(bytes -> publish.accept("x".repeat(bytes)));
        awaitUnacked(WHOLE_BYTES.size());
        assertThat(proxy.hasCut()).isFalse();
        // Only clients that wait for a confirm notice the cut.
        var unused = catchThrowable(() -> publish.accept("x".repeat(CUT_BODY_BYTES)));
        Eventually.gets(proxy::hasCut);
    }

    @Test
    void binary() throws Exception {
        int count = 21;
        Publisher publisher = account.connect().publisher("amqp");
        for (int i = 0; i < count; i++) {
            publisher.publish("cut", Message.of("x".repeat(1 << i))).join();
        }
        try (FramePeer vanishing = new FramePeer(account, account.key())) {
            vanishing.send(new Subscribe(1, count, 0, QUEUE));
            awaitUnacked(count);
            vanishing.write(ByteBuffer.allocate(1 << 19).putInt(1 << 20).array());
        }
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        account.connect()
                .consumer(QUEUE, ConsumerOptions.DEFAULT.withAutoAck(true), got -> sizes.add(got.body().length));
        Eventually.gets(() -> sizes.size() >= count);
        assertThat(sizes).doesNotHaveDuplicates();
    }

    @Test
    void json() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.httpPort(), CUT_AFTER_BYTES)) {
            URI url = URI.create(account.node().ws().replace(":" + account.httpPort(), ":" + proxy.port()));
            WebSocket socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .subprotocols("sluice.v1.json")
                    .buildAsync(url, new WebSocket.Listener() {})
                    .join();
            ThrowingConsumer<JsonObject> send =
                    json -> socket.sendText(json.encode(), true).get();
            send.accept(JsonObject.of("op", "connect", "tenant", account.name(), "key", account.key()));
            send.accept(JsonObject.of("op", "subscribe", "id", 7, "queue", QUEUE, "prefetch", 10));
            publishUntilCut(
                    proxy,
                    body -> send.accept(
                            JsonObject.of("op", "publish", "id", body.length(), "queue", QUEUE, "body", body)));
        }
    }

    @Test
    void http() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.httpPort(), CUT_AFTER_BYTES)) {
            publishUntilCut(proxy, body -> {
                post(proxy, "publish", JsonObject.of("queue", QUEUE, "body", body));
                post(proxy, "receive", JsonObject.of("queue", QUEUE, "waitMs", 20_000));
            });
        }
    }

    private void post(CuttingProxy proxy, String op, JsonObject body) throws Exception {
        byte[] login = (account.name() + ":" + account.key()).getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + Account.HOST + ":" + proxy.port() + "/messages/" + op))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer::body).isEqualTo(200);
    }

    @Test
    void sqs() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.httpPort(), CUT_AFTER_BYTES);
                SqsClient client = account.sqs("amqp", proxy.port())) {
            String url = client.getQueueUrl(ask -> ask.queueName("cut")).queueUrl();
            publishUntilCut(proxy, body -> {
                client.sendMessage(send -> send.queueUrl(url).messageBody(body));
                client.receiveMessage(ask -> ask.queueUrl(url).waitTimeSeconds(20));
            });
        }
    }

    @Test
    void amqp091() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.port("amqp"), CUT_AFTER_BYTES)) {
            ConnectionFactory factory = RabbitLogin.factory(account.url("amqp"));
            factory.setPort(proxy.port());
            Channel channel = factory.newConnection().createChannel();
            channel.basicConsume("cut", false, (tag, got) -> {}, tag -> {});
            publishUntilCut(proxy, body -> channel.basicPublish("", "cut", null, body.getBytes(UTF_8)));
        }
    }

    @Test
    void amqp10() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.port("amqp"), CUT_AFTER_BYTES)) {
            Connection connection = new JmsConnectionFactory("amqp://" + Account.HOST + ":" + proxy.port())
                    .createConnection(account.name(), account.key());
            connection.start();
            Session session = connection.createSession();
            session.createConsumer(session.createQueue("cut"));
            MessageProducer producer = session.createProducer(session.createQueue("cut"));
            publishUntilCut(proxy, body -> producer.send(session.createTextMessage(body)));
        }
    }

    @Test
    void mqtt() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.port("mqtt"), CUT_AFTER_BYTES)) {
            MqttClient client =
                    new MqttClient("tcp://" + Account.HOST + ":" + proxy.port(), "cut", new MemoryPersistence());
            MqttConnectOptions options = new MqttConnectOptions();
            options.setUserName(account.name());
            options.setPassword(account.key().toCharArray());
            client.setManualAcks(true);
            client.connect(options);
            client.subscribe("$queue/" + QUEUE, 1);
            publishUntilCut(proxy, body -> client.getTopic("$queue/" + QUEUE).publish(body.getBytes(UTF_8), 1, false));
        }
    }

    @ParameterizedTest
    @EnumSource
    void eventBus(BridgeSocket.Wire wire) throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(wire.port(account), CUT_AFTER_BYTES);
                BridgeSocket socket = new BridgeSocket(wire, proxy.port())) {
            String login = BridgeSocket.login(account.name(), account.key());
            socket.send(BridgeSocket.frame("register", QUEUE, "authorization", login, "ack", "reply"));
            publishUntilCut(
                    proxy, body -> socket.send(BridgeSocket.frame("send", QUEUE).put("body", body)));
        }
    }
}
