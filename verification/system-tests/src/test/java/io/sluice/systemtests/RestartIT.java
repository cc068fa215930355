package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What clients see when the nodes of a cluster are stopped in order and started again, under load. */
@Timeout(360)
class RestartIT {
    /** The grace outlasts an election and a stall, so that a redelivery is a fault. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(3, "--gateway-resume-grace-ms", "10s");

    private static final TestCluster cluster = new TestCluster(sluice);

    @Test
    void clientsNoticeNothingWhenEachNodeInTurnIsRestarted() throws Exception {
        try (Load load = Load.of(cluster, "rolling")) {
            load.consumeOn(0).consumeOn(1).produceOn(2).passes(1_000);
            for (int node = 0; node < TestCluster.SIZE; node++) {
                load.takeLongestGapMs();
                assertThat(cluster.local().stop(node)).isZero();
                load.passes(1_000);
                Load.tell("node " + node + " stopped: no confirm for " + load.takeLongestGapMs() + " ms");
                cluster.startNode(node);
                cluster.awaitReplicas(node);
                load.passes(1_000);
            }
            load.finish("rolling restart");
            assertThat(load.history().rejectedCount()).isZero();
            assertThat(load.history().redeliveredCount()).isZero();
        }
    }
}
