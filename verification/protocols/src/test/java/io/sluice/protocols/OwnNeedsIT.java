package io.sluice.protocols;

import static io.sluice.protocols.ClientsOfEachKind.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.sluice.protocols.mqtt.RawDevice;
import io.vertx.core.json.JsonObject;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

/** What a node opens or reserves by itself does not use up a tenant's limits. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class OwnNeedsIT {
    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    @Test
    void sharedProducersAndSessionsOfSqsAreNoConnections(Account account) throws Exception {
        limit(account, "connections", 64);
        SqsClient sqs = clients.keep(account.sqs("amqp", account.httpPort()));
        String url = sqs.getQueueUrl(request -> request.queueName("q")).queueUrl();
        List<RawDevice> devices = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            devices.add(clients.mqtt(account));
        }
        for (RawDevice device : devices) {
            assertThat(device.publish("up", "x")).isZero();
        }
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("x"));
        assertThat(clients.mqtt(account).connackCode()).isEqualTo(0x97);
    }

    @Test
    void publishesOverHttpCostNoOperations(Account account) throws Exception {
        limit(account, "operations.perSecond", 1);
        JsonObject message = JsonObject.of("queue", QUEUE, "body", "x");
        for (int i = 0; i < 20; i++) {
            assertThat(clients.call(account, "publish", message).readLine()).contains("200");
        }
    }

    @Test
    void aPrefetchThatNoClientAskedForTakesNoQuotaUntilItIsUsed(Account account) throws Exception {
        limit(account, "unackedMessages", 1_000);
        String[] filters = IntStream.range(0, 400).mapToObj(i -> "valve/" + i).toArray(String[]::new);
        assertThat(clients.mqtt(account).subscribe(1, filters)).containsOnly(1);

        Channel channel = clients.rabbit(account, "amqp").createChannel();
        CountDownLatch unacked = new CountDownLatch(100);
        for (int i = 0; i < 20; i++) {
            channel.basicConsume("q", false, (tag, delivery) -> unacked.countDown(), tag -> {});
        }
        for (int i = 0; i < 100; i++) {
            channel.basicPublish("", "q", null, new byte[1]);
        }
        unacked.await();
    }

    @Test
    void aClientIdOfJmsNeedsNoFreeGroup(Account account) throws Exception {
        account.admin("PUT", "/groups/own", "{\"queues\":[{\"name\":\"q\"}]}");
        account.admin("PATCH", "", "{\"limits\":{\"groups\":1}}");
        String url = "amqp://" + account.node().address("amqp") + "?jms.clientID=app";
        try (Connection connection = new JmsConnectionFactory(account.name(), account.key(), url).createConnection()) {
            Session session = connection.createSession();
            assertThat(session.createConsumer(session.createQueue("own/q")).receiveNoWait())
                    .isNull();
        }
    }

    private static void limit(Account account, String name, int value) throws IOException {
        ClientsOfEachKind.defineQueue(account);
        account.admin(
                "PATCH", "", JsonObject.of("limits", JsonObject.of(name, value)).encode());
    }
}
