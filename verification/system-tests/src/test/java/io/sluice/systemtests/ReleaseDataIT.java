package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This build starts on data folders that earlier releases left behind, and finds what was there.
 * {@link ReleaseArchivesIT} writes the archives. If a test here fails, change the product, never an archive.
 */
@Timeout(300)
class ReleaseDataIT {
    static final Path ARCHIVES = Path.of("src/test/resources/releases");
    static final Path SUMS = ARCHIVES.resolve("SHA256SUMS");
    static final int SNAPSHOT_LOG_BYTES = 1 << 20;

    private static final String QUICK_ARCHIVE = "format-1-node-killed.zip";
    private static final int ATTEMPT_COUNT = 3;

    /** The delayed message in {@code 0.1.zip} is not due before this time. */
    private static final Instant FIRST_ARCHIVE_DUE = Instant.parse("2036-12-21T00:00:00Z");

    @TempDir
    Path dir;

    /** For a node of that format's release. Small segments keep an archive small, and a snapshot comes soon. */
    static String[] flags(int format, String... more) {
        String flags = "--gateway-max-frame-bytes 128KB --log-max-entry-bytes 256KB --log-segment-bytes 1MB"
                + " --log-snapshot-log-bytes " + SNAPSHOT_LOG_BYTES;
        return OldRelease.flags(
                format,
                Stream.concat(Stream.of(flags.split(" ")), Stream.of(more)).toArray(String[]::new));
    }

    static Stream<String> archives(String pattern) throws IOException {
        return Files.readAllLines(SUMS).stream()
                .map(line -> line.split("  ")[1])
                .filter(name -> name.matches(pattern));
    }

    static Stream<String> dataFolders() throws IOException {
        return archives("format-.*-(node-.*|cluster).zip").filter(name -> !name.equals(QUICK_ARCHIVE));
    }

    @Test
    void everyArchiveIsAsItsReleaseWroteIt() throws IOException {
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".zip"))
                    .containsExactlyInAnyOrderElementsOf(archives(".*").toList());
        }
        for (String line : Files.readAllLines(SUMS)) {
            String[] words = line.split("  ");
            assertThat(ARCHIVES.resolve(words[1])).hasDigest("SHA-256", words[0]);
        }
    }

    @Test
    void findsEverythingOfAKilledNode() throws Exception {
        findsEverything(QUICK_ARCHIVE);
    }

    /**
     * After an election, a repeated ack answers false, and a lost answer changes the order of deliveries. So a check
     * that fails beside an election starts again from the archive. Any other failure counts at once.
     */
    @ParameterizedTest
    @MethodSource("dataFolders")
    void findsEverything(String archive) throws Exception {
        for (int attempt = 1; ; attempt++) {
            Path data = unpack(archive, dir.resolve("attempt-" + attempt));
            List<Stored> all = Stored.readNotes(data);
            assertThat(all).filteredOn(StoredTenant.class::isInstance).hasSize(2);
            try (TestCluster cluster = open(archive, data)) {
                for (Stored stored : all) {
                    stored.checkWithoutTaking(cluster.node(0));
                }
                killAndRestart(cluster);
                Elections before = Elections.of(cluster.local());
                try {
                    Stored.checkAll(all, cluster.node(0));
                    return;
                } catch (Exception | AssertionError failure) {
                    awaitLeaders(cluster);
                    if (attempt == ATTEMPT_COUNT
                            || Elections.of(cluster.local()).equals(before)) {
                        throw failure;
                    }
                    Load.tell(archive + " is checked again after an election and " + failure);
                }
            }
        }
    }

    private static TestCluster open(String archive, Path data) throws IOException {
        int nodeCount = archive.contains("cluster") ? TestCluster.SIZE : 1;
        return new TestCluster(TestCluster.start(nodeCount, data, flags(FormatVersion.NEWEST)));
    }

    private static void killAndRestart(TestCluster cluster) throws Exception {
        UpgradeIT.awaitNewestVersion(cluster.node(0));
        cluster.local().nodes().forEach(LocalNode::kill);
        cluster.startAll();
        awaitLeaders(cluster);
    }

    private static void awaitLeaders(TestCluster cluster) {
        if (cluster.local().size() > 1) {
            IntStream.range(0, TestCluster.SIZE).forEach(cluster::awaitReplicas);
        }
    }

    /** {@link UpgradeIT} raises the version by one at most; this raises it by several. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void keepsTheFormatOfAFolderUntilAHeldVersionIsRaised(int format) throws Exception {
        Path data = unpack("format-" + format + "-node-stopped.zip", dir);
        try (TestNode node = TestNode.start(
                data, flags(FormatVersion.NEWEST, "--cluster-hold-format-version", String.valueOf(format)))) {
            List<Stored> held = Stored.writeTenants(List.of(node.local()), format, "held", 1_000);
            assertThat(UpgradeIT.inForce(node.local())).isEqualTo(format);
            assertThat(data.resolve("node.properties")).content().contains("format=" + format);

            node.local().admin("POST", "/v1/version/raise", "");

            UpgradeIT.awaitNewestVersion(node.local());
            assertThat(data.resolve("node.properties")).content().contains("format=" + FormatVersion.NEWEST);
            Stored.checkAll(held, node.local());
        }
    }

    @Test
    void findsTheOrdersOfTheFirstArchive() throws Exception {
        Path data = unpack("0.1.zip", dir);
        String key = Files.readString(data.resolve("key.txt"));
        try (TestNode node = TestNode.start(data, flags(FormatVersion.NEWEST))) {
            assertThat(new JsonObject(node.local().admin("GET", "/v1/tenants/acme", ""))
                            .getJsonObject("limits")
                            .encode())
                    .contains("\"queues\":7");
            List<String> orders = new ArrayList<>();
            IntStream.range(5, 20).forEach(number -> orders.add("order " + number));
            node.awaitHeld("acme", "orders/created", orders.size());
            if (Instant.now().isBefore(FIRST_ARCHIVE_DUE)) {
                assertThat(node.queue("acme", "orders/later").getLong("delayed"))
                        .isEqualTo(1);
            }
            try (SluiceClient client = node.connect("acme", key);
                    Publisher publisher = client.publisher("orders");
                    Inbox inbox = Inbox.of(client, "orders/created")) {
                StoredTenant.publish(publisher, "created", Message.of("of today"));
                orders.add("of today");
                assertThat(inbox.take(orders.size())).containsExactlyInAnyOrderElementsOf(orders);
                node.awaitEmpty("acme", "orders/created");
            }
            node.restart();
            node.awaitEmpty("acme", "orders/created");
            node.awaitHeld("acme", "orders/later", 1);
        }
    }

    static Path unpack(String archive, Path dir) throws IOException {
        Path data = dir.resolve("data");
        Archive.unpack(ARCHIVES.resolve(archive), data);
        Path secret = data.resolve("cluster.secret");
        if (Files.exists(secret)) {
            Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        }
        return data;
    }
}
