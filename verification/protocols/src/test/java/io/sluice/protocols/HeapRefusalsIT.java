package io.sluice.protocols;

import static io.sluice.protocols.ClientsOfEachKind.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import io.sluice.protocol.Message;
import io.sluice.protocols.mqtt.RawDevice;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonObject;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

/** What the clients of each protocol see on a node whose heap account is full. */
@Timeout(240)
class HeapRefusalsIT {
    private static final int MQTT_QUOTA_EXCEEDED = 0x97;
    private static final int WAIT_MS = 60_000;

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(
            1,
            spec -> spec.withFlags(List.of(
                            "--amqp-port=0",
                            "--mqtt-port=0",
                            "--log-shards=1",
                            "--gateway-client-memory-percent=35",
                            "--groups-max-pending-bytes-per-tenant=8MB",
                            "--log-in-flight-entries=2",
                            "--log-tail-cache-bytes=1MB"))
                    .withJvmFlags(List.of("-Xms128m", "-Xmx128m")));

    @RegisterExtension
    final ClientsOfEachKind clients = new ClientsOfEachKind();

    @Test
    void largeTenantsAreRefusedInTheirProtocolsTermsAndASmallOneWorks() throws Exception {
        Account storing = tenant("storing");
        RawDevice storingDevice = clients.mqtt(storing);
        SqsClient sqs = clients.keep(storing.sqs("amqp", storing.httpPort()));
        storeKeys(storing);
        keepSessionsUntilRefused(storing);

        Account connecting = tenant("connecting");
        RawDevice device = clients.mqtt(connecting);
        Channel channel = clients.rabbit(connecting, "amqp").createChannel();
        Session session = clients.jms(connecting).createSession();
        Connection jms = clients.jms(connecting);
        openSessionsUntilRefused(connecting);
        // This lowers the share, so both others are well beyond theirs.
        openSessionsUntilRefused(tenant("third"));

        assertPublishesRefused(storing, storingDevice, sqs);
        assertLoginsRefused(connecting);
        assertThatThrownBy(() -> jms.createSession().createProducer(null))
                .isInstanceOf(ResourceAllocationException.class);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 5; i++) {
                        jms.createSession();
                    }
                })
                .hasStackTraceContaining("client memory");
        assertThatThrownBy(() -> session.createConsumer(session.createQueue(QUEUE)))
                .hasMessageContaining("client memory");
        assertThat(device.subscribe(1, "a", "b")).containsOnly(MQTT_QUOTA_EXCEEDED);
        assertThat(device.publish("a", "a client that was let in")).isZero();
        assertThatThrownBy(() -> channel.getConnection().createChannel())
                .hasStackTraceContaining("RESOURCE_ERROR - client memory");
        assertLargeMessagesPass(tenant("small"));
    }

    private Account tenant(String name) throws IOException {
        Account tenant = clients.keep(new Account(sluice.cluster(), name));
        ClientsOfEachKind.defineQueue(tenant);
        return tenant;
    }

    private void storeKeys(Account tenant) throws Exception {
        tenant.admin("PUT", "/groups/keys", "{\"queues\":[{\"name\":\"q\",\"form\":\"state\"}]}");
        try (var publisher = tenant.connect().publisher("keys")) {
            IntStream.range(0, 20_000)
                    .mapToObj(i -> publisher.publish("q", Message.of("x").withKey("key-" + i)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void keepSessionsUntilRefused(Account tenant) throws IOException {
        String[] filters = IntStream.range(0, 400)
                .mapToObj(i -> "building/floor/room/valve/" + i)
                .toArray(String[]::new);
        RawDevice early = clients.mqtt(tenant);
        List<Integer> codes;
        do {
            try (RawDevice device = clients.mqtt(tenant)) {
                codes = device.connackCode() == 0 ? device.subscribe(1, filters) : List.of(device.connackCode());
            }
        } while (codes.contains(1));
        assertThat(codes).containsOnly(MQTT_QUOTA_EXCEEDED);
        assertThat(early.subscribe(1, filters)).contains(MQTT_QUOTA_EXCEEDED);
    }

    private void openSessionsUntilRefused(Account tenant) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 30; i++) {
                        Connection connection = clients.jms(tenant);
                        for (int j = 0; j < 1_000; j++) {
                            connection.createSession().createProducer(null);
                        }
                    }
                })
                .hasMessageContaining("client memory");
    }

    private void assertPublishesRefused(Account tenant, RawDevice device, SqsClient sqs) throws Exception {
        assertThat(device.publish("a", "x")).isEqualTo(MQTT_QUOTA_EXCEEDED);
        assertThat(clients.call(tenant, "publish", JsonObject.of("queue", QUEUE, "body", "x"))
                        .readLine())
                .contains("429");
        String url = sqs.getQueueUrl(request -> request.queueName("q")).queueUrl();
        assertThatThrownBy(
                        () -> sqs.sendMessage(request -> request.queueUrl(url).messageBody("x")))
                .hasMessageContaining("backlog memory");

        Channel channel = clients.rabbit(tenant, "amqp").createChannel();
        channel.confirmSelect();
        channel.basicPublish("", "q", null, new byte[1]);
        assertThat(channel.waitForConfirms(WAIT_MS)).isFalse();

        Session session = clients.jms(tenant).createSession();
        MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
        assertThatThrownBy(() -> producer.send(session.createMessage())).hasMessageContaining("backlog memory");
        assertThatThrownBy(() -> session.createConsumer(session.createTopic("mqtt/topics")))
                .isInstanceOf(ResourceAllocationException.class);
    }

    private void assertLoginsRefused(Account tenant) throws IOException {
        assertThat(clients.mqtt(tenant).connackCode()).isEqualTo(MQTT_QUOTA_EXCEEDED);
        assertThatThrownBy(() -> clients.jms(tenant)).hasMessageContaining("client memory");
        assertThatThrownBy(() -> clients.rabbit(tenant, "amqp")).hasStackTraceContaining("client memory");
        assertThatThrownBy(tenant::connect).hasMessageContaining("client memory");
        JsonObject ack = JsonObject.of("action", "ack", "receipts", List.of("AAAA"));
        // The lines end, since the node does not keep the socket.
        assertThat(clients.call(tenant, "settle", ack).lines().collect(Collectors.joining()))
                .startsWith("HTTP/1.1 200");
    }

    private void assertLargeMessagesPass(Account tenant) throws Exception {
        Session session = clients.jms(tenant).createSession(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(QUEUE);
        BytesMessage large = session.createBytesMessage();
        large.writeBytes(new byte[1_000_000]);
        session.createProducer(queue).send(large);
        session.commit();
        assertThat(session.createConsumer(queue).receive(WAIT_MS).getBody(byte[].class))
                .hasSize(1_000_000);
        session.commit();
    }
}
