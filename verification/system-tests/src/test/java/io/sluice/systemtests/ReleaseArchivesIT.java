package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Has the release of the format {@code -Dsluice.release=FORMAT} write its archives for {@link ReleaseDataIT}. Each
 * holds one {@link StoredTenant} in the snapshots and one in the logs behind them.
 */
@Tag("long")
@Timeout(900)
@EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "writes archives only when asked")
class ReleaseArchivesIT {
    private static final int FILLER_BYTES = 60_000;
    private static final int LABEL_CHARS = 30_000;
    private static final int LEASE_MS = 90_000;
    private static final long MAX_BYTES_PER_NODE = 200_000;

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"node-killed, 1, 0", "node-stopped, 1, 1", "cluster, 3, 1"})
    void writesAnArchive(String name, int nodeCount, int stoppedCount) throws Exception {
        int format = Integer.getInteger("sluice.release");
        Path archive = ReleaseDataIT.ARCHIVES.resolve("format-" + format + "-" + name + ".zip");
        assertThat(archive).as("a release's archive is never written again").doesNotExist();
        Path data = dir.resolve("data");
        // Relocation would take further snapshots.
        String[] flags = ReleaseDataIT.smallLog("--log-relocate-below-percent", "0");
        try (LocalCluster nodes = OldRelease.ofFormat(format).start(nodeCount, data, flags)) {
            StoredTenant early = StoredTenant.write(nodes.node(0), "early", LEASE_MS);
            assertThat(snapshots(data)).isEmpty();
            fillUntilEachLogHasASnapshot(nodes, data);
            List<Path> snapshots = snapshots(data);
            StoredTenant late = StoredTenant.write(nodes.node(0), "late", LEASE_MS);
            assertThat(new TestCluster(nodes).queue(0, "early", "orders/leased").getLong("unacked"))
                    .as("the leases are still open")
                    .isEqualTo(1);
            for (int node = 0; node < nodeCount; node++) {
                if (node < stoppedCount) {
                    assertThat(nodes.stop(node)).isZero();
                } else {
                    nodes.kill(node);
                }
                Files.delete(nodes.node(node).logFile());
                // Random bytes that hold disk space back. A node makes them again.
                Files.deleteIfExists(nodes.node(node).data().resolve("held-space"));
            }
            assertThat(snapshots(data)).isEqualTo(snapshots);
            Files.writeString(
                    data.resolve(ReleaseDataIT.NOTES),
                    JsonArray.of(early.notes(), late.notes()).encodePrettily());
        }
        Archive.pack(data, archive);
        assertThat(Files.size(archive)).isLessThan(nodeCount * MAX_BYTES_PER_NODE);
    }

    private static void fillUntilEachLogHasASnapshot(LocalCluster nodes, Path data) throws Exception {
        LocalNode node = nodes.node(0);
        String key = TestNode.onboard(node, "filler", new JsonObject(), "a/q", "b/q");
        StoredTenant.moveToOtherShard(node, "filler", "b");
        try (SluiceClient client = new TestCluster(nodes).connect(0, "filler", key)) {
            for (String group : List.of("a", "b")) {
                try (Publisher publisher = client.publisher(group)) {
                    for (int bytes = 0; bytes <= ReleaseDataIT.SNAPSHOT_LOG_BYTES; bytes += FILLER_BYTES) {
                        StoredTenant.publish(
                                publisher,
                                "q",
                                Message.of(new byte[FILLER_BYTES]).withTtlMs(1));
                    }
                }
            }
        }
        for (int chars = 0; chars <= ReleaseDataIT.SNAPSHOT_LOG_BYTES; chars += LABEL_CHARS) {
            JsonObject labels = JsonObject.of(
                    "filler", String.valueOf(chars / LABEL_CHARS % 2).repeat(LABEL_CHARS));
            node.admin(
                    "PUT",
                    TestNode.path("filler", "a/q"),
                    JsonObject.of("labels", labels).encode());
        }
        // The control log and two shards.
        Eventually.holds(() -> snapshots(data).size() == 3 * nodes.size(), () -> "a log takes no snapshot");
    }

    private static List<Path> snapshots(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot_"))
                    .sorted()
                    .toList();
        }
    }
}
