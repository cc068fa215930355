package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublisherOptions;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.protocols.mqtt.RawDevice;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/** Kafka's clients and those of the other protocols use one topic. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class KafkaAmongProtocolsIT {
    private static final String TOPIC = "orders";
    private static final String QUEUE = "kafka/" + TOPIC;
    private static final String PATH = "/groups/kafka/queues/" + TOPIC;
    private static final String BODY = "grüße ".repeat(100);

    private final List<AutoCloseable> clients = new ArrayList<>();
    private Account account;

    @BeforeEach
    void take(Account fresh) {
        account = fresh;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private <T extends AutoCloseable> T closing(T client) {
        clients.add(client);
        return client;
    }

    private void define(int partitions) throws IOException {
        JsonObject queue = JsonObject.of("name", TOPIC, "form", "stream", "partitions", partitions);
        account.admin(
                "PUT", "/groups/kafka", JsonObject.of("queues", List.of(queue)).encode());
    }

    private KafkaProducer<byte[], byte[]> producer(String... settings) {
        return closing(new KafkaProducer<>(
                KafkaClients.properties(account, settings), new ByteArraySerializer(), new ByteArraySerializer()));
    }

    private List<ConsumerRecord<byte[], byte[]>> fetch(String tenant, int partitions, int count) {
        var settings = KafkaClients.properties(
                account,
                KafkaClients.login(tenant, account.key()),
                "auto.offset.reset=earliest",
                "fetch.max.wait.ms=50");
        var consumer = closing(new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        consumer.assign(IntStream.range(0, partitions)
                .mapToObj(i -> new TopicPartition(TOPIC, i))
                .toList());
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        while (records.size() < count) {
            consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
        }
        return records;
    }

    private Channel rabbit() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp") + "/" + account.name() + "%2Fkafka");
        return closing(factory.newConnection()).createChannel();
    }

    private Session jms() throws Exception {
        var connection = closing(new JmsConnectionFactory(
                        account.name(),
                        account.key(),
                        "amqp://" + account.node().address("amqp"))
                .createConnection());
        connection.start();
        return connection.createSession();
    }

    private RawDevice device(boolean clean) throws IOException {
        return closing(RawDevice.connect(
                account.port("mqtt"), RawDevice.login(account, "d").cleanSession(clean)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String line(Object key, Object region, byte[] body) {
        return key + " " + region + " " + new String(body, UTF_8);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void otherProtocolsReadRecords(int partitions) throws Exception {
        define(partitions);
        RawDevice device = device(true);
        assertThat(device.subscribe(1, "$queue/" + QUEUE)).containsExactly(1);
        Session session = jms();
        MessageConsumer selecting = session.createConsumer(session.createTopic(QUEUE), "region = 'r2'");
        var producer = producer();
        for (int i = 0; i < 3; i++) {
            var record = new ProducerRecord<>(TOPIC, i % partitions, bytes("k" + i), i == 0 ? null : bytes("v" + i));
            record.headers().add("region", bytes("r" + i)).add("binary", new byte[] {-1});
            producer.send(record).get();
        }

        List<String> own = new CopyOnWriteArrayList<>();
        account.connect()
                .consumer(
                        QUEUE,
                        ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST),
                        got -> own.add(line(got.key(), got.headers().get("region"), got.body())));
        List<String> rabbit = new CopyOnWriteArrayList<>();
        Channel channel = rabbit();
        channel.basicQos(100);
        channel.basicConsume(
                TOPIC,
                false,
                Map.of("x-stream-offset", "first"),
                (tag, got) -> rabbit.add(line(
                        got.getEnvelope().getRoutingKey(),
                        got.getProperties().getHeaders().get("region"),
                        got.getBody())),
                tag -> {});

        Eventually.gets(() -> own.size() + rabbit.size() >= 6);
        assertThat(own)
                .containsExactlyInAnyOrder("k0 r0 ", "k1 r1 v1", "k2 r2 v2")
                .hasSameElementsAs(rabbit);
        assertThat(List.of(device.take(), device.take(), device.take())).containsExactlyInAnyOrder("", "v1", "v2");
        var selected = selecting.receive();
        assertThat(line(selected.getJMSType(), selected.getStringProperty("region"), selected.getBody(byte[].class)))
                .isEqualTo("k2 r2 v2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void messagesOfOtherProtocolsAreRecords(int partitions) throws Exception {
        define(partitions);
        long startMs = System.currentTimeMillis();
        var record = new ProducerRecord<>(TOPIC, bytes("k"), bytes(BODY));
        record.headers().add("sender", bytes("kafka"));
        int partition = producer().send(record).get().partition();
        account.connect()
                .publisher("kafka", PublisherOptions.DEFAULT.withCompressAboveBytes(100))
                .publish(TOPIC, Message.of(BODY).withKey("k").withHeader("sender", "sluice"))
                .join();
        publishByAmqp();
        publishByMqtt();
        publishByHttpAndSqs();

        var records = fetch(account.name(), partitions, 7);
        assertThat(records)
                .map(got -> new String(got.headers().lastHeader("sender").value(), UTF_8) + " "
                        + (got.key() == null ? null : new String(got.key(), UTF_8)))
                .containsExactlyInAnyOrder(
                        "kafka k", "sluice k", "rabbit k", "jms k", "http k", "mqtt null", "sqs null");
        assertThat(records).allSatisfy(got -> {
            assertThat(got.value()).asString(UTF_8).isEqualTo(BODY);
            assertThat(got.timestamp()).isBetween(startMs - 60_000, System.currentTimeMillis() + 60_000);
        });
        assertThat(records)
                .filteredOn(got -> got.key() != null)
                .map(ConsumerRecord::partition)
                .containsOnly(partition);
    }

    private void publishByAmqp() throws Exception {
        Channel channel = rabbit();
        channel.queueBind(TOPIC, "amq.fanout", "");
        channel.basicPublish(
                "amq.fanout",
                "k",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("sender", "rabbit"))
                        .build(),
                bytes(BODY));
        Session session = jms();
        var message = session.createTextMessage(BODY);
        message.setStringProperty("sender", "jms");
        message.setStringProperty("JMSXGroupID", "k");
        session.createProducer(session.createTopic(QUEUE)).send(message);
    }

    private void publishByMqtt() throws IOException {
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.UserProperty("sender", "mqtt"));
        RawDevice device = device(true);
        device.send(RawDevice.message("$queue/" + QUEUE, BODY, 1, 1)
                .properties(properties)
                .build());
        assertThat(device.await(MqttMessageType.PUBACK, 1)).isZero();
    }

    private void publishByHttpAndSqs() throws Exception {
        JsonObject message =
                JsonObject.of("queue", QUEUE, "key", "k", "body", BODY, "headers", Map.of("sender", "http"));
        http(request("/messages/publish").POST(HttpRequest.BodyPublishers.ofString(message.encode())));
        var sqs = closing(account.sqs("kafka", account.httpPort()));
        var sender = MessageAttributeValue.builder()
                .dataType("String")
                .stringValue("sqs")
                .build();
        String url = sqs.getQueueUrl(ask -> ask.queueName(TOPIC)).queueUrl();
        sqs.sendMessage(send -> send.queueUrl(url).messageBody(BODY).messageAttributes(Map.of("sender", sender)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(account.node().http() + path))
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(bytes(account.name() + ":" + account.key())));
    }

    private static JsonObject http(HttpRequest.Builder request) throws Exception {
        var answer = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new JsonObject(answer.body());
    }

    @Test
    void aRecordIsBrowsedTracedAndExported() throws Exception {
        define(1);
        String context = SpanCollector.newTraceparent();
        var record = new ProducerRecord<byte[], byte[]>(TOPIC, 0, 42L, new byte[] {-1}, null);
        record.headers().add("a", null).add("a", bytes("1")).add("traceparent", bytes(context));
        producer("compression.type=zstd").send(record).get();

        assertThat(SharedNodes.SPANS.await(context, "publish", 1))
                .map(span -> SpanCollector.attribute(span, "sluice.protocol"))
                .containsExactly("kafka");
        JsonObject shown = http(request("/v1/tenants/" + account.name() + PATH + "/messages"))
                .getJsonArray("messages")
                .getJsonObject(0);
        assertThat(shown.getString("key")).hasSize(43);
        assertThat(shown.getJsonObject("headers")).isEqualTo(JsonObject.of("a", "1", "traceparent", context));

        Archives archives = new Archives(account.node());
        archives.upload(archives.export(account.name()), account.name() + "-copy", 201);
        var copy = fetch(account.name() + "-copy", 1, 1).get(0);
        assertThat(copy.key()).isEqualTo(record.key());
        assertThat(copy.value()).isNull();
        assertThat(copy.timestamp()).isEqualTo(42);
        assertThat(copy.headers()).containsExactlyElementsOf(record.headers());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aKeptMqttSessionKeepsItsPlace(int partitions) throws Exception {
        define(partitions);
        account.admin(
                "PATCH",
                PATH,
                JsonObject.of("labels", Map.of("kafka.topic", "yes")).encode());
        var publisher = account.connect().publisher("kafka");
        RawDevice first = device(true);
        assertThat(first.subscribe(1, "$queue/" + QUEUE)).containsExactly(1);
        publisher.publish(TOPIC, Message.of("unacked").withKey("k")).join();
        assertThat(first.receive().body()).isEqualTo("unacked");
        first.close();
        publisher.publish(TOPIC, Message.of("while away").withKey("k")).join();

        RawDevice resumed = device(false);
        assertThat(List.of(resumed.receive().body(), resumed.receive().body()))
                .containsExactlyInAnyOrder("unacked", "while away");
        resumed.close();

        RawDevice fresh = device(true);
        fresh.subscribe(1, "$queue/" + QUEUE);
        publisher.publish(TOPIC, Message.of("new").withKey("k")).join();
        assertThat(fresh.take()).isEqualTo("new");
        assertThat(account.admin("GET", PATH + "/subscriptions", "").getJsonArray("subscriptions"))
                .hasSize(1);
        fresh.unsubscribe("$queue/" + QUEUE);
        Eventually.gets(() -> account.admin("GET", PATH + "/subscriptions", "")
                .getJsonArray("subscriptions")
                .isEmpty());
    }

    @Test
    void aKeptMqttSessionGetsOnlyNewMessagesOfAnotherStream() throws Exception {
        define(1);
        var publisher = account.connect().publisher("kafka");
        RawDevice first = device(true);
        first.subscribe(1, "$queue/" + QUEUE);
        first.close();
        publisher.publish(TOPIC, Message.of("while away")).join();
        RawDevice resumed = device(false);
        resumed.subscribe(1, "$queue/" + QUEUE);
        publisher.publish(TOPIC, Message.of("new")).join();
        assertThat(resumed.receive().body()).isEqualTo("new");
    }
}
