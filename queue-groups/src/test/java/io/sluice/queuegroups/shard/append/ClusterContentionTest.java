package io.sluice.queuegroups.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.Placement;
import io.sluice.queuegroups.api.ShardCommand;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The view of node n1, which leads the shards 0 and 2. Node n4 leads shard 1. */
class ClusterContentionTest {
    private static final long MILLI_NS = 1_000_000;
    private static final long TENANT = 7;

    private long nowMs;
    private final Contention contention = new Contention(() -> nowMs * MILLI_NS);
    private final Placement placement =
            new Placement(List.of(List.of("n1", "n2", "n3"), List.of("n4", "n2", "n3"), List.of("n1", "n5", "n6")));
    private final ClusterContention cluster = new ClusterContention("n1", contention, placement);
    private final Map<String, Long> storedIndexes = new HashMap<>();
    private final ReplicatedLog log =
            ProposerTest.fake(ReplicatedLog.class, call -> storedIndexes.getOrDefault((String) call[0], 0L));
    private final ReplicaContention shard0 = new ReplicaContention(0, cluster, log);
    private final ReplicaContention shard2 = new ReplicaContention(2, cluster, log);

    private void reportLeaderLevel(String node, double level) {
        cluster.reported(node, new DiskWaits(level, 0, List.of()));
    }

    private void reportFollowerLevel(String node, double level) {
        cluster.reported(node, new DiskWaits(0, level, List.of()));
    }

    private void reportLightShard(String node, int shard) {
        cluster.reported(node, new DiskWaits(0, 0, List.of(shard)));
    }

    @Test
    void onlyShardsWithAReplicaOnTheContendedNodeGetItsLevel() {
        reportLeaderLevel("n2", 3);
        reportLeaderLevel("n4", 4);

        assertThat(shard0.level()).isEqualTo(3);
        assertThat(shard2.level()).isZero();
    }

    @Test
    void aReportEndsWithTheNextOneOrAfterThreeSeconds() {
        reportLeaderLevel("n2", 3);
        cluster.reported("n2", DiskWaits.NONE);
        assertThat(shard0.level()).isZero();

        reportLeaderLevel("n2", 3);
        nowMs += 2_900;
        assertThat(shard0.level()).isEqualTo(3);
        nowMs += 100;
        assertThat(shard0.level()).isZero();
    }

    @Test
    void followersCountOnlyWhileALightTenantNeedsThem() {
        reportFollowerLevel("n2", 4);
        reportFollowerLevel("n3", 2);
        assertThat(shard0.level()).isZero();

        reportLightShard("n4", 1);
        assertThat(shard0.level()).as("the faster follower").isEqualTo(2);

        cluster.reported("n4", DiskWaits.NONE);
        assertThat(shard0.level()).isZero();
    }

    @Test
    void aSlowFollowerCountsOnlyWhileTheOtherOneIsDown() {
        reportLightShard("n4", 1);
        reportFollowerLevel("n2", 4);
        cluster.reported("n3", DiskWaits.NONE);
        assertThat(shard0.level()).isZero();

        nowMs += 3_000;
        reportLightShard("n4", 1);
        reportFollowerLevel("n2", 4);
        assertThat(shard0.level()).isEqualTo(4);
    }

    @Test
    void aDiskThatThrottlingDoesNotRelieveCountsForOneMinuteInFive() {
        for (int second = 0; second < 700; second++, nowMs += 1_000) {
            reportLeaderLevel("n2", 8);
            assertThat(shard0.level()).as("second %d", second).isEqualTo(second % 300 < 60 ? 8 : 0);
        }
        reportLeaderLevel("n2", 2);
        assertThat(shard0.level()).as("it has recovered").isEqualTo(2);
    }

    @Test
    void aReportMayNameAShardThatThisNodeDoesNotKnowYet() {
        reportFollowerLevel("n2", 4);
        reportLightShard("n4", 3);
        assertThat(shard0.level()).isZero();
    }

    @Test
    void aLeaderWaitsOnlyForContendedFollowersThatAreConnected() {
        storedIndexes.putAll(Map.of("n2", 20L, "n3", 10L));
        assertThat(shard0.storedIndex()).isEqualTo(Long.MAX_VALUE);

        reportLeaderLevel("n2", 1);
        assertThat(shard0.storedIndex()).isEqualTo(20);

        storedIndexes.remove("n2");
        assertThat(shard0.storedIndex()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aNodeReportsTheWaitsAndShardsOfItsLightTenantsForASecond() {
        assertThat(cluster.own()).isEqualTo(DiskWaits.NONE);

        serveTenant();
        contention.waitedForDisk(80 * MILLI_NS);
        assertThat(cluster.own()).isEqualTo(new DiskWaits(2, 0, List.of(2)));

        nowMs += 1_000;
        assertThat(cluster.own()).isEqualTo(DiskWaits.NONE);
    }

    @Test
    void aFloodIsNotReportedForItsFirstCommands() {
        serveTenant();
        contention.waitedForDisk(80 * MILLI_NS);
        new HeavyTenants(contention).recordUsage(TENANT, 1, 2_000_000);

        assertThat(cluster.own()).isEqualTo(DiskWaits.NONE);
    }

    @Test
    void aFollowerReportsItsWaitsOnlyInShardsWithLightTenants() {
        reportLightShard("n2", 0);
        shard2.written(MILLI_NS, 0);
        shard2.written(500 * MILLI_NS, 0);
        shard0.written(MILLI_NS, 0);
        shard0.written(20 * MILLI_NS, 1_000_000);
        assertThat(cluster.own()).isEqualTo(DiskWaits.NONE);

        shard0.written(87 * MILLI_NS, 0);
        assertThat(cluster.own()).isEqualTo(new DiskWaits(0, 2, List.of()));
    }

    @Test
    void aFollowerWhoseDiskIsEvenlySlowReportsNothing() {
        for (int i = 0; i < 100; i++, nowMs += 50) {
            reportLightShard("n2", 0);
            shard0.written((40 + i % 20) * MILLI_NS, 300);
        }
        assertThat(cluster.own()).isEqualTo(DiskWaits.NONE);
    }

    private void serveTenant() {
        ByteBuffer none = ByteBuffer.allocate(0);
        contention.recordRequest(TENANT);
        shard2.appended(
                List.of(new Pending(new ShardCommand(CommandType.PUBLISH, 1, 0, TENANT, 5, 0, 1, none, none), null)));
    }
}
