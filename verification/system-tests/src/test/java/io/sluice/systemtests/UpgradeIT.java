package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.ReleaseVersion;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades real nodes from the newest release to this build, and takes them back. */
@Timeout(900)
class UpgradeIT {
    private static final String TENANT = "upgraded";
    private static final String[] FLAGS = TestNode.smallLog("--log-catch-up-log-bytes", "4MB");
    private static final int FILLERS_PER_MB = 5;
    private static final Message FILLER = Message.of(new byte[(1 << 20) / FILLERS_PER_MB]);
    private static final int JOBS = 10;
    private static final List<Integer> ALL = List.of(0, 1, 2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final Set<Integer> upgraded = new HashSet<>();
    private TestCluster cluster;
    private Publisher filler;
    private WorkerLoad load;
    private int shard;
    private int oldFormat;

    @BeforeEach
    void chooseTheRelease() throws Exception {
        oldFormat = OldRelease.testedFormat();
    }

    private LocalCluster startTheRelease(int nodeCount, Path data, String... flags) throws Exception {
        return OldRelease.ofFormat(oldFormat).embed(nodeCount, data, OldRelease.flags(oldFormat, flags));
    }

    /** It begins with the release's archive, so that the snapshots and hashes of both builds cover all its state. */
    @Test
    void aClusterUnderLoadLosesNothingWhileItsNodesAreUpgradedOneByOne() throws Exception {
        Path data = ReleaseDataIT.unpack("format-" + oldFormat + "-cluster.zip", dir);
        cluster = new TestCluster(startTheRelease(TestCluster.SIZE, data, FLAGS));
        try (LocalCluster nodes = cluster.local()) {
            String key = cluster.onboard(0, TENANT, "orders/filler");
            cluster.define(0, TENANT, "orders/filler", JsonObject.of("maxMessages", 1, "overflow", "drop-oldest"));
            shard = Answers.get(nodes.node(0), "/v1/tenants/" + TENANT + "/groups/orders")
                    .getInteger("shard");
            try (SluiceClient client = cluster.connect(2, TENANT, key);
                    WorkerLoad running = new WorkerLoad(cluster, TENANT, cluster.connect(1, TENANT, key))) {
                filler = client.publisher("orders", PublisherOptions.DEFAULT.withOutcomeTimeoutMs(90_000));
                load = running;
                upgradeOneByOne();
                load.finish();
            }
            for (Stored stored : Stored.readNotes(data)) {
                stored.checkWithoutTaking(nodes.node(0));
            }
            assertThat(nodes.nodes()).allMatch(LocalNode::alive);
            ALL.forEach(nodes::kill);
        }
    }

    @Test
    void aHeldUpgradeCanBeUndoneUntilTheVersionIsRaised() throws Exception {
        List<String> hold = List.of("--cluster-hold-format-version", String.valueOf(oldFormat));
        try (LocalCluster nodes = startTheRelease(1, dir.resolve("data"), OldRelease.writerFlags(oldFormat, FLAGS))) {
            List<Stored> before = Stored.writeTenants(nodes.nodes(), oldFormat, "before", 1_000);
            assertThat(nodes.stop(0)).isZero();
            nodes.start(0, spec -> OldRelease.present(spec).withFlags(hold));
            if (oldFormat >= 3) {
                Answers.sluice(nodes.node(0), "encryption on");
            }
            List<Stored> held = Stored.writeTenants(nodes.nodes(), oldFormat, "held", 1_000);
            if (oldFormat >= 3) {
                held.add(StoredPlatform.write(nodes.node(0), oldFormat));
            }
            assertThat(inForce(nodes.node(0))).isEqualTo(oldFormat);
            nodes.kill(0);

            nodes.start(0);
            Stored.checkAll(held, nodes.node(0));
            assertThat(nodes.stop(0)).isZero();

            nodes.start(0, spec -> OldRelease.present(spec).withFlags(hold));
            nodes.node(0).admin("POST", "/v1/version/raise", "");
            awaitNewestVersion(nodes.node(0));
            assertThat(nodes.stop(0)).isZero();
            if (oldFormat < FormatVersion.NEWEST) {
                assertThatThrownBy(() -> nodes.start(0)).hasMessageFindingMatch("reads format(s up to)? " + oldFormat);
            }

            nodes.start(0, OldRelease::present);
            Stored.checkAll(before, nodes.node(0));
        }
    }

    static int inForce(LocalNode node) {
        return Answers.get(node, "/v1/version").getInteger("inForce");
    }

    static void awaitNewestVersion(LocalNode node) {
        Eventually.holds(() -> inForce(node) == FormatVersion.NEWEST, () -> "the version is not raised");
    }

    private void upgradeOneByOne() throws Exception {
        load.passes(JOBS);
        upgraded.add(0);
        restartFromASnapshotOfTheOthers(0);
        load.passes(JOBS);
        checkVersionsAfterTheFirstUpgrade();

        int leader = cluster.leader(0, "shard-" + shard);
        cluster.local().kill(leader);
        load.passes(JOBS);
        upgraded.add(leader);
        start(leader);
        if (leader == 0) {
            upgrade(1);
        }

        int last = upgraded.contains(1) ? 2 : 1;
        restartFromASnapshotOfTheOthers(last);
        load.passes(JOBS);
        // A hash is taken every 64 MB of log, and compared when the next one is taken. A node that differs ends.
        fillUntilItRisesTwice("sluice_shard_state_hash_index", ALL);
        awaitSnapshotOfVersion(oldFormat);

        upgrade(last);
        awaitNewestVersion(cluster.node(0));
        awaitSnapshotOfVersion(FormatVersion.NEWEST);
        load.passes(JOBS);
    }

    private void checkVersionsAfterTheFirstUpgrade() {
        String old = "0." + (oldFormat >= 5 ? oldFormat : 1) + ".0";
        Eventually.succeeds(() -> assertThat(nodes(0))
                .map(node -> node.getString("version"))
                .containsExactly(ReleaseVersion.NUMBER, old, old));
        // The release reads the upgraded node's report.
        Eventually.succeeds(() -> assertThat(nodes(1)).hasSize(3).allMatch(node -> node.getBoolean("alive")));
    }

    private List<JsonObject> nodes(int asked) {
        return Answers.get(cluster.node(asked), "/v1/cluster").getJsonArray("nodes").stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private void upgrade(int node) throws IOException {
        assertThat(cluster.local().stop(node)).isZero();
        upgraded.add(node);
        start(node);
    }

    private void start(int node) throws IOException {
        load.setSlow(true);
        cluster.local().start(node, spec -> upgraded.contains(node) ? OldRelease.present(spec) : spec);
        load.setSlow(false);
        awaitCaughtUp(ALL);
    }

    private void awaitCaughtUp(List<Integer> nodes) throws IOException {
        long end = gauges("sluice_log_last_index", nodes).getMax();
        Eventually.holds(
                () -> gauges("sluice_log_applied_index", nodes).getMin() >= end,
                () -> "one of the nodes " + nodes + " does not catch up");
    }

    /**
     * A log is cut at the snapshot before the newest. After two snapshots, the entries that the node lacks are gone.
     */
    private void restartFromASnapshotOfTheOthers(int node) throws IOException {
        assertThat(cluster.local().stop(node)).isZero();
        fillUntilItRisesTwice(
                "sluice_log_snapshot_index", List.of(TestCluster.after(node, 1), TestCluster.after(node, 2)));
        start(node);
    }

    private void fill(int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            IntStream.range(0, FILLERS_PER_MB)
                    .mapToObj(message -> filler.publish("filler", FILLER))
                    .toList()
                    .forEach(outcome -> outcome.join());
        }
    }

    /** Fills the shard's log until a gauge of a log index has taken two values beyond the log's present end. */
    private void fillUntilItRisesTwice(String name, List<Integer> nodes) throws IOException {
        load.setSlow(true);
        long passed = gauges("sluice_log_last_index", nodes).getMax();
        for (int rise = 0; rise < 2; rise++) {
            Elections before = Elections.of(cluster.local());
            for (int megabytes = 0; gauges(name, nodes).getMin() <= passed; megabytes += 3) {
                // A new leader counts the bytes anew.
                Elections now = Elections.of(cluster.local());
                megabytes = now.equals(before) ? megabytes : 0;
                before = now;
                assertThat(megabytes).as("MB of log without a rise of %s", name).isLessThan(200);
                fill(3);
                // A replica that falls behind gets a snapshot, and so misses the entry that takes a hash.
                awaitCaughtUp(nodes);
            }
            passed = gauges(name, nodes).getMax();
        }
        load.setSlow(false);
    }

    private LongSummaryStatistics gauges(String name, List<Integer> nodes) throws IOException {
        Pattern line = Pattern.compile(name + "\\{[^}]*(?:shard=\"|log=\"shard-)" + shard + "\"[^}]*} (\\S+)");
        LongSummaryStatistics values = new LongSummaryStatistics();
        for (int node : nodes) {
            Matcher gauge = line.matcher(cluster.node(node).admin("GET", "/metrics", ""));
            assertThat(gauge.find()).as("%s of node %s", name, node).isTrue();
            values.accept((long) Double.parseDouble(gauge.group(1)));
        }
        return values;
    }

    /** Fills the shard's log until the first node has a snapshot in that version. */
    private void awaitSnapshotOfVersion(int version) throws IOException {
        Path snapshots = cluster.node(0).data().resolve("shard-" + shard).resolve("snapshots");
        Eventually.holds(
                () -> {
                    fill(1);
                    return newestVersion(snapshots) == version;
                },
                () -> "the shard does not work in version " + version);
    }

    /** Returns 0 while a snapshot is being replaced. */
    private static int newestVersion(Path snapshots) throws IOException {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(snapshots, "snapshot_*")) {
            int version = 0;
            for (Path folder : folders) {
                ByteBuffer state = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("state/machine")));
                version = Math.max(version, ShardMachine.restore(state).machineVersion());
            }
            return version;
        } catch (NoSuchFileException replaced) {
            return 0;
        }
    }
}
