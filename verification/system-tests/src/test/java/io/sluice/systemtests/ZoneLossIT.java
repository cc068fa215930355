package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Six nodes in three zones. By their names alone, zone a would hold all of shard 0 and the majority of control. */
@Timeout(400)
class ZoneLossIT {
    private static final Map<String, String> ZONES =
            Map.of("n1", "a", "n2", "a", "n3", "a", "n4", "b", "n5", "b", "n6", "c");
    private static final int SURVIVOR = 5;

    @Test
    void losingAZoneLosesNothingAndStopsNothing(@TempDir Path data) throws Exception {
        LocalCluster nodes = LocalCluster.start(
                EmbeddedNodes.small(ZONES.size(), data, "--log-shards=1"),
                Duration.ofMinutes(3),
                (spec, log) -> EmbeddedNodes.LAUNCHER.launch(
                        spec.withFlags(List.of(
                                "--node-zone",
                                ZONES.get(spec.data().getFileName().toString()))),
                        log));
        try (TestCluster cluster = new TestCluster(nodes);
                Load load = Load.of(cluster, "zoned")) {
            // The bucket of this rate is in the grid, which loses half of its members.
            cluster.admin(
                    SURVIVOR,
                    "PATCH",
                    "/v1/tenants/zoned",
                    "{\"limits\":{\"publish.messagesPerSecond\":{\"rate\":3000,\"burst\":3000}}}");
            load.produceOn(SURVIVOR).consumeOn(0).consumeOn(3).passes(200);
            Eventually.succeeds(() -> {
                JsonObject view = cluster.admin(SURVIVOR, "GET", "/v1/cluster", "");
                assertThat(view.getJsonArray("changing")).isEmpty();
                assertThat(view.getString("zoneRisk")).isEmpty();
                return assertThat(view.getJsonArray("shards").stream().map(log -> zonesOfVoters((JsonObject) log)))
                        .containsExactly("aabbc", "abc");
            });
            // The node that gave up its vote still follows.
            cluster.onboard(2, "before", "orders/created");
            load.passes(200);
            Load.tell("longest pause while replicas moved: " + load.takeLongestGapMs() + " ms");

            IntStream.range(0, 3).forEach(nodes::kill);

            load.passes(4_000);
            cluster.connect(4, "after", cluster.onboard(SURVIVOR, "after", "orders/created"))
                    .close();
            IntStream.range(3, 6).forEach(cluster::awaitServing);
            load.finish("a zone lost");
        }
    }

    private static String zonesOfVoters(JsonObject log) {
        return log.getJsonArray("replicas").stream()
                .map(JsonObject.class::cast)
                .filter(replica -> replica.getString("role").equals("voter"))
                .map(replica -> ZONES.get(replica.getString("node")))
                .sorted()
                .collect(Collectors.joining());
    }
}
