package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * This build starts on data folders that earlier releases left behind, and finds what was there.
 * {@link ReleaseArchivesIT} writes the archives. If a test here fails, change the product, never an archive.
 */
@Timeout(300)
class ReleaseDataIT {
    static final Path ARCHIVES = Path.of("src/test/resources/releases");
    static final String NOTES = "tenants.json";
    static final int SNAPSHOT_LOG_BYTES = 1 << 20;

    private static final Map<String, String> SHA_256 = Map.of(
            "0.1.zip",
            "3c09e67e579835661ea5396b11a8c5b145bb3f68417584473faa79592e75a2ba",
            "format-1-node-killed.zip",
            "8f5e5cb59bb3de3fb4a5a39eeb6d8b5993339905b5f544d301f03a234d4ca7df",
            "format-1-node-stopped.zip",
            "7cd1fb18fd310ca086a91f9b6c80fef7cb01964f664df29f90e1be2e2fb36d19",
            "format-1-cluster.zip",
            "4578710cbc027c7d7c0819266ceaebf4665f02f329b108c6eefe580382f028e5",
            "format-2-cluster.zip",
            "dc0842e41c7a55cb4ba5cc4987f5d655cb6229121a11ee65befd910d1e995466",
            "format-2-node-killed.zip",
            "dd036b49ad124cc0608d364766b7dba17e2b4b7424cfb3b4b70e6e3248784029",
            "format-2-node-stopped.zip",
            "8d72415fd9d7a3a86fb1932ea29d784d4e06fd8a0037b85d199c27dddc8b5206");

    /** The delayed message in {@code 0.1.zip} is not due before this time. */
    private static final Instant FIRST_ARCHIVE_DUE = Instant.parse("2036-12-21T00:00:00Z");

    @TempDir
    Path dir;

    /** Small segments keep an archive small, and a snapshot comes soon. */
    static String[] smallLog(String... more) {
        String flags = "--gateway-max-frame-bytes 128KB --log-max-entry-bytes 256KB --log-segment-bytes 1MB"
                + " --log-snapshot-log-bytes " + SNAPSHOT_LOG_BYTES;
        return Stream.concat(Stream.of(flags.split(" ")), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void everyArchiveIsAsItsReleaseWroteIt() throws IOException {
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.equals("0.1.zip") || name.matches("format-[1-9].*\\.zip"))
                    .containsExactlyInAnyOrderElementsOf(SHA_256.keySet());
        }
        SHA_256.forEach((name, sum) -> assertThat(ARCHIVES.resolve(name)).hasDigest("SHA-256", sum));
    }

    @Test
    void findsEverythingOfAKilledNode() throws Exception {
        findsEverything("format-1-node-killed.zip", 1);
    }

    @Tag("alone")
    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "format-1-node-stopped.zip, 1",
        "format-1-cluster.zip, 3",
        "format-2-node-killed.zip, 1",
        "format-2-node-stopped.zip, 1",
        "format-2-cluster.zip, 3"
    })
    void findsEverything(String archive, int nodeCount) throws Exception {
        Path data = unpack(archive);
        Files.setPosixFilePermissions(data.resolve("cluster.secret"), PosixFilePermissions.fromString("rw-------"));
        List<StoredTenant> tenants = new JsonArray(Files.readString(data.resolve(NOTES)))
                .stream().map(notes -> new StoredTenant((JsonObject) notes)).toList();
        assertThat(tenants).hasSize(2);
        try (LocalCluster nodes = TestCluster.start(nodeCount, data, smallLog(TestCluster.LEADERS_STAY))) {
            for (StoredTenant tenant : tenants) {
                tenant.checkWithoutTaking(nodes.node(0));
            }
            IntStream.range(0, nodeCount).forEach(nodes::kill);
            TestCluster cluster = new TestCluster(nodes);
            cluster.startAll();
            if (nodeCount > 1) {
                IntStream.range(0, nodeCount).forEach(cluster::awaitReplicas);
                // An ack that is repeated for a new leader answers false. These two groups cover both shards.
                String name = tenants.get(0).notes().getString("name");
                cluster.leaderOf(0, name, "orders");
                cluster.leaderOf(0, name, "moved");
            }
            for (StoredTenant tenant : tenants) {
                tenant.checkWithoutTaking(nodes.node(0));
                tenant.checkByTaking(nodes.node(0));
            }
            IntStream.range(0, nodeCount).forEach(nodes::kill);
        }
    }

    @Test
    @Tag("long")
    void findsTheOrdersOfTheFirstArchive() throws Exception {
        Path data = unpack("0.1.zip");
        String key = Files.readString(data.resolve("key.txt"));
        try (TestNode node = TestNode.start(data, smallLog())) {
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

    private Path unpack(String archive) throws IOException {
        Path data = dir.resolve("data");
        Archive.unpack(ARCHIVES.resolve(archive), data);
        return data;
    }
}
