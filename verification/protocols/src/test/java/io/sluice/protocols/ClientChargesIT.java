package io.sluice.protocols;

import static io.sluice.protocols.ClientsOfEachKind.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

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
import io.vertx.core.json.JsonObject;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the gateway and the adapters hold is charged within 30 % of the measured heap, and is given back. */
@Tag("long")
@Timeout(240)
class ClientChargesIT {
    @RegisterExtension
    static final HeapScale scale = new HeapScale();

    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    private interface One {
        void make(Account tenant) throws Exception;
    }

    @Test
    void binaryConnections() throws Exception {
        assertEachCharged(400, clients::binary);
    }

    @Test
    void webSockets() throws Exception {
        assertEachCharged(200, clients::webSocket);
    }

    @Test
    void rabbitConnectionsWithTls() throws Exception {
        assertEachCharged(100, tenant -> clients.rabbit(tenant, "amqps"));
    }

    @Test
    void jmsConnections() throws Exception {
        assertEachCharged(150, clients::jms);
    }

    @Test
    void kafkaConnections() throws Exception {
        assertEachCharged(300, clients::kafka);
    }

    @Test
    void mqttConnections() throws Exception {
        assertEachCharged(300, clients::mqtt);
    }

    @Test
    void mqttClientsWithFilters() throws Exception {
        String[] filters = IntStream.range(0, 40).mapToObj(i -> "valve/" + i).toArray(String[]::new);
        assertEachCharged(
                80,
                tenant -> assertThat(clients.mqtt(tenant).subscribe(1, filters)).containsOnly(1));
    }

    @Test
    void idleHttpSockets() throws Exception {
        JsonObject receive = JsonObject.of("queue", QUEUE, "waitMs", 0);
        assertEachCharged(
                400,
                tenant -> assertThat(clients.call(tenant, "receive", receive).readLine())
                        .contains("200"));
    }

    @Test
    void waitingHttpCalls() throws Exception {
        JsonObject receive = JsonObject.of("queue", QUEUE, "waitMs", Receive.MAX_WAIT_MS);
        assertEachCharged(200, tenant -> clients.call(tenant, "receive", receive));
    }

    @Test
    void waitingReceives() throws Exception {
        assertCharged(4_000, (tenant, count) -> {
            FramePeer peer = clients.binary(tenant);
            for (int id = 1; id <= count; id++) {
                peer.send(new Receive(id, 1, 0, Receive.MAX_WAIT_MS, 0, QUEUE));
            }
        });
    }

    @Test
    void consumersOfManyPartitions() throws Exception {
        assertEachCharged(8, tenant -> {
            FramePeer peer = withPartitions(tenant);
            for (int id = 1; id <= 15; id++) {
                peer.ask(new Subscribe(id, 10, 0, "amqp/divided"), Subscribed.class);
            }
        });
    }

    @Test
    void receivesThatWaitAtManyPartitions() throws Exception {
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

    @Test
    void connectionsWithProducers() throws Exception {
        assertEachCharged(20, tenant -> {
            FramePeer peer = clients.binary(tenant);
            for (int id = 1; id <= 40; id++) {
                peer.ask(new OpenProducer(id, false, "amqp", ""), ProducerOpened.class);
            }
        });
    }

    @Test
    void rabbitChannels() throws Exception {
        assertCharged(2_000, (tenant, count) -> {
            Connection connection = clients.rabbit(tenant, "amqp");
            for (int i = 0; i < count; i++) {
                connection.createChannel();
            }
        });
    }

    @Test
    void rabbitConsumers() throws Exception {
        assertCharged(800, (tenant, count) -> {
            Channel channel = clients.rabbit(tenant, "amqp").createChannel();
            for (int i = 0; i < count; i++) {
                channel.basicConsume("q", false, (tag, delivery) -> {}, tag -> {});
            }
        });
    }

    @Test
    void transactedJmsSessionsWithAConsumer() throws Exception {
        assertCharged(400, (tenant, count) -> {
            jakarta.jms.Connection connection = clients.jms(tenant);
            for (int i = 0; i < count; i++) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                session.createConsumer(session.createQueue(QUEUE));
            }
        });
    }

    @Test
    void unackedOfRabbit() throws Exception {
        assertCharged(30_000, (tenant, count) -> {
            publish(tenant, count);
            Channel channel = clients.rabbit(tenant, "amqp").createChannel();
            CountDownLatch delivered = new CountDownLatch(count);
            for (int i = 0; i < 4; i++) {
                channel.basicConsume("q", false, (tag, delivery) -> delivered.countDown(), tag -> {});
            }
            delivered.await();
        });
    }

    @Test
    void unackedOfJms() throws Exception {
        assertCharged(20_000, (tenant, count) -> {
            publish(tenant, count);
            Session session = clients.jms(tenant).createSession(Session.CLIENT_ACKNOWLEDGE);
            CountDownLatch delivered = new CountDownLatch(count);
            for (int i = 0; i < 4; i++) {
                session.createConsumer(session.createQueue(QUEUE)).setMessageListener(any -> delivered.countDown());
            }
            delivered.await();
        });
    }

    private static void publish(Account tenant, int count) {
        try (SluiceClient client = tenant.connect()) {
            Publisher publisher = client.publisher("amqp");
            IntStream.range(0, count)
                    .mapToObj(i -> publisher.publish("q", Message.of("x")))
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
            Account.eventually(() -> HeapScale.charges(tenant).getOrDefault("clients", 0L) == 0);
        }
    }
}
