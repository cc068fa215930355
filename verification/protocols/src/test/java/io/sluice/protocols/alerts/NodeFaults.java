package io.sluice.protocols.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import java.util.List;

/** Causes the faults of nodes. The constants are the values of the label {@code cluster}. */
final class NodeFaults {
    /** One node whose reserve is larger than its disk. */
    static final String FULL = "full";

    /** A node that is scraped with a wrong token. */
    static final String REFUSING = "refusing";

    /** Four nodes, for {@link #shrink}. */
    static final String SHRINKING = "shrinking";

    /** For a fault that needs a bug. Only the cases for promtool cover its alert. */
    static final String NOWHERE = "nowhere";

    private static final String PAGES = "cluster='" + SHRINKING + "',alertname=~'Sluice(Node(Down|Missing)|Cluster.*)'";

    private NodeFaults() {}

    /** Removes a node as planned, which must raise no alert. Then loses the other three step by step. */
    static void shrink(LocalCluster cluster, PrometheusServer prometheus) throws Exception {
        List<LocalNode> nodes = cluster.nodes();
        prometheus.await("count(sluice:known_nodes{cluster='" + SHRINKING + "'}) == 4");
        Eventually.gets(() -> nodes.get(0).admin("DELETE", "/v1/cluster/nodes/n4", ""));
        prometheus.await("sluice:removed_nodes{member='n4'}");
        cluster.kill(3);
        prometheus.await("count_over_time((up{cluster='" + SHRINKING + "'} == 0)[5m:10s]) > 9");
        assertThat(prometheus.query("ALERTS{" + PAGES + "}"))
                .as("after a planned removal")
                .isEmpty();

        prometheus.discover(SHRINKING, nodes.subList(0, 2));
        awaitFiring(prometheus, FlowFault.NODE_VANISHED);
        assertThat(prometheus.query("ALERTS{" + PAGES + "}"))
                .extracting(labels -> labels.getString("member"))
                .containsExactly("n3");

        cluster.kill(2);
        cluster.kill(1);
        awaitFiring(prometheus, FlowFault.NODE_DOWN);
        awaitFiring(prometheus, FlowFault.NO_MAJORITY);

        prometheus.discover(SHRINKING, List.of());
        cluster.kill(0);
    }

    private static void awaitFiring(PrometheusServer prometheus, FlowFault fault) {
        prometheus.await("ALERTS{alertstate='firing'," + fault.matchers() + "}");
    }
}
