package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNodeSpec;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compressed messages go every way that messages can go, with and without encryption. */
@Timeout(300)
class CompressionIT {
    private static final String STREAM = "orders/history";
    private static final String DEFERRED_BODY = "a message that waits ".repeat(200);
    private static final String LOGGED_BYTES = "sluice_shard_entry_bytes_total";

    @TempDir
    Path dir;

    private final List<String> sent = new ArrayList<>();
    private String key = "";

    @Test
    void aHistorySurvivesRestartsKeyRotationAMoveAnExportAndARestore() throws Exception {
        try (TestNode node = start("first", "a")) {
            key = node.onboard("acme", new JsonObject(), "orders/other");
            node.define("acme", STREAM, JsonObject.of("form", "stream"));
            run(node, "tenant put acme --compression zstd");
            assertThat(run(node, "export --definitions acme")).contains("compression: zstd");
            // Single messages come first, since those between large batches are not consolidated.
            assertConsolidatesSingleMessages(node);
            run(node, "encryption on");
            assertConsolidatesSingleMessages(node);
            defer(node);
            for (String state : List.of("off", "on")) {
                run(node, "encryption " + state);
                assertThat(bytesPerBatchedMessage(node)).isLessThan(50);
            }
            assertThat(metric(node, "sluice_compression_ratio")).isGreaterThan(2);
            replay(node, "acme");
            node.local().kill();
        }
        try (TestNode node = start("first", "ba")) {
            replay(node, "acme");
            int shard = TestNode.admin(node.local(), "GET", "/v1/tenants/acme/groups/orders", "")
                    .getInteger("shard");
            TestNode.move(node.local(), "acme", "orders", 1 - shard);
            run(node, "tenant export acme --file '" + dir.resolve("acme.sluice") + "'");
            double bytesBeforeImport = metric(node, LOGGED_BYTES);
            run(node, "tenant import --as twin --file '" + dir.resolve("acme.sluice") + "'");
            assertThat(metric(node, LOGGED_BYTES) - bytesBeforeImport).isLessThan(50.0 * sent.size());
            replay(node, "twin");
            assertDeferred(node, "twin");
            assertThat(run(node, "export --definitions twin")).contains("compression: zstd");

            run(node, "tenant put acme --compression none");
            assertThat(bytesPerBatchedMessage(node)).isGreaterThan(300);
            run(node, "backup '" + dir.resolve("backups") + "'");
        }
        offline("log", "verify", path("first"));
        offline("restore", path("backups"), path("second"), "--secret", path("first/cluster.secret"));
        offline("recover", path("second"), path("third"), "--secret", path("first/cluster.secret"), "--accept-loss");
        try (TestNode node = start("third", "ba")) {
            replay(node, "acme");
            assertDeferred(node, "acme");
        }
    }

    private void defer(TestNode node) {
        try (SluiceClient client = node.connect("acme", key);
                Publisher publisher = client.publisher("orders")) {
            CompletableFuture.allOf(
                            publisher.defer("other", Message.of(DEFERRED_BODY), Deferral.afterDelay("s", 3_600_000)),
                            publisher.defer("other", Message.of(DEFERRED_BODY), Deferral.prepared("p", "shop", 1)))
                    .join();
        }
    }

    private void assertDeferred(TestNode node, String tenant) throws Exception {
        try (SluiceClient client = node.connect(tenant, key);
                Inbox inbox = Inbox.of(client, "orders/other")) {
            assertThat(new Cli(dir, node, tenant, key)
                            .call("scheduled list " + tenant + " orders/other --json")
                            .out())
                    .contains(DEFERRED_BODY);
            assertThat(client.cancel("orders/other", "s").join()).isEqualTo(DeferralOutcome.CANCELLED);
            assertThat(client.commit("orders/other", "p").join()).isEqualTo(DeferralOutcome.COMMITTED);
            assertThat(inbox.take(1)).containsExactly(DEFERRED_BODY);
        }
    }

    @Test
    void aNodeWithoutTheLibraryDoesNotStartAfterCompressionWasUsed() throws Exception {
        try (TestNode node = TestNode.start(dir.resolve("data"), TestNode.smallLog())) {
            run(node, "plan put small --compression zstd");
            assertThat(run(node, "plan list")).containsPattern("compression .* zstd");
            run(node, "plan put small --compression unset");
        }
        List<String> command = NodeProcess.jvm("256m");
        command.addAll(
                List.of("-DZstdNativePath=" + path("missing"), "io.sluice.app.Main", "up", "--data", path("data")));
        command.addAll(LocalNodeSpec.freePorts());
        command.addAll(List.of(TestNode.smallLog("--log-tail-cache-bytes=1MB")));
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isNotZero();
            assertThat(Files.readString(output)).contains("this cluster has used compression", "java.io.tmpdir");
        } finally {
            process.destroyForcibly();
        }
    }

    /** The compressed backlog has more plain bytes than all segments together, and nothing is written afterwards. */
    @Test
    void deadSegmentsAreReleasedBesideACompressedBacklog() throws Exception {
        Path segments = dir.resolve("data/shard-0/segments");
        try (TestNode node = TestNode.start(
                dir.resolve("data"),
                "--log-shards=1",
                "--log-segment-bytes=2MB",
                "--log-max-entry-bytes=512KB",
                "--gateway-max-frame-bytes=256KB")) {
            key = node.onboard("acme", new JsonObject(), "orders/history");
            String otherKey = node.onboard("other", new JsonObject(), "orders/history");
            run(node, "tenant put acme --compression zstd");
            publishZeros(node, "acme", key, 400);
            publishZeros(node, "other", otherKey, 200);
            assertThat(segmentCount(segments)).isGreaterThan(9);

            node.local().admin("POST", TestNode.path("other", STREAM) + "/purge", "");
            Eventually.holds(() -> segmentCount(segments) <= 4, () -> "the dead segments stay");
            Eventually.holds(
                    () -> Files.getLastModifiedTime(segments)
                            .toInstant()
                            .isBefore(Instant.now().minusMillis(2_500)),
                    () -> "segments are still made or released");
            node.awaitHeld("acme", STREAM, 400);
        }
    }

    private static void publishZeros(TestNode node, String tenant, String key, int count) {
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 0; i < count; i++) {
                publisher.publish("history", Message.of(new byte[100_000])).join();
            }
        }
    }

    private static long segmentCount(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".seg")).count();
        }
    }

    /** With a cluster key for each letter. */
    private TestNode start(String data, String letters) throws IOException {
        Path secret = ClusterSecretIT.secret(
                Files.createDirectories(dir.resolve(data)).resolve("cluster.secret"), 'a');
        Files.writeString(secret, letters.replaceAll(".", "$0".repeat(43) + "\n"));
        return TestNode.start(
                dir.resolve(data),
                TestNode.smallLog("--log-shards=2", "--log-consolidate-after-ms=0", "--log-consolidate-runs=8"));
    }

    private double bytesPerBatchedMessage(TestNode node) throws Exception {
        double before = metric(node, LOGGED_BYTES);
        publish(node, 10_000, false);
        return (metric(node, LOGGED_BYTES) - before) / 10_000;
    }

    /** A single message is too small for compression, so only its consolidated copy can save these bytes. */
    private void assertConsolidatesSingleMessages(TestNode node) throws Exception {
        double savedBefore = savedBytes(node);
        publish(node, 200, true);
        Eventually.holds(() -> savedBytes(node) > savedBefore + 100 * 200, () -> "no copies were compressed");
    }

    private static double savedBytes(TestNode node) throws IOException {
        return metric(node, "sluice_compression_plain_bytes_total")
                - metric(node, "sluice_compression_stored_bytes_total");
    }

    private void publish(TestNode node, int count, boolean singly) throws Exception {
        try (SluiceClient client = node.connect("acme", key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 0; i < count; i++) {
                String body = "order " + sent.size() + " with the usual fields".repeat(15);
                sent.add(body);
                var confirm = publisher.publish("history", Message.of(body));
                if (singly || i == count - 1) {
                    confirm.get(90, TimeUnit.SECONDS);
                }
            }
        }
    }

    private void replay(TestNode node, String tenant) throws Exception {
        BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
        try (SluiceClient client = node.connect(tenant, key)) {
            client.consumer(
                    STREAM, ConsumerOptions.DEFAULT.withAutoAck(true).withStart(StartPosition.EARLIEST), got::add);
            for (String body : sent) {
                Delivery each = got.poll(60, TimeUnit.SECONDS);
                assertThat(each).as(body).isNotNull();
                assertThat(new String(each.body(), StandardCharsets.UTF_8)).isEqualTo(body);
            }
        }
    }

    private static double metric(TestNode node, String name) throws IOException {
        return node.local()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private String path(String name) {
        return dir.resolve(name).toString();
    }

    private static void offline(String... arguments) throws Exception {
        NodeProcess.Ended ended = NodeProcess.run(arguments);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
    }

    private String run(TestNode node, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "acme", "").call(words);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.out();
    }
}
