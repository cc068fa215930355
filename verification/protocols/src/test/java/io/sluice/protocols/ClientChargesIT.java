package io.sluice.protocols;

import static io.sluice.protocols.ClientsOfEachKind.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sampled;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the gateway and the adapters hold is charged within 30 % of the measured heap, and is given back. */
@Timeout(240)
class ClientChargesIT {
    @RegisterExtension
    static final HeapScale scale = new HeapScale();

    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    private interface One {
        void make(Account tenant) throws Exception;
    }

    static List<Named<ThrowingConsumer<ClientChargesIT>>> kinds() {
        return List.of(
                named("binary connections", ClientChargesIT::binaryConnections),
                named("WebSockets", ClientChargesIT::webSockets),
                named("RabbitMQ connections with TLS", ClientChargesIT::rabbitConnectionsWithTls),
                named("JMS connections", ClientChargesIT::jmsConnections),
                named("Kafka connections", ClientChargesIT::kafkaConnections),
                named("Kafka groups with members", ClientChargesIT::kafkaGroupsWithMembers),
                named("waiting Kafka fetches", ClientChargesIT::waitingKafkaFetches),
                named("paced Kafka batches", ClientChargesIT::pacedKafkaBatches),
                named("Pulsar connections", ClientChargesIT::pulsarConnections),
                named("Pulsar producers", ClientChargesIT::pulsarProducers),
                named("Pulsar consumers", ClientChargesIT::pulsarConsumers),
                named("unacked of Pulsar", ClientChargesIT::unackedOfPulsar),
                named("MQTT connections", ClientChargesIT::mqttConnections),
                named("MQTT clients with filters", ClientChargesIT::mqttClientsWithFilters),
                named("idle HTTP sockets", ClientChargesIT::idleHttpSockets),
                named("waiting HTTP calls", ClientChargesIT::waitingHttpCalls),
                named("waiting receives", ClientChargesIT::waitingReceives),
                named("consumers of many partitions", ClientChargesIT::consumersOfManyPartitions),
                named("receives that wait at many partitions", ClientChargesIT::receivesThatWaitAtManyPartitions),
                named("connections with producers", ClientChargesIT::connectionsWithProducers),
                named("RabbitMQ channels", ClientChargesIT::rabbitChannels),
                named("RabbitMQ consumers", ClientChargesIT::rabbitConsumers),
                named("transacted JMS sessions with a consumer", ClientChargesIT::transactedJmsSessionsWithAConsumer),
                named("unacked of RabbitMQ", ClientChargesIT::unackedOfRabbit),
                named("unacked of JMS", ClientChargesIT::unackedOfJms));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @Sampled(oneIn = 4)
    void eachKindIsChargedAndGivenBack(ThrowingConsumer<ClientChargesIT> kind) throws Throwable {
        kind.accept(this);
    }

    private void binaryConnections() throws Exception {
        assertEachCharged(400, clients::binary);
    }

    private void webSockets() throws Exception {
        assertEachCharged(200, clients::webSocket);
    }

    private void rabbitConnectionsWithTls() throws Exception {
        assertEachCharged(100, tenant -> clients.rabbit(tenant, "amqps"));
    }

    private void jmsConnections() throws Exception {
        assertEachCharged(150, clients::jms);
    }

    private void kafkaConnections() throws Exception {
        assertEachCharged(300, clients::kafka);
    }

    private void kafkaGroupsWithMembers() throws Exception {
        // Members outlast their connections.
        scale.assertCharged(200, (tenant, count) -> {
            defineTopic(tenant, 1);
            List<KafkaSocket> sockets = new ArrayList<>();
            for (int i = 0; i < 2 * count; i++) {
                KafkaSocket socket = clients.kafka(tenant);
                sockets.add(socket);
                var join = new JoinGroupRequestData()
                        .setGroupId("group-" + i / 2)
                        .setProtocolType("consumer")
                        .setSessionTimeoutMs(600_000)
                        .setRebalanceTimeoutMs(600_000);
                join.protocols()
                        .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                                .setName("range")
                                .setMetadata(new byte[40]));
                socket.send(join);
            }
            for (int i = 0; i < sockets.size(); i += 2) {
                sockets.get(i).awaitSuccess();
            }
            clients.closeAll();
        });
    }

    private void waitingKafkaFetches() throws Exception {
        var topic = new FetchRequestData.FetchTopic().setTopic("t");
        IntStream.range(0, 32)
                .forEach(i -> topic.partitions()
                        .add(new FetchRequestData.FetchPartition()
                                .setPartition(i)
                                .setPartitionMaxBytes(1 << 20)));
        var fetch = new FetchRequestData().setMaxWaitMs(200_000).setMinBytes(1).setTopics(List.of(topic));
        assertCharged(100, (tenant, count) -> {
            defineTopic(tenant, 32);
            for (int i = 0; i < count; i++) {
                clients.kafka(tenant).send(fetch, 11);
            }
        });
    }

    private void pacedKafkaBatches() throws Exception {
        SimpleRecord[] many =
                Collections.nCopies(3_000, new SimpleRecord(new byte[1])).toArray(SimpleRecord[]::new);
        scale.assertCharged(40, (tenant, count) -> {
            defineTopic(tenant, 8);
            tenant.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":1}}");
            scale.keep(new KafkaSocket(tenant)).logIn(tenant, tenant.key()).send(produce(1, many), 8);
            for (int i = 0; i < count; i++) {
                KafkaSocket socket = scale.keep(new KafkaSocket(tenant)).logIn(tenant, tenant.key());
                for (int request = 0; request < 15; request++) {
                    socket.send(produce(8, many[0]), 8);
                }
            }
        });
    }

    private static ProduceRequestData produce(int partitions, SimpleRecord... records) {
        var topic = new ProduceRequestData.TopicProduceData().setName("t");
        for (int i = 0; i < partitions; i++) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(i)
                            .setRecords(MemoryRecords.withRecords(Compression.NONE, records)));
        }
        var request = new ProduceRequestData();
        request.topicData().add(topic);
        return request;
    }

    private static void defineTopic(Account tenant, int partitions) throws Exception {
        JsonObject topic = JsonObject.of("name", "t", "form", "stream", "partitions", partitions);
        tenant.admin(
                "PUT", "/groups/kafka", JsonObject.of("queues", List.of(topic)).encode());
    }

    private void pulsarConnections() throws Exception {
        assertEachCharged(300, clients::pulsar);
    }

    private void pulsarProducers() throws Exception {
        assertCharged(6_000, (tenant, count) -> {
            PulsarSocket socket = clients.pulsar(tenant);
            for (int i = 0; i < count; i++) {
                socket.openProducer("orders");
            }
        });
    }

    private void pulsarConsumers() throws Exception {
        assertCharged(600, (tenant, count) -> {
            PulsarSocket socket = clients.pulsar(tenant);
            for (int i = 0; i < count; i++) {
                socket.subscribe("orders", 1_000, 0);
            }
        });
    }

    private void unackedOfPulsar() throws Exception {
        assertCharged(20_000, (tenant, count) -> {
            tenant.admin("PUT", "/groups/amqp/queues/orders", "{\"form\":\"stream\"}");
            publish(tenant, "orders", count);
            PulsarSocket socket = clients.pulsar(tenant);
            for (int i = 0; i < 4; i++) {
                socket.subscribe("orders", count / 4, count / 4);
            }
        });
    }

    private void mqttConnections() throws Exception {
        assertEachCharged(300, clients::mqtt);
    }

    private void mqttClientsWithFilters() throws Exception {
        String[] filters = IntStream.range(0, 40).mapToObj(i -> "valve/" + i).toArray(String[]::new);
        assertEachCharged(
                80,
                tenant -> assertThat(clients.mqtt(tenant).subscribe(1, filters)).containsOnly(1));
    }

    private void idleHttpSockets() throws Exception {
        JsonObject receive = JsonObject.of("queue", QUEUE, "waitMs", 0);
        assertEachCharged(
                400,
                tenant -> assertThat(clients.call(tenant, "receive", receive).readLine())
                        .contains("200"));
    }

    private void waitingHttpCalls() throws Exception {
        JsonObject receive = JsonObject.of("queue", QUEUE, "waitMs", Receive.MAX_WAIT_MS);
        assertEachCharged(200, tenant -> clients.call(tenant, "receive", receive));
    }

    private void waitingReceives() throws Exception {
        assertCharged(4_000, (tenant, count) -> {
            FramePeer peer = clients.binary(tenant);
            for (int id = 1; id <= count; id++) {
                peer.send(new Receive(id, 1, 0, Receive.MAX_WAIT_MS, 0, QUEUE));
            }
        });
    }

    private void consumersOfManyPartitions() throws Exception {
        assertEachCharged(8, tenant -> {
            FramePeer peer = withPartitions(tenant);
            for (int id = 1; id <= 15; id++) {
                peer.ask(new Subscribe(id, 10, 0, "amqp/divided"), Subscribed.class);
            }
        });
    }

    private void receivesThatWaitAtManyPartitions() throws Exception {
        assertEachCharged(8, tenant -> {
            FramePeer peer = withPartitions(tenant);
            for (int id = 1; id <= 40; id++) {
                peer.send(new Receive(id, 1, 0, Receive.MAX_WAIT_MS, 0, "amqp/divided"));
            }
        });
    }

    private FramePeer withPartitions(Account tenant) throws Exception {
        tenant.admin("PUT", "/groups/amqp/queues/divided", "{\"partitions\":12}");
        return clients.binary(tenant);
    }

    private void connectionsWithProducers() throws Exception {
        assertEachCharged(20, tenant -> {
            FramePeer peer = clients.binary(tenant);
            for (int id = 1; id <= 40; id++) {
                peer.ask(new OpenProducer(id, false, "amqp", ""), ProducerOpened.class);
            }
        });
    }

    private void rabbitChannels() throws Exception {
        assertCharged(2_000, (tenant, count) -> {
            Connection connection = clients.rabbit(tenant, "amqp");
            for (int i = 0; i < count; i++) {
                connection.createChannel();
            }
        });
    }

    private void rabbitConsumers() throws Exception {
        assertCharged(800, (tenant, count) -> {
            Channel channel = clients.rabbit(tenant, "amqp").createChannel();
            for (int i = 0; i < count; i++) {
                channel.basicConsume("q", false, (tag, delivery) -> {}, tag -> {});
            }
        });
    }

    private void transactedJmsSessionsWithAConsumer() throws Exception {
        assertCharged(400, (tenant, count) -> {
            jakarta.jms.Connection connection = clients.jms(tenant);
            for (int i = 0; i < count; i++) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                session.createConsumer(session.createQueue(QUEUE));
            }
        });
    }

    private void unackedOfRabbit() throws Exception {
        assertCharged(30_000, (tenant, count) -> {
            publish(tenant, "q", count);
            Channel channel = clients.rabbit(tenant, "amqp").createChannel();
            CountDownLatch delivered = new CountDownLatch(count);
            for (int i = 0; i < 4; i++) {
                channel.basicConsume("q", false, (tag, delivery) -> delivered.countDown(), tag -> {});
            }
            delivered.await();
        });
    }

    private void unackedOfJms() throws Exception {
        assertCharged(20_000, (tenant, count) -> {
            publish(tenant, "q", count);
            Session session = clients.jms(tenant).createSession(Session.CLIENT_ACKNOWLEDGE);
            CountDownLatch delivered = new CountDownLatch(count);
            for (int i = 0; i < 4; i++) {
                session.createConsumer(session.createQueue(QUEUE)).setMessageListener(any -> delivered.countDown());
            }
            delivered.await();
        });
    }

    private static void publish(Account tenant, String queue, int count) {
        try (SluiceClient client = tenant.connect()) {
            Publisher publisher = client.publisher("amqp");
            IntStream.range(0, count)
                    .mapToObj(i -> publisher.publish(queue, Message.of("x")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void assertEachCharged(int count, One one) throws Exception {
        assertCharged(count, (tenant, wanted) -> {
            for (int i = 0; i < wanted; i++) {
                one.make(tenant);
            }
        });
    }

    private void assertCharged(int count, HeapScale.Kind kind) throws Exception {
        List<Account> tenants = new ArrayList<>();
        scale.assertCharged(count, (tenant, wanted) -> {
            tenants.add(tenant);
            ClientsOfEachKind.defineQueue(tenant);
            kind.make(tenant, wanted);
        });
        clients.closeAll();
        for (Account tenant : tenants) {
            // A shard keeps the fetch of a closed client for up to a second, which would count against the next test.
            Eventually.gets(() -> {
                Map<String, Long> charges = HeapScale.charges(tenant);
                return charges.getOrDefault("clients", 0L) == 0 && charges.getOrDefault("buffers", 0L) == 0;
            });
        }
    }
}
