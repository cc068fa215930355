package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.sluice;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Has the release of the format {@code -Dsluice.release=FORMAT} write its archives for {@link ReleaseDataIT} and
 * {@link ReleaseCopiesIT}. Each data folder holds {@link Stored} tenants in the snapshots, and in the logs behind them.
 */
@Timeout(900)
@EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "writes archives only when asked")
class ReleaseArchivesIT {
    private static final int FILLER_BYTES = 60_000;
    private static final int LABEL_CHARS = 30_000;
    private static final int LEASE_MS = 240_000;
    private static final long MAX_BYTES_PER_NODE = 500_000;

    @TempDir
    Path dir;

    private final int format = Integer.getInteger("sluice.release");

    @ParameterizedTest
    @CsvSource({"node-killed, 1, 0, on, on", "node-stopped, 1, 1, off, off", "cluster, 3, 1, on, off"})
    void writesADataFolder(String name, int nodeCount, int stoppedCount, String earlyEncryption, String lateEncryption)
            throws Exception {
        Path archive = archive(name);
        Path data = dir.resolve("data");
        // Relocation would take further snapshots.
        String[] flags = flags("--log-relocate-below-percent", "0");
        try (LocalCluster nodes = OldRelease.ofFormat(format).start(nodeCount, data, flags)) {
            LocalNode first = nodes.node(0);
            sluice(first, "encryption " + earlyEncryption);
            List<Stored> all = Stored.writeTenants(nodes.nodes(), format, "early", LEASE_MS);
            // The killed node has the platform's state in its log, the others in a snapshot.
            if (stoppedCount > 0) {
                all.add(StoredPlatform.write(first, format));
            }
            assertThat(snapshots(data)).isEmpty();
            // Encrypted filler would not compress.
            sluice(first, "encryption off");
            fillUntilEachLogHasASnapshot(nodes, data);
            List<Path> snapshots = snapshots(data);
            sluice(first, "encryption " + lateEncryption);
            all.addAll(Stored.writeTenants(nodes.nodes(), format, "late", LEASE_MS));
            if (stoppedCount == 0) {
                all.add(StoredPlatform.write(first, format));
            }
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
            Stored.writeNotes(all, data);
        }
        pack(data, archive, nodeCount);
    }

    @Test
    void writesCopies() throws Exception {
        Path archive = archive("copies");
        Path copies = Files.createDirectory(dir.resolve("copies"));
        OldRelease release = OldRelease.ofFormat(format);
        try (LocalCluster nodes = release.start(1, dir.resolve("data"), flags())) {
            LocalNode node = nodes.node(0);
            sluice(node, "encryption on");
            List<Stored> all = Stored.writeTenants(nodes.nodes(), format, "acme", LEASE_MS);
            // The second backup builds on the first, and holds the record of it.
            run(release, node, "backup backups");
            for (Stored tenant : all.stream().filter(Stored::isExported).toList()) {
                run(release, node, "tenant export " + tenant.name() + " --file " + tenant.name() + ".sluice");
            }
            all.add(StoredPlatform.write(node, format));
            run(release, node, "backup backups");
            run(release, node, "export --definitions > definitions.yaml");
            run(release, node, "export --definitions --json > definitions.json");
            Files.copy(node.data().resolve("cluster.secret"), copies.resolve("cluster.secret"));
            all.forEach(stored -> stored.notes().put("copy", true));
            Stored.writeNotes(all, copies);
        }
        pack(copies, archive, 1);
    }

    private String[] flags(String... more) {
        return OldRelease.writerFlags(format, ReleaseDataIT.flags(format, more));
    }

    /** Runs the release's own command line in the folder of the copies. */
    private void run(OldRelease release, LocalNode node, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "", "")
                .run("cd '" + dir.resolve("copies") + "' && " + OldRelease.java(release.clientClassPath())
                        + "io.sluice.cli.Main " + words);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
    }

    private Path archive(String name) {
        Path archive = ReleaseDataIT.ARCHIVES.resolve("format-" + format + "-" + name + ".zip");
        assertThat(archive).as("a release's archive is never written again").doesNotExist();
        return archive;
    }

    private static void pack(Path folder, Path archive, int nodeCount) throws Exception {
        // Commands leave their scripts and output beside the nodes of a cluster.
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(folder, "*.{sh,errors}")) {
            for (Path file : leftovers) {
                Files.delete(file);
            }
        }
        Archive.pack(folder, archive);
        assertThat(Files.size(archive)).isLessThan(nodeCount * MAX_BYTES_PER_NODE);
        String sum =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive)));
        Files.writeString(ReleaseDataIT.SUMS, sum + "  " + archive.getFileName() + "\n", StandardOpenOption.APPEND);
    }

    private static void fillUntilEachLogHasASnapshot(LocalCluster nodes, Path data) throws Exception {
        LocalNode node = nodes.node(0);
        String key = TestNode.onboard(node, "filler", new JsonObject(), "a/q", "b/q");
        StoredTenant.moveToOtherShard(node, "filler", "b");
        try (SluiceClient client = new TestCluster(nodes).connect(0, "filler", key)) {
            for (String group : List.of("a", "b")) {
                try (Publisher publisher = client.publisher(group)) {
                    String log = "shard-"
                            + Answers.get(node, "/v1/tenants/filler/groups/" + group)
                                    .getInteger("shard");
                    // After compressed entries, a snapshot comes up to half the usual distance later.
                    for (int bytes = 0;
                            bytes <= ReleaseDataIT.SNAPSHOT_LOG_BYTES * 3 / 2
                                    && snapshotCount(data, log) < nodes.size();
                            bytes += FILLER_BYTES) {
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
        // The control log and the two general shards.
        Eventually.holds(() -> snapshots(data).size() == 3 * nodes.size(), () -> "a log takes no snapshot");
    }

    private static long snapshotCount(Path data, String log) {
        // A walk fails if a node renames a file meanwhile.
        return Eventually.succeeds(() -> snapshots(data)).stream()
                .filter(snapshot -> snapshot.getParent().getParent().endsWith(log))
                .count();
    }

    private static List<Path> snapshots(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot_"))
                    .sorted()
                    .toList();
        }
    }
}
