package io.sluice.protocols.jms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.protocols.SpanCollector;
import io.sluice.protocols.eventbus.BridgeSocket;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/** Each protocol has a queue of its name. It sends one message to every queue, and reads its own. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class BetweenProtocolsIT {
    private static final List<String> PROTOCOLS = List.of("sluice", "rabbit", "jms", "mqtt", "sqs", "eventbus");
    private static final String BODY = "grüße ".repeat(100);
    private static final String CONTEXT = SpanCollector.newTraceparent();
    private static final String TYPE = "application/octet-stream";

    private record Seen(String by, String from, String body, String correlationId, String replyTo, String type) {
        static Seen of(String by, String body, Function<String, String> header) {
            return new Seen(
                    by,
                    header.apply("sender"),
                    body,
                    header.apply("correlation-id"),
                    header.apply("reply-to"),
                    header.apply("content-type"));
        }
    }

    private final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
    private final List<AutoCloseable> clients = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    @Test
    void bodyAndPropertiesArriveFromEveryProtocolInEveryOther(Account account) throws Exception {
        account.admin(
                "PUT",
                "/groups/amqp",
                JsonObject.of(
                                "queues",
                                PROTOCOLS.stream()
                                        .map(name -> JsonObject.of("name", name))
                                        .toList())
                        .encode());
        sluice(account.connect());
        rabbit(account);
        mqtt(account);
        Session session = jmsSession(account);
        sendByJms(session);
        BridgeSocket bridge = sendByBridge(account);
        sqs(account);
        receiveByJms(session);
        receiveByBridge(bridge);
        List<Seen> expected = PROTOCOLS.stream()
                .flatMap(by -> PROTOCOLS.stream().map(from -> new Seen(by, from, BODY, "c-1", "answers", TYPE)))
                .toList();
        Eventually.gets(() -> seen.size() >= expected.size());
        assertThat(seen).containsExactlyInAnyOrderElementsOf(expected);
        for (String step : List.of("publish", "wait", "deliver")) {
            assertThat(SharedNodes.SPANS.await(CONTEXT, step, expected.size()).stream()
                            .map(span -> SpanCollector.attribute(span, "sluice.protocol"))
                            .distinct())
                    .hasSameSizeAs(PROTOCOLS)
                    .doesNotContain("other");
        }
    }

    @Test
    void jmsAnswersARequestOfTheJavaClient(Account account) throws Exception {
        Session session = jmsSession(account);
        MessageConsumer requests = session.createConsumer(session.createQueue("asks"));
        var answer = account.connect()
                .publisher("amqp")
                .request("asks", Message.of("ping").withHeader("content-type", "text/plain"), 60_000);
        JmsApp.send(session, JmsApp.expect(requests, "ping").getJMSReplyTo(), "pong");
        assertThat(answer.get().body()).asString(UTF_8).isEqualTo("pong");
    }

    private static Map<String, String> headers(String from) {
        return Map.of(
                "sender",
                from,
                "correlation-id",
                "c-1",
                "reply-to",
                "answers",
                "content-type",
                TYPE,
                "traceparent",
                CONTEXT);
    }

    private void sluice(SluiceClient client) {
        client.consumer(
                "amqp/sluice",
                ConsumerOptions.DEFAULT,
                got -> seen.add(Seen.of("sluice", new String(got.body(), UTF_8), got.headers()::get)));
        var compressing = client.publisher("amqp", PublisherOptions.DEFAULT.withCompressAboveBytes(100));
        PROTOCOLS.forEach(to -> compressing
                .publish(to, Message.of(BODY).withHeaders(headers("sluice")))
                .join());
    }

    private void rabbit(Account account) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        Channel channel = factory.newConnection().createChannel();
        clients.add(channel.getConnection());
        channel.basicConsume(
                "rabbit",
                true,
                (tag, got) -> {
                    AMQP.BasicProperties has = got.getProperties();
                    seen.add(new Seen(
                            "rabbit",
                            String.valueOf(has.getHeaders().get("sender")),
                            new String(got.getBody(), UTF_8),
                            has.getCorrelationId(),
                            has.getReplyTo(),
                            has.getContentType()));
                },
                tag -> {});
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("sender", "rabbit", "traceparent", CONTEXT))
                .correlationId("c-1")
                .replyTo("answers")
                .contentType(TYPE)
                .build();
        for (String to : PROTOCOLS) {
            channel.basicPublish("", to, properties, BODY.getBytes(UTF_8));
        }
    }

    private void mqtt(Account account) {
        Mqtt5AsyncClient client = Mqtt5Client.builder()
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtt"))
                .buildAsync();
        client.connectWith()
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(UTF_8))
                .applySimpleAuth()
                .send()
                .join();
        clients.add(() -> client.disconnect().join());
        client.subscribeWith()
                .topicFilter("$queue/amqp/mqtt")
                .callback(this::sawByMqtt)
                .send()
                .join();
        for (String to : PROTOCOLS) {
            client.publishWith()
                    .topic("$queue/amqp/" + to)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(BODY.getBytes(UTF_8))
                    .correlationData("c-1".getBytes(UTF_8))
                    .responseTopic("answers")
                    .contentType(TYPE)
                    .userProperties()
                    .add("sender", "mqtt")
                    .add("traceparent", CONTEXT)
                    .applyUserProperties()
                    .send()
                    .join();
        }
    }

    private void sawByMqtt(Mqtt5Publish got) {
        Map<String, String> has = new HashMap<>();
        got.getUserProperties()
                .asList()
                .forEach(each ->
                        has.put(each.getName().toString(), each.getValue().toString()));
        seen.add(new Seen(
                "mqtt",
                has.get("sender"),
                new String(got.getPayloadAsBytes(), UTF_8),
                got.getCorrelationData()
                        .map(bytes -> UTF_8.decode(bytes).toString())
                        .orElse(""),
                got.getResponseTopic().map(Object::toString).orElse(""),
                got.getContentType().map(Object::toString).orElse("")));
    }

    private Session jmsSession(Account account) throws JMSException {
        JmsApp app = new JmsApp(account);
        clients.add(app);
        return app.connect("").createSession();
    }

    private static void sendByJms(Session session) throws JMSException {
        for (String to : PROTOCOLS) {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(BODY.getBytes(UTF_8));
            message.setStringProperty("sender", "jms");
            message.setStringProperty("traceparent", CONTEXT);
            message.setJMSCorrelationID("c-1");
            message.setJMSReplyTo(session.createQueue("answers"));
            session.createProducer(session.createQueue(to)).send(message);
        }
    }

    private void receiveByJms(Session session) throws JMSException {
        MessageConsumer consumer = session.createConsumer(session.createQueue("jms"));
        for (int i = 0; i < PROTOCOLS.size(); i++) {
            var got = (org.apache.qpid.jms.message.JmsMessage) JmsApp.next(consumer);
            var encoded = (org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade) got.getFacade();
            seen.add(new Seen(
                    "jms",
                    got.getStringProperty("sender"),
                    new String(got.getBody(byte[].class), UTF_8),
                    got.getJMSCorrelationID(),
                    ((Queue) got.getJMSReplyTo()).getQueueName(),
                    String.valueOf(encoded.getContentType())));
        }
    }

    private BridgeSocket sendByBridge(Account account) throws IOException {
        BridgeSocket socket = new BridgeSocket(BridgeSocket.Wire.SOCKJS, account.httpPort());
        clients.add(socket);
        String login = BridgeSocket.login(account.name(), account.key());
        socket.send(BridgeSocket.frame("register", "amqp/eventbus", "authorization", login));
        for (String to : PROTOCOLS) {
            socket.send(BridgeSocket.frame("send", "amqp/" + to)
                    .put("headers", headers("eventbus"))
                    .put("body", BODY));
        }
        return socket;
    }

    private void receiveByBridge(BridgeSocket socket) throws InterruptedException {
        for (int i = 0; i < PROTOCOLS.size(); i++) {
            JsonObject got = socket.next();
            seen.add(Seen.of("eventbus", got.getString("body"), got.getJsonObject("headers")::getString));
        }
    }

    @Test
    void theJavaClientAndABridgesClientAnswerEachOther(Account account) throws Exception {
        account.admin("PUT", "/groups/eventbus", "{\"queues\":[{\"name\":\"page\"},{\"name\":\"java\"}]}");
        BridgeSocket socket = new BridgeSocket(BridgeSocket.Wire.WEBSOCKET, account.httpPort());
        clients.add(socket);
        String login = BridgeSocket.login(account.name(), account.key());
        socket.send(BridgeSocket.frame("register", "page", "authorization", login));
        SluiceClient java = account.connect();

        var answer = java.publisher("eventbus").request("page", Message.of("ping"), 60_000);
        JsonObject request = socket.next();
        assertThat(request.getString("body")).isEqualTo("ping");
        socket.send(
                BridgeSocket.frame("send", request.getString("replyAddress")).put("body", JsonObject.of("a", 1)));
        assertThat(answer.get().body()).asString(UTF_8).isEqualTo("{\"a\":1}");

        java.consumer("eventbus/java", ConsumerOptions.DEFAULT, got -> got.reply(Message.of("pong")));
        socket.send(BridgeSocket.frame("send", "java").put("replyAddress", "answer"));
        assertThat(socket.next().getString("body")).isEqualTo("pong");
    }

    private void sqs(Account account) throws IOException {
        SqsClient client = account.sqs("amqp", account.httpPort());
        clients.add(client);
        Map<String, MessageAttributeValue> attributes = new HashMap<>();
        headers("sqs")
                .forEach((name, text) -> attributes.put(
                        name,
                        MessageAttributeValue.builder()
                                .dataType("String")
                                .stringValue(text)
                                .build()));
        Function<String, String> url =
                name -> client.getQueueUrl(ask -> ask.queueName(name)).queueUrl();
        PROTOCOLS.forEach(to -> client.sendMessage(
                send -> send.queueUrl(url.apply(to)).messageBody(BODY).messageAttributes(attributes)));
        for (int i = 0; i < PROTOCOLS.size(); i++) {
            var got = client.receiveMessage(ask -> ask.queueUrl(url.apply("sqs"))
                            .waitTimeSeconds(20)
                            .visibilityTimeout(600)
                            .messageAttributeNames("All"))
                    .messages()
                    .get(0);
            if (got.messageAttributes().get("sender").stringValue().equals("sqs")) {
                Eventually.passes(() -> assertThat(
                                account.admin("GET", "/groups/amqp/queues/sqs/trace?id=" + got.messageId(), "")
                                        .getJsonArray("events"))
                        .hasSize(2));
            }
            seen.add(Seen.of(
                    "sqs", got.body(), name -> got.messageAttributes().get(name).stringValue()));
        }
    }
}
