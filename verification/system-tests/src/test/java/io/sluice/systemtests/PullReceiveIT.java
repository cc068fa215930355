package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Messages that clients ask for: leases and receipts do not depend on a connection or on the node's process. */
@Timeout(180)
class PullReceiveIT {
    private static final String QUEUE = "orders/created";
    private static final long WAIT_MS = 60_000;

    @TempDir
    static Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog());

    private static final TestNode node = new TestNode(sluice);

    private String tenant = "";
    private String key = "";
    private SluiceClient client;
    private Receiver receiver;

    @BeforeEach
    void connect(TestInfo test) throws Exception {
        String name = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
        tenant = name.substring(0, Math.min(64, name.length()));
        key = node.onboard(tenant, new JsonObject(), QUEUE);
        client = node.connect(tenant, key);
        receiver = client.receiver(QUEUE).withLeaseMs(600_000);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private void publish(String... bodies) throws Exception {
        try (Publisher publisher = client.publisher("orders")) {
            for (String body : bodies) {
                publisher.publish("created", Message.of(body)).get(60, TimeUnit.SECONDS);
            }
        }
    }

    private static List<String> texts(List<ReceivedMessage> messages) {
        return messages.stream()
                .map(message -> new String(message.body(), StandardCharsets.UTF_8) + message.deliveryCount())
                .toList();
    }

    private static boolean applied(CompletableFuture<Boolean> settled) throws Exception {
        return settled.get(60, TimeUnit.SECONDS);
    }

    @Test
    void receiptsAndWaitsOutliveAKilledNode() throws Exception {
        publish("a", "b", "c");
        List<ReceivedMessage> taken = receiver.receive(2, WAIT_MS);
        assertThat(texts(taken)).containsExactly("a1", "b1");
        node.killAndRestart();
        assertThat(texts(receiver.receive(5, WAIT_MS))).containsExactly("c1");
        CompletableFuture<List<ReceivedMessage>> waiting = receiver.receiveAsync(5, WAIT_MS);
        assertThat(applied(taken.get(0).receipt().ack())).isTrue();
        assertThat(applied(taken.get(0).receipt().ack())).isFalse();
        node.killAndRestart();
        Receipt second = client.receipt(taken.get(1).receipt().toString());
        assertThat(applied(second.release())).isTrue();
        assertThat(texts(waiting.get(60, TimeUnit.SECONDS))).containsExactly("b2");
        assertThat(applied(second.ack())).isFalse();
        assertThat(node.queue(tenant, QUEUE).getLong("unacked")).isEqualTo(2);
    }

    @Test
    void aLeaseThatEndsCountsAsAFailure() throws Exception {
        node.define(tenant, QUEUE, new JsonObject().put("maxDeliveries", 2));
        publish("a");
        for (int delivery = 1; delivery <= 2; delivery++) {
            assertThat(texts(receiver.withLeaseMs(1).receive(1, WAIT_MS))).containsExactly("a" + delivery);
        }
        Eventually.holds(() -> node.queue(tenant, QUEUE).getLong("failing") == 1, () -> "nothing failed");
    }

    @Test
    void theCommandLineTakesAndSettles() throws Exception {
        publish("a", "b", "c");
        Cli cli = new Cli(dir, node, tenant, key);
        String receive = Cli.command("receive " + QUEUE + " --wait 60s ");
        assertThat(cli.run(receive + "--count 2 --ack").out()).isEqualTo("a\nb\n");
        JsonObject third = cli.run(receive).json();
        assertThat(third.getString("body")).isEqualTo("c");
        String settle = "settle ack " + third.getString("receipt");
        assertThat(cli.call(settle).exitCode()).isZero();
        assertThat(cli.call(settle).exitCode()).isEqualTo(1);
        node.awaitEmpty(tenant, QUEUE);
    }
}
