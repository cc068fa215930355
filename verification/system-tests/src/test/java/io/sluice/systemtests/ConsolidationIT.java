package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An encrypted history whose index is in the log goes every way that messages can go. */
@Timeout(300)
class ConsolidationIT {
    private static final String STREAM = "orders/history";
    private static final String WORK = "orders/waiting";
    private static final String DEAD = "orders/dead";
    private static final int COUNT = 600;

    @TempDir
    Path dir;

    @Test
    void aPagedHistorySurvivesARestartAMoveAnExportAndARestore() throws Exception {
        List<String> published;
        String key;
        try (TestNode node = TestNode.start(
                dir.resolve("first"),
                "--log-shards=2",
                "--log-consolidate-after-ms=0",
                "--log-consolidate-runs=8",
                "--cluster-name=paged")) {
            String enabled = JsonObject.of("enabled", true).encode();
            node.local().admin("PUT", "/v1/encryption", enabled);
            key = node.onboard("acme", new JsonObject(), WORK);
            defineQueues(node);
            fill(node, key);
            Eventually.holds(
                    () -> metric(node, "sluice_shard_consolidated_messages_total") > 2 * COUNT
                            && metric(node, "sluice_shard_consolidation_due_bytes") == 0,
                    () -> "not consolidated");
            published = replay(node, "acme", key, STREAM);
            assertThat(metric(node, "sluice_shard_index_page_reads_total")).isPositive();

            node.killAndRestart();
            int shard =
                    new JsonObject(node.local().admin("GET", "/v1/tenants/acme/groups/orders", "")).getInteger("shard");
            TestNode.move(node.local(), "acme", "orders", 1 - shard);
            assertThat(replay(node, "acme", key, STREAM)).isEqualTo(published);

            run(node, "tenant export acme --file '" + dir.resolve("acme.sluice") + "'");
            run(node, "tenant import --as twin --file '" + dir.resolve("acme.sluice") + "'");
            assertThat(replay(node, "twin", key, STREAM)).isEqualTo(published);
            replay(node, "twin", key, WORK);
            replay(node, "twin", key, DEAD);
            run(node, "backup '" + dir.resolve("backups") + "'");
        }

        NodeProcess.Ended restored = NodeProcess.run(
                "restore",
                dir.resolve("backups").toString(),
                dir.resolve("second").toString(),
                "--secret",
                dir.resolve("first/cluster.secret").toString());
        assertThat(restored.exitCode()).as(restored.err()).isZero();
        try (TestNode node = TestNode.start(dir.resolve("second"), "--cluster-name=paged")) {
            assertThat(replay(node, "acme", key, STREAM)).isEqualTo(published);
            replay(node, "acme", key, WORK);
            replay(node, "acme", key, DEAD);
        }
    }

    private static void defineQueues(TestNode node) throws Exception {
        node.define("acme", STREAM, JsonObject.of("form", "stream"));
        node.define("acme", DEAD, JsonObject.of("priority", true));
        node.define(
                "acme",
                "orders/full",
                JsonObject.of("maxMessages", 1, "overflow", "dead-letter", "deadLetterQueue", "dead"));
    }

    private static void fill(TestNode node, String key) {
        try (SluiceClient client = node.connect("acme", key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 0; i < COUNT; i++) {
                var unused = publisher.publish("history", Message.of("message " + i));
                unused = publisher.publish("full", Message.of("message " + i));
                publisher.publish("waiting", Message.of("message " + i)).join();
            }
            publisher.publish("full", Message.of("displaces the last message")).join();
        }
    }

    /** Checks the bodies and their order. Returns the offset and the timestamp of each message. */
    private static List<String> replay(TestNode node, String tenant, String key, String queue) throws Exception {
        ConsumerOptions options = ConsumerOptions.DEFAULT.withAutoAck(true);
        BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
        List<String> seen = new ArrayList<>();
        try (SluiceClient client = node.connect(tenant, key)) {
            client.consumer(
                    queue, queue.equals(STREAM) ? options.withStart(StartPosition.EARLIEST) : options, got::add);
            for (int i = 0; i < COUNT; i++) {
                Delivery each = got.poll(60, TimeUnit.SECONDS);
                assertThat(each).as("message %d of %s", i, queue).isNotNull();
                assertThat(new String(each.body(), StandardCharsets.UTF_8)).isEqualTo("message " + i);
                seen.add(each.offset() + " at " + each.timestampMs());
            }
        }
        return seen;
    }

    private static double metric(TestNode node, String name) throws IOException {
        return node.local()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private void run(TestNode node, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "acme", "").call(words);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
    }
}
