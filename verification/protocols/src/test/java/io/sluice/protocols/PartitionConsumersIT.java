package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.sluice.client.Checkpoint;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.protocols.mqtt.RawDevice;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Clients of each protocol read a partitioned queue by its plain name. */
@Timeout(120)
@ExtendWith(SharedNodes.class)
class PartitionConsumersIT {
    private static final int KEYS = 10;
    private static final int COUNT = 3 * KEYS;
    private static final String QUEUE = "amqp/q";

    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    private final BlockingQueue<String> arrivals = new LinkedBlockingQueue<>();
    private Account account;
    private SluiceClient client;

    @BeforeEach
    void connect(Account given) throws Exception {
        account = given;
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"results\"}]}");
        client = account.connect();
    }

    private void define(String form, int partitions) throws Exception {
        account.admin(
                "PUT",
                "/groups/amqp/queues/q?force=true",
                JsonObject.of("form", form, "partitions", partitions, "orderByKey", true)
                        .encode());
    }

    private void publish() {
        try (Publisher publisher = client.publisher("amqp")) {
            IntStream.range(0, COUNT)
                    .mapToObj(i -> publisher.publish("q", Message.of("" + i).withKey("k" + i % KEYS)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void assertAllInOrder(Callable<String> next) throws Exception {
        assertInOrder(KEYS, COUNT, next);
    }

    private static void assertInOrder(int keys, int count, Callable<String> next) throws Exception {
        int[] counts = new int[keys];
        for (int i = 0; i < count; i++) {
            int number = Integer.parseInt(next.call());
            assertThat(number / keys).isEqualTo(counts[number % keys]++);
        }
    }

    private void assertReadThroughGrowth(String form, Callable<String> next) throws Exception {
        for (int partitions : new int[] {1, 3, 12}) {
            define(form, partitions);
            publish();
            assertAllInOrder(next);
        }
    }

    private static String text(byte[] body) {
        return new String(body, UTF_8);
    }

    private static String text(jakarta.jms.Message message) throws Exception {
        return message.isBodyAssignableTo(String.class)
                ? message.getBody(String.class)
                : text(message.getBody(byte[].class));
    }

    @Test
    void javaCommitsInThePartitionOfItsAck() throws Exception {
        define("work", 256);
        publish();
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        client.consumer(QUEUE, ConsumerOptions.DEFAULT.withPrefetch(3, 0), deliveries::add);
        client.consumer("amqp/results", ConsumerOptions.DEFAULT, result -> arrivals.add(text(result.body())));
        assertAllInOrder(() -> {
            Delivery next = deliveries.take();
            assertThat(next.partition()).isEqualTo(Partitions.ofKey(next.key(), 256));
            client.transaction()
                    .ack(next)
                    .publish("amqp/results", Message.of(next.body()))
                    .commit()
                    .join();
            return text(next.body());
        });
        assertAllInOrder(arrivals::take);
    }

    @Test
    void aSubscriptionCountsOnceForAllItsPartitions() throws Exception {
        define("topic", 256);
        for (int i = 0; i < 45; i++) {
            client.consumer(
                            QUEUE,
                            ConsumerOptions.DEFAULT.withSubscription("s" + i).withDurable(true),
                            Delivery::ack)
                    .close();
        }
        publish();
        client.consumer(QUEUE, ConsumerOptions.DEFAULT.withSubscription("s44"), each -> {
            arrivals.add(text(each.body()));
            each.ack();
        });
        assertAllInOrder(arrivals::take);
    }

    @Test
    void anAbsentSubscriptionKeepsItsFilterInNewPartitions() throws Exception {
        define("stream", 1);
        String key = IntStream.range(1, KEYS)
                .mapToObj(i -> "k" + i)
                .filter(each -> Partitions.ofKey(each, 2) == 1)
                .reduce((a, b) -> b)
                .orElseThrow();
        ConsumerOptions audit = ConsumerOptions.DEFAULT.withSubscription("audit");
        client.consumer(QUEUE, audit.withDurable(true).withFilter(key), Delivery::ack)
                .close();
        define("stream", 2);
        publish();
        client.consumer(QUEUE, audit, each -> arrivals.add(each.key()));
        assertThat(List.of(arrivals.take(), arrivals.take(), arrivals.take())).containsOnly(key);
    }

    @Test
    void aCheckpointWorksInAnyPartitionButIsNotMadeAgain() throws Exception {
        define("state", 12);
        try (Checkpoint checkpoint = Checkpoint.open(client, QUEUE, Checkpoint.create(client, QUEUE, "c"))) {
            checkpoint.commit(client.transaction(), "7");
            checkpoint.await();
        }
        assertThatThrownBy(() -> Checkpoint.createIfGone(client, QUEUE, "gone")).hasMessageContaining("has partitions");
    }

    @Test
    void rabbitCountsGetsRecoversAndPurges() throws Exception {
        define("work", 12);
        publish();
        Channel channel = clients.rabbit(account, "amqp").createChannel();
        assertThat(channel.queueDeclarePassive("q").getMessageCount()).isEqualTo(COUNT);
        assertAllInOrder(() -> {
            GetResponse got = channel.basicGet("q", false);
            assertThat(got.getEnvelope().isRedeliver()).isFalse();
            channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
            return text(got.getBody());
        });
        assertThat(channel.basicGet("q", true)).isNull();
        publish();
        channel.basicQos(2, true);
        String tag = channel.basicConsume("q", (any, each) -> arrivals.add(""), any -> {});
        arrivals.take();
        arrivals.take();
        assertThat(channel.consumerCount("q")).isEqualTo(1);
        channel.basicCancel(tag);
        channel.basicRecover();
        assertThat(arrivals).isEmpty();
        Eventually.gets(() -> channel.messageCount("q") == COUNT);
        assertThat(channel.queuePurge("q").getMessageCount()).isEqualTo(COUNT);
    }

    @Test
    void rabbitReadsAStreamThatGrows() throws Exception {
        define("stream", 1);
        Channel channel = clients.rabbit(account, "amqp").createChannel();
        channel.basicQos(4);
        Map<String, Object> offset = Map.of("x-stream-offset", 0L);
        channel.basicConsume(
                "q",
                false,
                offset,
                (any, each) -> {
                    arrivals.add(text(each.getBody()));
                    channel.basicAck(each.getEnvelope().getDeliveryTag(), false);
                },
                any -> {});
        assertReadThroughGrowth("stream", arrivals::take);
        assertThatThrownBy(() -> channel.basicConsume("q", false, offset, (any, each) -> {}, any -> {}))
                .hasStackTraceContaining("own offsets");
    }

    @Test
    void jmsCommitsThroughGrowthAndBrowses() throws Exception {
        define("work", 1);
        Session session = clients.jms(account).createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE))) {
            assertReadThroughGrowth("work", () -> {
                String body = text(consumer.receive());
                session.commit();
                return body;
            });
            assertThat(consumer.receiveNoWait()).isNull();
        }
        publish();
        Enumeration<?> browsed =
                session.createBrowser(session.createQueue(QUEUE)).getEnumeration();
        assertAllInOrder(() -> text((jakarta.jms.Message) browsed.nextElement()));
        assertThat(browsed.hasMoreElements()).isFalse();
    }

    @Test
    void jmsKeepsAndDeletesADurableSubscription() throws Exception {
        define("topic", 12);
        Session session = clients.jms(account).createSession();
        session.createSharedDurableConsumer(session.createTopic(QUEUE), "audit").close();
        publish();
        try (MessageConsumer consumer = session.createSharedDurableConsumer(session.createTopic(QUEUE), "audit")) {
            assertAllInOrder(() -> text(consumer.receive()));
        }
        publish();
        session.unsubscribe("audit");
        assertThat(session.createSharedDurableConsumer(session.createTopic(QUEUE), "audit")
                        .receiveNoWait())
                .isNull();
    }

    @Test
    void mqttReadsAQueueThatGrows() throws Exception {
        define("work", 1);
        RawDevice device = clients.mqtt(account);
        device.subscribe(1, "$queue/" + QUEUE);
        assertReadThroughGrowth("work", () -> device.take().replaceAll(".*\\D", ""));
    }

    @Test
    void sqsReceivesAndDeletesInOrder() throws Exception {
        account.admin("PUT", "/groups/amqp/queues/q", "{\"partitions\":12,\"orderByKey\":true,\"fifoRule\":\"sqs\"}");
        publish();
        try (SqsClient sqs = account.sqs("amqp", account.httpPort())) {
            String url = sqs.getQueueUrl(request -> request.queueName("q")).queueUrl();
            assertAllInOrder(() -> {
                var got = sqs.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(20))
                        .messages()
                        .get(0);
                sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(got.receiptHandle()));
                return got.body();
            });
        }
    }

    @Test
    void workersThatReturnMessagesKeepEachKeyInOrder() throws Exception {
        define("work", 12);
        int keys = 50;
        int count = 100 * keys;
        for (int prefetch : new int[] {1, 20, 500}) {
            client.consumer(QUEUE, ConsumerOptions.DEFAULT.withPrefetch(prefetch, 0), each -> {
                if (each.deliveryCount() == 1 && text(each.body()).hashCode() % 97 == 0) {
                    each.nack(true, 0);
                } else {
                    arrivals.add(text(each.body()));
                    each.ack();
                }
            });
        }
        Publisher publisher = client.publisher("amqp");
        for (int i = 0; i < count; i++) {
            var unused = publisher.publish("q", Message.of("" + i).withKey("k" + i % keys));
        }
        assertInOrder(keys, count, arrivals::take);
    }
}
