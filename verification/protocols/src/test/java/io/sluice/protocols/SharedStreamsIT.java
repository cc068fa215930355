package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.protocols.mqtt.RawDevice;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Users of Kafka, of exchanges and of topics offer their events, and every protocol consumes the copy. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class SharedStreamsIT {
    private static final String TOPIC = "orders";
    private static final String SOURCE = "kafka/" + TOPIC;
    private static final String PADDING = " grüße".repeat(100);
    private static final long FIRST_MS = 1_700_000_000_000L;

    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    private Account shop;
    private Account billing;
    private String link;

    @BeforeEach
    void take(Account owner, Account reader) {
        shop = owner;
        billing = reader;
    }

    /** Later tests of the node find no link at work. */
    @AfterEach
    void removeLink() throws IOException {
        if (link != null) {
            billing.admin("DELETE", link, "");
        }
    }

    private static String path(String queue) {
        return "/groups/" + queue.replace("/", "/queues/");
    }

    /** In the options, single quotes stand for double quotes. */
    private static void define(Account tenant, String queue, String options) throws IOException {
        tenant.admin("PUT", "/groups/" + queue.split("/", 2)[0], "{}");
        tenant.admin("PUT", path(queue), "{" + options.replace('\'', '"') + "}");
    }

    private void share(String stream, String filter, boolean history, String into) throws IOException {
        JsonObject terms = JsonObject.of("filter", filter, "history", history);
        shop.admin("PUT", "/offers/" + stream + "/" + billing.name(), terms.encode());
        link = "/links/" + shop.name() + "/" + stream;
        billing.admin("PUT", link, JsonObject.of("into", into).encode());
    }

    /** Waits until the link has no lag, and the target has exactly so many messages. */
    private void assertCopied(String queue, long count) throws IOException {
        Eventually.gets(() -> billing.admin("GET", path(queue), "").getLong("in") >= count);
        JsonObject status = Eventually.gets(() -> {
            JsonObject now =
                    billing.admin("GET", "/links", "").getJsonArray("links").getJsonObject(0);
            return now.getLong("lag", -1L) == 0 ? now : null;
        });
        assertThat(status.getLong("missed")).isZero();
        assertThat(billing.admin("GET", path(queue), "").getLong("in")).isEqualTo(count);
    }

    private void createTopic(int partitions, Map<String, String> configs) throws Exception {
        NewTopic topic = new NewTopic(TOPIC, partitions, (short) 1).configs(configs);
        try (var admin = KafkaClients.admin(shop)) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private KafkaProducer<String, String> producer(String... settings) {
        return clients.keep(KafkaClients.producer(shop, settings));
    }

    private static ProducerRecord<String, String> record(int partition, String key, String value) {
        var record = new ProducerRecord<>(TOPIC, partition, FIRST_MS + key.length(), key, value);
        record.headers().add("region", "eu".getBytes(UTF_8));
        return record;
    }

    private static void send(KafkaProducer<String, String> producer, List<ProducerRecord<String, String>> records)
            throws Exception {
        for (var sent : records.stream().map(producer::send).toList()) {
            sent.get();
        }
    }

    /** Reads uncommitted records too, so that it would show a copy of one. */
    private List<ConsumerRecord<String, String>> fetch(Account tenant, int partitions, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = KafkaClients.consumer(tenant, "auto.offset.reset=earliest", "fetch.max.wait.ms=50")) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(i -> new TopicPartition(TOPIC, i))
                    .toList());
            while (records.size() < count) {
                consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
            }
        }
        return records;
    }

    private List<String> copiedLines(int partitions, int count) throws IOException {
        assertCopied(SOURCE, count);
        return fetch(billing, partitions, count).stream()
                .map(got -> got.partition() + " " + got.key() + "=" + got.value())
                .toList();
    }

    @Test
    void kafkaReadsTheRecordsOfEachCodecAsTheyWereWritten() throws Exception {
        createTopic(3, Map.of());
        define(billing, SOURCE, "'form':'stream','partitions':3");
        share(SOURCE, "#", false, SOURCE);
        List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        for (String codec : codecs) {
            List<ProducerRecord<String, String>> records = IntStream.range(0, 9)
                    .mapToObj(n -> record(n % 3, codec + "k".repeat(n), n == 0 ? null : n + PADDING))
                    .toList();
            records.get(1).headers().add("region", null).add("binary", new byte[] {-1});
            send(producer("compression.type=" + codec), records);
        }

        int count = 9 * codecs.size();
        assertCopied(SOURCE, count);
        assertThat(described(fetch(billing, 3, count))).isEqualTo(described(fetch(shop, 3, count)));
    }

    private static List<String> described(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(got -> "%d %03d %s %d %s %s %s"
                        .formatted(
                                got.partition(),
                                got.offset(),
                                got.timestampType(),
                                got.timestamp(),
                                got.headers(),
                                got.key(),
                                got.value()))
                .sorted()
                .toList();
    }

    @Test
    void onlyCommittedTransactionsAreCopied() throws Exception {
        createTopic(2, Map.of());
        define(billing, SOURCE, "'form':'stream','partitions':2");
        share(SOURCE, "#", false, SOURCE);
        var producer = producer("transactional.id=shop", "compression.type=zstd");
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, List.of(record(0, "a", "committed"), record(1, "b", "committed")));
        producer.commitTransaction();
        producer.beginTransaction();
        send(producer, List.of(record(0, "c", "aborted"), record(1, "d", "aborted")));
        producer.abortTransaction();
        producer.beginTransaction();
        send(producer, List.of(record(0, "e", "open")));
        send(producer(), List.of(record(0, "f", "behind"), record(1, "g", "beside")));

        assertThat(copiedLines(2, 3)).containsExactlyInAnyOrder("0 a=committed", "1 b=committed", "1 g=beside");
        producer.commitTransaction();
        assertThat(copiedLines(2, 5))
                .filteredOn(line -> line.startsWith("0"))
                .containsExactly("0 a=committed", "0 e=open", "0 f=behind");
    }

    @Test
    void compactionIsNoGapAndTombstonesDeleteKeysOfTheCopy() throws Exception {
        createTopic(1, Map.of("cleanup.policy", "compact"));
        define(billing, SOURCE, "'form':'stream','compact':true");
        // The link starts at the first offset, and compaction removes that offset while the link is paused.
        share(SOURCE, "#", true, SOURCE);
        billing.admin("POST", "/suspend", "");
        var producer = producer();
        for (String update : List.of("a1", "b1", "c1", "a2")) {
            send(producer, List.of(record(0, update.substring(0, 1), update.substring(1))));
        }
        send(producer, List.of(record(0, "c", null)));
        Eventually.gets(() -> shop.admin("GET", path(SOURCE), "").getLong("ready") == 3);
        billing.admin("POST", "/resume", "");
        assertThat(copiedLines(1, 3)).containsExactly("0 b=1", "0 a=2", "0 c=null");

        send(producer, List.of(record(0, "b", null)));
        assertCopied(SOURCE, 4);
        Eventually.gets(() -> billing.admin("GET", path(SOURCE), "").getLong("ready") == 3);
        assertThat(fetch(billing, 1, 3))
                .map(got -> got.key() + "=" + got.value())
                .containsExactly("a=2", "c=null", "b=null");
    }

    @Test
    void rabbitJmsSqsAndMqttClientsConsumeTheCopyInAWorkQueue() throws Exception {
        createTopic(1, Map.of());
        ClientsOfEachKind.defineQueue(billing);
        share(SOURCE, "#", false, ClientsOfEachKind.QUEUE);
        var producer = producer("compression.type=gzip");
        send(
                producer,
                Stream.of("rabbit", "sqs", "jms")
                        .map(key -> record(0, key, key + PADDING))
                        .toList());

        Channel channel = clients.rabbit(billing, "amqp").createChannel();
        var got = Eventually.gets(() -> channel.basicGet("q", true));
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("rabbit");
        assertThat(got.getProps().getHeaders().get("region")).hasToString("eu");
        assertThat(got.getBody()).asString(UTF_8).isEqualTo("rabbit" + PADDING);

        receiveBySqs();

        Session session = clients.jms(billing).createSession();
        try (MessageConsumer consumer = session.createConsumer(session.createQueue(ClientsOfEachKind.QUEUE))) {
            var message = consumer.receive();
            assertThat(message.getStringProperty("region")).isEqualTo("eu");
            assertThat(message.getBody(byte[].class)).asString(UTF_8).isEqualTo("jms" + PADDING);
        }

        RawDevice device = clients.mqtt(billing);
        assertThat(device.subscribe(1, "$queue/" + ClientsOfEachKind.QUEUE)).containsExactly(1);
        send(producer, List.of(record(0, "mqtt", "mqtt" + PADDING)));
        assertThat(device.take()).isEqualTo("mqtt" + PADDING);
        assertCopied(ClientsOfEachKind.QUEUE, 4);
    }

    private void receiveBySqs() throws IOException {
        SqsClient sqs = clients.keep(billing.sqs("amqp", billing.httpPort()));
        String url = sqs.getQueueUrl(ask -> ask.queueName("q")).queueUrl();
        var message = sqs.receiveMessage(
                        ask -> ask.queueUrl(url).waitTimeSeconds(20).messageAttributeNames("All"))
                .messages()
                .get(0);
        assertThat(message.body()).isEqualTo("sqs" + PADDING);
        assertThat(message.messageAttributes().get("region").stringValue()).isEqualTo("eu");
        sqs.deleteMessage(ask -> ask.queueUrl(url).receiptHandle(message.receiptHandle()));
    }

    @Test
    void aStreamThatIsBoundToAnExchangeIsOffered() throws Exception {
        ClientsOfEachKind.defineQueue(shop);
        ClientsOfEachKind.defineQueue(billing);
        Channel publisher = clients.rabbit(shop, "amqp").createChannel();
        publisher.confirmSelect();
        publisher.exchangeDeclare("events", "topic", true);
        publisher.queueBind("q", "events", "#");

        define(shop, "amqp/shared", "'form':'stream'");
        JsonObject binding = JsonObject.of("source", "events", "destination", "shared", "key", "orders.#");
        shop.admin("POST", "/groups/amqp/bindings", binding.encode());
        share("amqp/shared", "orders.*.paid", false, ClientsOfEachKind.QUEUE);
        for (String key : List.of("users.1.paid", "orders.1.created", "orders.1.paid")) {
            publisher.basicPublish("events", key, null, key.getBytes(UTF_8));
        }
        publisher.waitForConfirmsOrDie();

        assertCopied(ClientsOfEachKind.QUEUE, 1);
        var got = clients.rabbit(billing, "amqp").createChannel().basicGet("q", true);
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("orders.1.paid");
        assertThat(got.getBody()).asString(UTF_8).isEqualTo("orders.1.paid");
        assertThat(publisher.messageCount("q")).isEqualTo(3);
    }

    @Test
    void aCopyDoesNotNameItsSender() throws Exception {
        define(shop, "amqp/shared", "'form':'stream'");
        define(billing, "amqp/copy", "'form':'stream'");
        share("amqp/shared", "#", false, "amqp/copy");
        Channel channel = clients.rabbit(shop, "amqp").createChannel();
        var properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("region", "eu"))
                .priority(1)
                .timestamp(new Date(FIRST_MS))
                .userId(shop.name())
                .appId("checkout");
        channel.basicPublish("", "shared", properties.build(), "rabbit".getBytes(UTF_8));
        String url = "amqp://" + shop.node().address("amqp") + "?jms.populateJMSXUserID=true";
        Session session = clients.keep(new JmsConnectionFactory(shop.name(), shop.key(), url).createConnection())
                .createSession();
        session.createProducer(session.createTopic("amqp/shared")).send(session.createTextMessage("jms"));
        // SQS does not send to a stream, but a redrive or an application can pass its messages on.
        define(shop, "amqp/q", "'form':'work'");
        SqsClient sqs = clients.keep(shop.sqs("amqp", shop.httpPort()));
        String queueUrl = sqs.getQueueUrl(ask -> ask.queueName("q")).queueUrl();
        sqs.sendMessage(ask -> ask.queueUrl(queueUrl).messageBody("sqs"));
        Message fromSqs = read(shop, "amqp/q", 1).getFirst();
        shop.connect().publisher("amqp").publish("shared", fromSqs).join();

        List<String> originals = origins(read(shop, "amqp/shared", 3));
        List<String> copies = origins(read(billing, "amqp/copy", 3));
        assertThat(originals).allMatch(origin -> origin.contains(shop.name()) || origin.contains("SLQ"));
        assertThat(copies).noneMatch(origin -> origin.contains(shop.name()) || origin.contains("SLQ"));
        assertThat(copies).anyMatch(origin -> origin.contains("checkout"));
    }

    private static List<Message> read(Account tenant, String queue, int count) throws IOException {
        List<Message> messages = new CopyOnWriteArrayList<>();
        ConsumerOptions options = queue.equals(ClientsOfEachKind.QUEUE)
                ? ConsumerOptions.DEFAULT
                : ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST);
        tenant.connect().consumer(queue, options, got -> messages.add(got.toMessage()));
        Eventually.gets(() -> messages.size() >= count);
        return messages;
    }

    private static List<String> origins(List<Message> messages) {
        return messages.stream()
                .map(message -> new String(message.origin().metadata(), ISO_8859_1))
                .toList();
    }

    @Test
    void aTopicInUseBecomesAStreamAndIsOffered() throws Exception {
        define(shop, "orders/events", "'form':'topic','subscriptions':{'mail':'#'}");
        ClientsOfEachKind.defineQueue(billing);
        List<String> own = new CopyOnWriteArrayList<>();
        shop.connect().consumer("orders/events", ConsumerOptions.DEFAULT.withSubscription("mail"), got -> {
            own.add(got.key());
            got.ack();
        });
        Publisher publisher = shop.connect().publisher("orders");
        publisher.publish("events", Message.of("1").withKey("before")).join();

        shop.admin("PATCH", path("orders/events"), "{\"form\":\"stream\",\"maxAgeMs\":604800000}");
        share("orders/events", "#", false, ClientsOfEachKind.QUEUE);
        publisher.publish("events", Message.of("2").withKey("after")).join();

        assertCopied(ClientsOfEachKind.QUEUE, 1);
        var got = clients.rabbit(billing, "amqp").createChannel().basicGet("q", true);
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("after");
        Eventually.gets(() -> own.size() >= 2);
        assertThat(own).containsExactly("before", "after");
    }
}
