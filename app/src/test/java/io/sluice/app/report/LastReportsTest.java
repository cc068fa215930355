package io.sluice.app.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.log.api.LogStatus;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.queuegroups.api.QueueGroups.ShardStatus;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LastReportsTest {
    private long nowNs;
    private final LastReports last = new LastReports(() -> nowNs);

    private static NodeReport report(String node, boolean leads, long lastIndex) {
        NodeReport.Replica replica =
                new NodeReport.Replica("shard-0", node, "", leads, lastIndex, lastIndex, 0, List.of(), List.of());
        var clock = new ClusterClock.Reading(1, 1, ClusterClock.Status.UNREPORTED);
        return new NodeReport(
                node,
                clock,
                "",
                "",
                "",
                "",
                -1,
                false,
                true,
                2,
                null,
                List.of(replica),
                null,
                "",
                AdvertisedAddresses.NONE,
                "",
                AdminTokenStatus.UNKNOWN,
                null,
                DiskWaits.NONE);
    }

    @Test
    void ofTwoThatReportThatTheyLeadTheOneWithTheLongerLogCounts() {
        last.put(report("deposed", true, 70));
        last.put(report("elected", true, 90));
        last.put(report("follower", false, 95));

        LastReports.Leader leader = last.leaderOf("shard-0");

        assertThat(leader).isNotNull();
        assertThat(leader.node()).isEqualTo("elected");
    }

    private CatchUp catchUp(String... logs) {
        return new CatchUp(last, Set.of(logs), () -> nowNs);
    }

    private static List<ShardStatus> replica(boolean leads, long appliedIndex) {
        return List.of(
                new ShardStatus("shard-0", "n2", leads, new LogStatus(1, appliedIndex, appliedIndex, 0, 0, 0, 0, 0)));
    }

    @Test
    void aReplicaHasCaughtUpOnceItHasWhatItsLeaderReportedLately() {
        CatchUp catchUp = catchUp("shard-0");
        last.put(report("n2", true, 90));
        assertThat(catchUp.isDone(replica(false, 89), List.of())).isFalse();
        nowNs = TimeUnit.SECONDS.toNanos(60);
        last.put(report("n2", true, 5_000));
        assertThat(catchUp.isDone(replica(false, 90), List.of()))
                .as("a minute behind")
                .isFalse();
        nowNs = TimeUnit.SECONDS.toNanos(65);
        last.put(report("n2", true, 6_000));
        assertThat(catchUp.isDone(replica(false, 5_000), List.of())).isTrue();
        nowNs = TimeUnit.SECONDS.toNanos(120);
        last.put(report("n2", true, 9_000));
        assertThat(catchUp.isDone(replica(false, 5_000), List.of()))
                .as("never behind again")
                .isTrue();
    }

    @Test
    void aFollowerIsBehindUntilItsLeaderHasReported() {
        assertThat(catchUp("shard-0").isDone(replica(false, 0), List.of())).isFalse();
        assertThat(catchUp("shard-0").isDone(replica(true, 0), List.of()))
                .as("it leads")
                .isTrue();
        assertThat(catchUp("shard-0").isDone(replica(false, 0), List.of("shard-0")))
                .as("forming")
                .isTrue();
        assertThat(catchUp("shard-0").isDone(List.of(), List.of()))
                .as("dropped")
                .isTrue();
        assertThat(catchUp().isDone(replica(false, 0), List.of()))
                .as("placed here later")
                .isTrue();
    }

    @Test
    void aNodeHasFallenSilentFromItsSecondMissingReportOn() {
        last.put(report("n2", false, 1));
        nowNs = TimeUnit.SECONDS.toNanos(1);
        assertThat(last.hasFallenSilent(15_000)).isFalse();
        nowNs = TimeUnit.SECONDS.toNanos(2);
        assertThat(last.hasFallenSilent(15_000)).isTrue();
        nowNs = TimeUnit.SECONDS.toNanos(15);
        assertThat(last.hasFallenSilent(15_000)).as("gone for good").isFalse();
    }

    @Test
    void aNodeWithoutAReportForFiveSecondsIsNotAliveButStaysKnown() {
        last.put(report("n2", true, 1));
        nowNs = TimeUnit.SECONDS.toNanos(3);
        assertThat(last.isAlive("n2")).isTrue();
        assertThat(last.hasLeader("shard-0")).as("within two seconds").isFalse();

        nowNs = TimeUnit.SECONDS.toNanos(5);
        assertThat(last.isAlive("n2")).isFalse();
        assertThat(last.alive()).isEmpty();
        assertThat(last.leaderOf("shard-0")).isNull();
        assertThat(last.of("n2")).isNotNull();
    }
}
