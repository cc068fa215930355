package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backup, restore and recovery by the commands that an operator types. */
@Timeout(420)
class BackupIT {
    /** Without relocation, so that even a small backlog stays in its segment between two backups. */
    private static final String[] FLAGS = {
        "--log-shards",
        "2",
        "--groups-gateway-lost-ms",
        "5s",
        "--log-relocate-below-percent",
        "0",
        TestCluster.LEADERS_STAY
    };

    private static final int ORDER_COUNT = 40;

    @TempDir
    Path dir;

    private Billing billing;

    private String path(String name) {
        return dir.resolve(name).toString();
    }

    private LocalCluster start(int count, String name) throws IOException {
        return TestCluster.start(count, dir.resolve(name), FLAGS);
    }

    private SluiceClient connect(LocalNode node) {
        return Eventually.succeeds(() -> SluiceClient.connect(ClientOptions.builder()
                .seeds(node.tcp())
                .tenant(billing.tenant())
                .key(billing.key())
                .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                .build()));
    }

    private JsonObject backUp(LocalNode node) throws Exception {
        Cli.Ended ended = new Cli(dir, node, billing.tenant(), billing.key())
                .call("backup '" + path("backups") + "' --keep 1 --json");
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.json();
    }

    /** The result completes with the first commit. */
    private static CompletableFuture<Void> relay(SluiceClient client, String from, String to) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        client.consumer(from, ConsumerOptions.DEFAULT, each -> {
            // A message whose transaction fails is delivered again.
            var unused = client.transaction()
                    .ack(each)
                    .publish(to, Message.of(each.body()))
                    .commit()
                    .thenRun(() -> begun.complete(null));
        });
        return begun;
    }

    /** The messages circle between two shards meanwhile. Images of different moments would lose or double some. */
    private JsonObject backUpUnderLoad(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node)) {
            CompletableFuture.allOf(
                            relay(client, Billing.ORDERS, Billing.BILLS), relay(client, Billing.BILLS, Billing.ORDERS))
                    .get(90, TimeUnit.SECONDS);
            return backUp(node);
        }
    }

    private NodeProcess.Ended restore(String name, String nodes) throws Exception {
        return NodeProcess.run(
                "restore", path("backups"), path(name), "--secret", path("first/cluster.secret"), "--nodes", nodes);
    }

    private static void assertDone(NodeProcess.Ended ended) {
        assertThat(ended.exitCode()).as(ended.err()).isZero();
    }

    private static void assertRefused(NodeProcess.Ended ended, String... texts) {
        assertThat(ended.err()).contains(texts);
        assertThat(ended.exitCode()).isOne();
    }

    private void order(LocalNode node) throws IOException {
        billing = Billing.onboard(node, "acme");
        try (SluiceClient client = connect(node)) {
            Billing.order(client, ORDER_COUNT);
        }
    }

    private static long held(LocalNode node, String queue) throws IOException {
        return TestNode.held(new JsonObject(node.admin("GET", TestNode.path("acme", queue), "")));
    }

    private void assertEachMessageIsThereOnce(LocalNode node) throws InterruptedException {
        try (SluiceClient client = connect(node)) {
            var unused = relay(client, Billing.ORDERS, Billing.BILLS);
            Eventually.succeeds(() -> assertThat(List.of(held(node, Billing.ORDERS), held(node, Billing.BILLS)))
                    .containsExactly(0L, (long) ORDER_COUNT));
            try (Inbox bills = Inbox.of(client, Billing.BILLS)) {
                assertThat(bills.take(ORDER_COUNT)).doesNotHaveDuplicates();
            }
        }
    }

    private static void assertKnowsItsPast(LocalNode node, String backupId, Instant restoredAt) throws IOException {
        JsonObject last = new JsonObject(node.admin("GET", "/v1/backups", "")).getJsonObject("last");
        assertThat(last.getString("id")).isEqualTo(backupId);
        assertThat(last.getString("branch")).startsWith("_r");
        assertThat(new JsonObject(node.admin("GET", "/v1/audit", ""))
                        .getJsonArray("audit").stream().map(JsonObject.class::cast))
                .filteredOn(record -> record.getString("action").equals("restore cluster"))
                .singleElement()
                .satisfies(record -> assertThat(record.getInstant("time")).isAfter(restoredAt));
    }

    @Test
    void aBackupUnderLoadRestoresEachMessageOnce() throws Exception {
        String id;
        try (LocalCluster first = start(1, "first")) {
            LocalNode node = first.node(0);
            order(node);
            assertThat(node.admin("GET", "/metrics", "")).contains("sluice_backup_age_seconds -1");

            id = backUpUnderLoad(node).getString("id");

            assertThat(node.admin("GET", "/v1/backups", "")).contains(id);
            assertThat(node.admin("GET", "/metrics", "")).containsPattern("sluice_backup_age_seconds \\d");
        }
        Instant restoredAt = Instant.now();
        assertDone(restore("restored", "n1"));
        try (LocalCluster restored = start(1, "restored")) {
            assertKnowsItsPast(restored.node(0), id, restoredAt);
            assertEachMessageIsThereOnce(restored.node(0));
        }

        try (Stream<Path> files = Files.list(dir.resolve("backups/objects"))) {
            Path damaged = Files.writeString(files.findFirst().orElseThrow(), "x", StandardOpenOption.WRITE);
            assertRefused(restore("never", "n1"), damaged.toString(), "does not match its checksum");
            assertThat(dir.resolve("never")).doesNotExist();
        }
    }

    @Test
    void oneNodeGrowsToThreeAndIsRecoveredFromASurvivor() throws Exception {
        try (LocalCluster first = start(1, "first")) {
            order(first.node(0));
            backUp(first.node(0));
        }
        assertDone(restore("three", "n1,n2,n3"));
        try (LocalCluster three = start(3, "three")) {
            JsonObject second = backUp(three.node(1));
            assertThat(second.getLong("copiedBytes")).isLessThan(second.getLong("bytes"));
            backUpUnderLoad(three.node(2));
            List.of(0, 1, 2).forEach(three::kill);
        }
        assertRefused(NodeProcess.up(dir.resolve("three/n1")), "sluice recover");

        // This survivor is not behind, so nothing may be lost.
        assertDone(restore("again", "n1,n2,n3"));
        assertDone(NodeProcess.run("recover", path("again/n2"), path("one"), "--nodes", "n1", "--accept-loss"));
        try (LocalCluster one = start(1, "one")) {
            assertEachMessageIsThereOnce(one.node(0));
        }

        NodeProcess.Ended asked = NodeProcess.run("recover", path("three/n2"), path("never"));
        assertRefused(asked, "--accept-loss");
        assertThat(asked.out()).contains("shard-1: publishes and acks after 20").doesNotContain("acme");
        assertThat(dir.resolve("never")).isEmptyDirectory();
    }
}
