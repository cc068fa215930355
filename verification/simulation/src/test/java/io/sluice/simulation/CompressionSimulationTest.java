package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tenants' compression is switched on and off at random. */
class CompressionSimulationTest {
    private static final long SEED = Long.getLong("sluice.test.seed", 1);

    @TempDir
    Path folder;

    private Cluster begin(int pauseFactor) {
        Cluster cluster = new Cluster(SEED, folder);
        cluster.pauseFactor = pauseFactor;
        cluster.paddingBytes = 1_100;
        cluster.begin();
        switchAtRandom(cluster);
        return cluster;
    }

    private static void switchAtRandom(Cluster cluster) {
        long tenantId = cluster.world.pick(cluster.control.groups).tenantId;
        if (!cluster.compressingTenants.remove(tenantId)) {
            cluster.compressingTenants.add(tenantId);
        }
        cluster.world.after(cluster.world.drawNs(1_000, 2_000_000), () -> switchAtRandom(cluster));
    }

    private static void settle(Cluster cluster) {
        cluster.settle();
        cluster.assertNoViolation();
        assertThat(cluster.rafts.stream().mapToInt(raft -> raft.compressedCount).sum())
                .isGreaterThan(100);
    }

    @Test
    void noFaultLosesOrChangesAMessage() {
        Cluster cluster = begin(1);
        cluster.suffer(SimulatedFault.chosen(), Faults.CHAOS_MS);
        settle(cluster);
    }

    @Test
    void replicasHaveEqualStateHashes() {
        Cluster cluster = begin(20);
        cluster.suffer(EnumSet.of(SimulatedFault.MOVE_LEADER), 700_000);
        settle(cluster);
        assertThat(cluster.nodes()).anyMatch(node -> node.stateHashIndex() > 0);
    }
}
