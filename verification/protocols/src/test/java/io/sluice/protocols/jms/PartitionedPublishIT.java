package io.sluice.protocols.jms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Confirmation;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/** Every protocol publishes to {@code amqp/q}, and each partition is read by itself. A body is the message's number. */
@ExtendWith(SharedNodes.class)
@Timeout(180)
class PartitionedPublishIT {
    private static final int COUNT = 4;
    private static final int KEYS = 20;
    private static final JsonObject BY_HEADER = JsonObject.of("orderByKey", true, "orderBy", "header:k");

    private Account account;

    @BeforeEach
    void onboard(Account given) throws IOException {
        account = given;
        account.admin("PUT", "/groups/amqp", "{}");
    }

    private void define(int count, JsonObject options) throws IOException {
        account.admin(
                "PUT",
                "/groups/amqp/queues/q?force=true",
                options.copy().put("partitions", count).encode());
    }

    private static String key(int number) {
        return "k" + number % KEYS;
    }

    private static Message message(int number) {
        return Message.of("" + number).withKey(key(number)).withHeader("k", key(number));
    }

    /** The numbers in each partition, once there are so many in all. */
    private List<List<Integer>> read(int count, int total) {
        List<List<Integer>> all = new ArrayList<>();
        try (SluiceClient client = account.connect()) {
            for (int each = 0; each < count; each++) {
                List<Integer> got = Collections.synchronizedList(new ArrayList<>());
                all.add(got);
                client.consumer(
                        "amqp~" + each + "/q",
                        ConsumerOptions.DEFAULT.withAutoAck(true),
                        delivery -> got.add(Integer.valueOf(new String(delivery.body(), UTF_8))));
            }
            Eventually.gets(() -> all.stream().mapToInt(List::size).sum() >= total);
        }
        assertThat(all.stream().flatMap(List::stream).sorted().toList())
                .isEqualTo(IntStream.range(0, total).boxed().toList());
        return all;
    }

    private void assertByKey(int count, int total) {
        List<List<Integer>> all = read(count, total);
        for (int first = 0; first < KEYS; first++) {
            String key = key(first);
            assertThat(all.get(Partitions.ofKey(key, count)).stream()
                            .filter(each -> key(each).equals(key)))
                    .hasSize(total / KEYS)
                    .isSorted();
        }
    }

    private static List<CompletableFuture<Confirmation>> publish(Publisher publisher, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> publisher.publish("q", message(i)))
                .toList();
    }

    private static CompletableFuture<Confirmation> commit(Transaction transaction, String queue, int from) {
        IntStream.range(from, from + KEYS).forEach(i -> transaction.publish(queue, message(i)));
        return transaction.commit();
    }

    @Test
    void javaPublisherKeepsOrderAndOneCountAcrossATransaction() throws Exception {
        define(COUNT, new JsonObject());
        Publisher publisher = account.connect().publisher("amqp");
        var direct = publish(publisher, 0, 2_000);
        var atomic = commit(publisher.transaction(), "q", 2_000);
        publish(publisher, 2_020, 3_000).forEach(CompletableFuture::join);
        assertThat(direct.stream().map(each -> each.join().sequence()).toList())
                .isEqualTo(LongStream.rangeClosed(1, 2_000).boxed().toList());
        assertThat(atomic.join().sequence()).isEqualTo(2_020);
        assertByKey(COUNT, 3_000);
        assertThat(account.admin("GET", "/usage-records?by=queue", "").encode())
                .contains("amqp/q")
                .doesNotContain("~");
    }

    @Test
    void namedPublisherIsForwardedAndGoesOnWithItsSequences() throws Exception {
        define(COUNT, new JsonObject());
        PublisherOptions named = PublisherOptions.DEFAULT.withProducerName("feed");
        for (int from = 0; from < 4_000; from += 2_000) {
            try (Publisher publisher = account.connect().publisher("amqp", named)) {
                assertThat(publish(publisher, from, from + 2_000).get(0).join().sequence())
                        .isEqualTo(from + 1);
            }
        }
        assertByKey(COUNT, 4_000);
    }

    @Test
    void aLabelLetsPartitionZeroConfirmAMessageForAFullPartition() throws Exception {
        int partition = Partitions.ofKey(key(0), COUNT);
        assertThat(partition).isPositive();
        define(COUNT, JsonObject.of("maxMessages", 1, "labels", JsonObject.of("sluice.earlyConfirm", "true")));
        SluiceClient client = account.connect();
        client.publisher("amqp~" + partition).publish("q", message(0)).join();
        client.publisher("amqp", PublisherOptions.DEFAULT.withProducerName("feed"))
                .publish("q", Message.of("1").withKey(key(0)))
                .join();
        assertThat(read(COUNT, 2).get(partition)).containsExactly(0, 1);
    }

    @Test
    void resultsOfASiblingAreDividedAndOnePartitionCanBeNamed() throws Exception {
        define(COUNT, new JsonObject());
        SluiceClient client = account.connect();
        for (String group : List.of("amqp~0", "amqp~1")) {
            commit(client.publisher(group).transaction(), "amqp/q", 0).join();
            assertByKey(COUNT, KEYS);
        }
        publish(client.publisher("amqp~0"), 0, 20).forEach(CompletableFuture::join);
        commit(client.publisher("amqp").transaction(), "amqp~0/q", 20).join();
        commit(client.publisher("amqp~1").transaction(), "amqp~0/q", 40).join();
        commit(client.transaction(), "amqp~3/q", 60).join();
        assertThat(read(COUNT, 80)).extracting(List::size).containsExactly(60, 0, 0, 20);
    }

    @Test
    void growthUnderLoadLosesAndDoublesNothing() throws Exception {
        define(1, new JsonObject());
        SluiceClient client = account.connect();
        List<Publisher> both = List.of(
                client.publisher("amqp"), client.publisher("amqp", PublisherOptions.DEFAULT.withProducerName("feed")));
        var growth = CompletableFuture.runAsync(() -> List.of(2, COUNT)
                .forEach(count -> Eventually.gets(() -> {
                    define(count, new JsonObject());
                    return true;
                })));
        int total = 0;
        for (int roundsAfter = 0; roundsAfter < 10; total += KEYS) {
            publish(both.get(total / KEYS % 2), total, total + KEYS).get(0).join();
            roundsAfter += growth.isDone() ? 1 : 0;
        }
        assertThat(read(COUNT, total)).noneMatch(List::isEmpty);
    }

    @Test
    void rateOfThePlainNameHoldsForAllPartitions() throws Exception {
        define(COUNT, new JsonObject());
        account.admin(
                "PATCH",
                "/limit-rules",
                JsonObject.of(
                                "limitRules",
                                List.of(JsonObject.of(
                                        "scope", "queue:amqp/q", "limit", "publish.messagesPerSecond", "value", 200)))
                        .encode());
        Publisher publisher = account.connect().publisher("amqp");
        long startNs = System.nanoTime();
        publish(publisher, 0, 600).forEach(CompletableFuture::join);
        assertThat(System.nanoTime() - startNs).isGreaterThan(1_500_000_000L);
        assertByKey(COUNT, 600);
    }

    private Channel rabbit() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        Channel channel = factory.newConnection().createChannel();
        channel.confirmSelect();
        return channel;
    }

    @Test
    void rabbitKeepsOrderAcrossExchanges() throws Exception {
        define(COUNT, BY_HEADER);
        Channel channel = rabbit();
        channel.queueBind("q", "amq.direct", "q");
        for (int i = 0; i < 300; i++) {
            channel.basicPublish(
                    i / 100 == 1 ? "amq.direct" : "",
                    "q",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("k", key(i)))
                            .build(),
                    ("" + i).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie();
        channel.getConnection().close();
        assertByKey(COUNT, 300);
    }

    @Test
    void defaultExchangeSpreadsOverAnUnorderedQueue() throws Exception {
        define(2, new JsonObject());
        Channel channel = rabbit();
        for (int i = 0; i < 40; i++) {
            channel.basicPublish("", "q", null, ("" + i).getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }
        channel.getConnection().close();
        assertThat(read(2, 40)).noneMatch(List::isEmpty);
    }

    private interface KeySender {
        void send(String group, int number) throws Exception;
    }

    private void assertPlainNameAndPartitions(KeySender sender) throws Exception {
        for (int i = 0; i < 2 * KEYS; i++) {
            sender.send("amqp", i);
        }
        assertByKey(COUNT, 2 * KEYS);
        for (int i = 0; i < 10; i++) {
            sender.send(i < 6 ? "amqp~0" : "amqp~3", i);
        }
        assertThat(read(COUNT, 10)).extracting(List::size).containsExactly(6, 0, 0, 4);
    }

    @Test
    void jmsWithAndWithoutTransactions() throws Exception {
        define(COUNT, BY_HEADER);
        try (JmsApp app = new JmsApp(account)) {
            for (int mode : List.of(Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED)) {
                Session session = app.connect("").createSession(mode);
                var producer = session.createProducer(null);
                assertPlainNameAndPartitions((group, i) -> {
                    var message = session.createTextMessage("" + i);
                    message.setStringProperty("k", key(i));
                    producer.send(session.createQueue(group + "/q"), message);
                    if (session.getTransacted()) {
                        session.commit();
                    }
                });
            }
        }
    }

    @Test
    void mqttAtLeastAndExactlyOnce() throws Exception {
        define(COUNT, BY_HEADER);
        Mqtt5BlockingClient client = Mqtt5Client.builder()
                .identifier("device")
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtt"))
                .buildBlocking();
        client.connectWith()
                .sessionExpiryInterval(60)
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        for (MqttQos qos : List.of(MqttQos.AT_LEAST_ONCE, MqttQos.EXACTLY_ONCE)) {
            assertPlainNameAndPartitions((group, i) -> client.publishWith()
                    .topic("$queue/" + group + "/q")
                    .qos(qos)
                    .payload(("" + i).getBytes(UTF_8))
                    .userProperties()
                    .add("k", key(i))
                    .applyUserProperties()
                    .send());
        }
        client.disconnect();
    }

    @Test
    void http() throws Exception {
        define(COUNT, new JsonObject());
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + Account.HOST + ":" + account.httpPort() + "/messages/publish"))
                .header(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString((account.name() + ":" + account.key()).getBytes(UTF_8)));
        assertPlainNameAndPartitions((group, i) -> {
            String body = JsonObject.of("queue", group + "/q", "key", key(i), "body", "" + i)
                    .encode();
            assertThat(http.send(
                                    request.POST(HttpRequest.BodyPublishers.ofString(body))
                                            .build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .body())
                    .contains("confirmed");
        });
    }

    @Test
    void sqs() throws Exception {
        define(COUNT, BY_HEADER);
        try (SqsClient client = account.sqs("amqp", account.httpPort())) {
            String url = client.getQueueUrl(ask -> ask.queueName("q")).queueUrl();
            IntStream.range(0, 2 * KEYS)
                    .forEach(i -> client.sendMessage(send -> send.queueUrl(url)
                            .messageBody("" + i)
                            .messageAttributes(Map.of(
                                    "k",
                                    MessageAttributeValue.builder()
                                            .dataType("String")
                                            .stringValue(key(i))
                                            .build()))));
        }
        assertByKey(COUNT, 2 * KEYS);
    }
}
