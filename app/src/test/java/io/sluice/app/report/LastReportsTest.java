package io.sluice.app.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.start.KafkaAddresses;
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
        NodeReport.Clock clock = new NodeReport.Clock(1, 1);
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
                KafkaAddresses.NONE,
                "",
                AdminTokenStatus.UNKNOWN,
                null);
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

    @Test
    void aReplicaHasCaughtUpOnceItHasWhatItsLeaderFirstReported() {
        CatchUp catchUp = new CatchUp(last, Set.of("shard-0"));
        assertThat(catchUp.isDone("shard-0", 0)).as("without a leader").isTrue();
        last.put(report("n2", true, 90));
        assertThat(catchUp.isDone("shard-0", 89)).isFalse();
        last.put(report("n2", true, 5_000));
        assertThat(catchUp.isDone("shard-0", 90)).isTrue();
        assertThat(new CatchUp(last, Set.of()).isDone("shard-0", 0))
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
