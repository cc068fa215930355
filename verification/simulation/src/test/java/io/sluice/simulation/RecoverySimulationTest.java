package io.sluice.simulation;

import io.sluice.gateway.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A leader returns the messages of a dead node's consumers in the same term, even if its first attempts fail. */
class RecoverySimulationTest {
    private static final long FOREVER_MS = 3_600_000;

    @TempDir
    Path folder;

    static LongStream seeds() {
        return Seeds.from(1, 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aLeaderThatLeadsLateGivesUpANodeThatStaysDead(long seed) {
        killLeader(seed, SimulatedFault.LEADS_LATE, FOREVER_MS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aLeaderWhoseProposalsFailGivesUpTheEarlierBootOfANode(long seed) {
        killLeader(seed, SimulatedFault.OWN_PROPOSALS_FAIL, 3_000);
    }

    private void killLeader(long seed, SimulatedFault fault, long deadMs) {
        Cluster cluster = new Cluster(seed, folder);
        cluster.patienceMs = 60_000;
        cluster.begin();
        cluster.runQuietly(2_000);
        while (cluster.holdersAt(cluster.leader(cluster.raft)).isEmpty()) {
            cluster.raft.moveLeader();
            cluster.runQuietly(2_000);
        }
        SimNode leader = cluster.leader(cluster.raft);
        Faults faults = new Faults(cluster, List.of());
        faults.strike(fault, leader, 8_000);
        faults.strike(SimulatedFault.KILL_WITH_CONSUMERS, leader, deadMs);
        cluster.settle();
        cluster.assertNoViolation();
    }
}
