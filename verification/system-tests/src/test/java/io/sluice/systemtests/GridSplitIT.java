package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.sluice.benchmark.chaos.Namespaces;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A grid with TLS splits, because the network drops its packets, and merges again. Needs root on Linux.
 *
 * <p>It runs alone because it adds network interfaces, and Chromium then aborts the requests of the browser tests.
 */
@Tag("alone")
@Timeout(900)
class GridSplitIT {
    private static final int MESSAGES = 200;
    private static final int SETTLEMENTS = 20;
    private static final int BURST_PAUSE_MS = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    /** The second split cuts off all three ports of another node. */
    @Test
    void afterTwoSplitsUnderLoadEveryNodeSettlesRatesWithTheGridAgain() throws Exception {
        String[] flags = NodeCertificates.make(dir.resolve("ca")).flags();
        try (Namespaces network = namespaces();
                TestCluster cluster = TestCluster.start(TestCluster.spec(TestCluster.SIZE, dir.resolve("data"), flags)
                        .withPlaces(network.places()));
                Load load = Load.of(cluster, "shop")) {
            JsonObject limits = JsonObject.of("limits", JsonObject.of("publish.messagesPerSecond", 5_000));
            cluster.admin(0, "PATCH", "/v1/tenants/shop", limits.encode());
            load.consumeOn(1).produceOn(0).passes(MESSAGES);
            List<LocalNode> nodes = cluster.local().nodes();
            nodes.forEach(node -> awaitMembers(node, 3));
            for (int apart : List.of(0, 2)) {
                cut(network, cluster.local(), apart, apart == 2);
                awaitMembers(nodes.get(apart), 1);
                awaitMembers(nodes.get(1), 2);
                load.passes(MESSAGES);
                network.heal();
                nodes.forEach(node -> awaitMembers(node, 3));
                for (int node = 0; node < TestCluster.SIZE; node++) {
                    awaitSettlements(cluster, node, load);
                }
                load.passes(MESSAGES);
            }
            load.finish("two splits of the grid");
            nodes.forEach(node -> awaitMetric(node, "sluice_limits_grid_available", 1));
            assertThat(nodes).allMatch(LocalNode::alive);
        }
    }

    private static Namespaces namespaces() {
        try {
            return Namespaces.make(TestCluster.SIZE);
        } catch (IOException e) {
            return abort("network namespaces need root on Linux, and iproute2: " + e.getMessage());
        }
    }

    private static void cut(Namespaces network, LocalCluster nodes, int apart, boolean allPorts) throws IOException {
        for (int other : List.of(TestCluster.after(apart, 1), TestCluster.after(apart, 2))) {
            for (int[] way : new int[][] {{apart, other}, {other, apart}}) {
                network.cutPort(way[0], way[1], nodes.gridPort(way[0]), nodes.gridPort(way[1]));
                if (allPorts) {
                    network.cutPort(way[0], way[1], nodes.busPort(way[0]), nodes.busPort(way[1]));
                    network.cutPort(way[0], way[1], nodes.raftPort(way[0]), nodes.raftPort(way[1]));
                }
            }
        }
    }

    /** The load's own clients may have left this node while it was unhealthy, so new clients publish through it. */
    private static void awaitSettlements(TestCluster cluster, int index, Load load) throws IOException {
        LocalNode node = cluster.node(index);
        awaitMetric(node, "sluice_limits_grid_available", 1);
        double wanted = metric(node, "sluice_limits_settled_total") + SETTLEMENTS;
        Eventually.holds(
                () -> {
                    publishThrough(cluster, index, load.key());
                    return metric(node, "sluice_limits_settled_total") >= wanted;
                },
                () -> node.data() + ": calls of the grid stall after the merge");
    }

    /** Pauses between bursts, since one settlement pays for all that a node has granted meanwhile. */
    private static void publishThrough(TestCluster cluster, int node, String key) throws InterruptedException {
        try (SluiceClient client = cluster.connect(node, "shop", key);
                Publisher publisher = Eventually.answered(() -> client.publisher("orders"))) {
            for (int burst = 0; burst < SETTLEMENTS; burst++) {
                for (int i = 0; i < MESSAGES; i++) {
                    var unused = publisher.publish("kept", Message.of("x"));
                }
                Sleep.ms(BURST_PAUSE_MS, "each burst gets its own settlement");
            }
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
        }
    }

    static void awaitMembers(LocalNode node, int count) {
        awaitMetric(node, "sluice_grid_members", count);
    }

    private static void awaitMetric(LocalNode node, String name, int value) {
        Eventually.holds(() -> metric(node, name) == value, () -> node.data() + ": " + name + " is not " + value);
    }

    private static double metric(LocalNode node, String name) throws IOException {
        return node.admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElse(Double.NaN);
    }
}
