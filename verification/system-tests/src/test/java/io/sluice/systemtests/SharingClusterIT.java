package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A link between two encrypted shards, through failovers, a move, a restore and a recovery. */
@Timeout(420)
class SharingClusterIT {
    private static final String STREAM = "orders/events";
    private static final String COPY = "inbox/orders";
    private static final String[] FLAGS = {"--log-shards=3", "--cluster-balance-after-ms=1s"};
    private static final int BATCH_COUNT = 5;
    private static final int TARGET_SHARD = 1;
    private static final int LAST_SOURCE_SHARD = 2;

    @TempDir
    Path dir;

    private Team shop;
    private Team billing;

    @Test
    @SuppressWarnings("try") // The teams use the nodes.
    void theCopyEqualsItsSourceAfterEachFault() throws Exception {
        try (TestCluster cluster = TestCluster.start(dir.resolve("first"), FLAGS)) {
            share(cluster);
            AtomicBoolean publishing = new AtomicBoolean(true);
            CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> publishWhile(publishing));
            try {
                disturb(cluster);
            } finally {
                publishing.set(false);
            }
            traffic.join();
            assertCopied();
        }

        run("restore", path("backups"), path("restored"), "--secret", path("first/cluster.secret"), "--nodes", "n1");
        run("restore", path("backups"), path("older"), "--secret", path("first/cluster.secret"), "--nodes", "n1");
        List<String> copied;
        try (TestCluster unused = startAlone("restored")) {
            shop.publish(STREAM, "lost 1", "lost 2", "lost 3");
            copied = assertCopied();
        }

        recoverWithAnOlderSource();
        try (TestCluster unused = startAlone("recovered")) {
            assertThat(read(shop, STREAM)).isEqualTo(copied.subList(0, copied.size() - 3));
            shop.publish(STREAM, "new");
            copied.add("new");
            awaitCopyOf(copied.size());
            assertThat(read(billing, COPY)).isEqualTo(copied);
        }
    }

    private void share(TestCluster cluster) {
        cluster.admin(0, "PUT", "/v1/encryption", "{\"enabled\":true}");
        shop = Team.create(cluster.local(), "shop").define(STREAM, "'form':'stream'");
        billing = Team.create(cluster.local(), "billing").define(COPY, "'form':'stream'");
        shop.asOperator("PATCH", "", "{'limits':{'publish.messagesPerSecond':200}}");
        TestNode.move(shop.node(), shop.name(), "orders", 0);
        TestNode.move(billing.node(), billing.name(), "inbox", TARGET_SHARD);
        shop.offer(STREAM, billing, "").ok();
        billing.accept(shop, STREAM, COPY).ok();
    }

    private void publishWhile(AtomicBoolean publishing) {
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("orders")) {
            for (int first = 0; publishing.get(); first += BATCH_COUNT) {
                IntStream.range(first, first + BATCH_COUNT)
                        .mapToObj(n -> publisher.publish("events", Message.of("order " + n)))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }

    private void disturb(TestCluster cluster) throws Exception {
        for (String log : List.of("shard-0", "shard-" + TARGET_SHARD)) {
            Eventually.holds(
                    () -> cluster.leader(0, "shard-0") != cluster.leader(0, "shard-" + TARGET_SHARD),
                    () -> "one node leads the source and the target");
            awaitProgress();
            int leader = cluster.leader(0, log);
            cluster.local().kill(leader);
            awaitProgress();
            cluster.heal();
        }
        TestNode.move(shop.node(), shop.name(), "orders", LAST_SOURCE_SHARD);
        awaitProgress();
        Cli.Ended backup = new Cli(dir, shop.node(), shop.name(), shop.key()).call("backup '" + path("backups") + "'");
        assertThat(backup.exitCode()).as(backup.err()).isZero();
    }

    /** Waits until the link has copied a message that is published from now on. */
    private void awaitProgress() {
        awaitCopyOf(count(shop, STREAM) + 1);
    }

    private void awaitCopyOf(int count) {
        Eventually.holds(() -> count(billing, COPY) >= count, () -> "the copy stays short: " + billing.link());
    }

    private List<String> assertCopied() throws InterruptedException {
        List<String> source = read(shop, STREAM);
        awaitCopyOf(source.size());
        billing.awaitLink("'state':'running','lag':0,'missed':0");
        assertThat(read(billing, COPY)).isEqualTo(source);
        return source;
    }

    /** The survivor has the target's shard as it is now, and the source's shard as it was in the backup. */
    private void recoverWithAnOlderSource() throws Exception {
        String log = "shard-" + LAST_SOURCE_SHARD;
        Files.move(dir.resolve("restored").resolve(log), dir.resolve("lost"));
        Files.move(dir.resolve("older").resolve(log), dir.resolve("restored").resolve(log));

        assertThat(run("recover", path("restored"), path("recovered"), "--nodes", "n1", "--accept-loss"))
                .contains("of tenant " + billing.name() + " has copied messages that its source has lost");
    }

    private TestCluster startAlone(String name) throws IOException {
        LocalCluster node = TestCluster.start(1, dir.resolve(name), FLAGS);
        shop = new Team(node, shop.name(), shop.key());
        billing = new Team(node, billing.name(), billing.key());
        return new TestCluster(node);
    }

    private static int count(Team team, String stream) {
        return Eventually.succeeds(() -> team.asOperator("GET", Team.path(stream), "")
                .getInteger("ready")
                .intValue());
    }

    private static List<String> read(Team team, String stream) throws InterruptedException {
        try (SluiceClient client = Eventually.answered(team::connect);
                Inbox inbox = Inbox.of(client, stream, ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST))) {
            return inbox.take(count(team, stream));
        }
    }

    private String path(String name) {
        return dir.resolve(name).toString();
    }

    private static String run(String... arguments) throws Exception {
        NodeProcess.Ended ended = NodeProcess.run(arguments);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        return ended.out();
    }
}
