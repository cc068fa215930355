package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with a log of compressed entries. */
@Timeout(300)
class CompressedReplicasIT {
    private static final String QUEUE = "orders/created";
    private static final String ZSTD_MAGIC =
            new String(new byte[] {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD}, StandardCharsets.ISO_8859_1);
    private static final List<String> BODIES = IntStream.range(0, 6_000)
            .mapToObj(number -> number + "x".repeat(5_000))
            .toList();

    @TempDir
    Path dir;

    /** The entries have about 100 kB in all, so only their plain size can cause the snapshots. */
    @Test
    void aNodeInstallsASnapshotLeadsAndRepairsADamagedBlock() throws Exception {
        String[] flags =
                TestNode.smallLog("--log-shards=1", "--log-catch-up-log-bytes=6MB", "--log-tail-cache-bytes=1MB");
        try (TestCluster cluster = new TestCluster(TestCluster.start(3, dir, flags))) {
            String key = cluster.onboard(0, "acme", QUEUE);
            cluster.admin(
                    0,
                    "PATCH",
                    "/v1/tenants/acme",
                    JsonObject.of("compression", "zstd").encode());
            int leader = cluster.leaderOf(0, "acme", "orders");
            int away = TestCluster.after(leader, 1);
            int third = TestCluster.after(leader, 2);
            cluster.local().kill(away);
            publish(cluster, leader, key, BODIES.subList(0, 5_900));
            cluster.local().start(away);
            cluster.awaitReplicas(away);

            // The third node misses the last messages, so only the node that was down can lead.
            cluster.local().kill(third);
            publish(cluster, leader, key, BODIES.subList(5_900, 6_000));
            cluster.local().kill(leader);
            cluster.local().start(third);
            cluster.awaitLeadership(away, third, "shard-0");
            damageAnInstalledBlock(cluster.node(away).data().resolve("shard-0/segments"));

            try (SluiceClient client = cluster.connect(away, "acme", key);
                    Inbox inbox = Inbox.of(client, QUEUE)) {
                assertThat(inbox.take(BODIES.size())).isEqualTo(BODIES);
            }
            assertThat(Files.readString(cluster.node(away).logFile())).contains("repaired with the help");
        }
    }

    private static void publish(TestCluster cluster, int through, String key, List<String> bodies) throws Exception {
        try (SluiceClient client = cluster.connect(through, "acme", key);
                Publisher publisher = client.publisher("orders")) {
            AtomicInteger confirmedCount = new AtomicInteger();
            bodies.forEach(body -> publisher.publish(
                    "created",
                    Message.of(body),
                    (sequence, rejection) -> confirmedCount.addAndGet(rejection == null ? 1 : 0)));
            assertThat(publisher.awaitOutcomes(90_000)).isTrue();
            assertThat(confirmedCount).hasValue(bodies.size());
        }
    }

    private static void damageAnInstalledBlock(Path segments) throws IOException {
        try (Stream<Path> files = Files.list(segments)) {
            for (Path segment : files.filter(file -> file.toString().endsWith(".inst"))
                    .sorted()
                    .toList()) {
                int at = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(ZSTD_MAGIC);
                if (at >= 0) {
                    try (RandomAccessFile bytes = new RandomAccessFile(segment.toFile(), "rw")) {
                        bytes.seek(at);
                        bytes.write(0);
                    }
                    return;
                }
            }
        }
        throw new AssertionError("no installed segment in " + segments + " has a compressed block");
    }
}
