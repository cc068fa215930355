package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ClientOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Encryption at rest over the life of a node: on, a move, a crash, a wrong secret, a rotation, and off. */
@Timeout(300)
class EncryptionIT {
    private static final Duration READY = Duration.ofSeconds(120);

    @TempDir
    Path dir;

    private final List<String> sent = new ArrayList<>();
    private String key;

    @Test
    void messagesOutliveEveryChangeAndNoEncryptedBodyIsOnDisk() throws Exception {
        try (LocalNode node = start("a")) {
            key = TestNode.onboard(node, "acme", new JsonObject(), "orders/created");
            publish(node, "before-it-was-on");
            node.admin("PUT", "/v1/encryption", "{\"enabled\":true}");
            publish(node, "top-secret");
            try (SluiceClient client = connect(node)) {
                Receipt first = client.receiver("orders/created")
                        .receive(1, 20_000)
                        .getFirst()
                        .receipt();
                assertThat(first.nack(true, 0, "a top-secret reason").get()).isTrue();
            }
            move(node);
            node.kill();
        }
        assertThatThrownBy(() -> start("b").close())
                .hasMessageContaining("messages are encrypted at rest under the key");
        try (LocalNode node = start("ba")) {
            Eventually.holds(
                    () -> tenantsByClusterKey(node).equals(List.of(1, 0)), () -> "the key is not wrapped again");
            publish(node, "top-secret");
        }
        try (LocalNode node = start("b")) {
            node.admin("PUT", "/v1/encryption", "{\"enabled\":false}");
            publish(node, "after-it-was-off");
            try (SluiceClient client = connect(node);
                    Inbox inbox = Inbox.of(client, "orders/created")) {
                Delivery failed = inbox.next();
                assertThat(Inbox.text(failed)).isEqualTo(sent.getFirst());
                assertThat(failed.lastFailure().reason()).isEqualTo("a top-secret reason");
                failed.ack();
                assertThat(inbox.take(sent.size() - 1)).isEqualTo(sent.subList(1, sent.size()));
            }
        }
        assertThat(filesWith("before-it-was-on")).isNotEmpty();
        assertThat(filesWith("after-it-was-off")).isNotEmpty();
        assertThat(filesWith("top-secret")).isEmpty();
    }

    /** With a cluster key for each letter. */
    private LocalNode start(String letters) throws IOException {
        Path secret = ClusterSecretIT.secret(dir.resolve("secret"), 'a');
        Files.writeString(secret, letters.replaceAll(".", "$0".repeat(43) + "\n"));
        LocalNodeSpec spec = LocalNodeSpec.of(dir.resolve("data"), "256m")
                .withFlags(List.of(TestNode.smallLog(
                        "--log-shards=2", "--log-tail-cache-bytes=8MB", "--cluster-secret-key=" + secret)));
        return LocalNode.start(spec, READY, EmbeddedNodes.LAUNCHER);
    }

    private SluiceClient connect(LocalNode node) {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(node.tcp())
                .tenant("acme")
                .key(key)
                .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                .build());
    }

    private void publish(LocalNode node, String text) throws Exception {
        try (SluiceClient client = connect(node);
                Publisher publisher = client.publisher("orders")) {
            for (int repeats : new int[] {1, 30, 5_000}) {
                String body = sent.size() + text.repeat(repeats);
                publisher.publish("created", Message.of(body)).get(90, TimeUnit.SECONDS);
                sent.add(body);
            }
        }
    }

    private static void move(LocalNode node) throws IOException {
        String group = "/v1/tenants/acme/groups/orders";
        int to = 1 - get(node, group).getInteger("shard");
        node.admin("POST", group + "/move", new JsonObject().put("shard", to).encode());
        Eventually.holds(
                () -> get(node, group).getInteger("shard") == to
                        && get(node, "/v1/pending").getInteger("count") == 0,
                () -> "the group does not move");
    }

    private static JsonObject get(LocalNode node, String path) throws IOException {
        return new JsonObject(node.admin("GET", path, ""));
    }

    private static List<Integer> tenantsByClusterKey(LocalNode node) throws IOException {
        return get(node, "/v1/encryption").getJsonArray("clusterKeys").stream()
                .map(each -> ((JsonObject) each).getInteger("tenants"))
                .toList();
    }

    private List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
