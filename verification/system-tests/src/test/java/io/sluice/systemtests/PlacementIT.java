package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A tenant gets a dedicated shard and gives it back, while its clients work and the control leader is killed. */
@Timeout(300)
class PlacementIT {

    private static final String PLACEMENT = "/v1/tenants/acme/placement";

    @TempDir
    Path dir;

    @Test
    void aPlacementOutlivesTheControlLeaderAndLosesNothing() throws Exception {
        try (TestCluster cluster = TestCluster.start(dir, "--log-shards", "1");
                Load load = Load.of(cluster, "acme")) {
            int leader = cluster.leader(0, "control");
            int other = TestCluster.after(leader, 1);
            LocalNode through = cluster.node(other);
            cluster.admin(other, "PUT", "/v1/tenants/acme/groups/second", "{}");
            TestNode.awaitInForce(through, "acme");
            load.produceOn(other).consumeOn(other).passes(200);

            JsonObject dedicated = JsonObject.of("role", "dedicated", "nodes", List.of("n3", "n1", "n2"));
            // It is refused during an election, and while the reports of the other nodes are late.
            String answer = Eventually.succeeds(() -> through.admin("PUT", PLACEMENT, dedicated.encode()));
            cluster.local().kill(leader);
            assertThat(answer).contains("place group orders in shard 1, then 1 more");
            awaitShard(through, 1);
            assertThat(get(through, PLACEMENT).getJsonArray("nodes")).containsExactly("n3", "n1", "n2");
            load.passes(200);

            Eventually.succeeds(() -> through.admin(
                    "PUT", PLACEMENT, JsonObject.of("role", "general").encode()));
            awaitShard(through, 0);
            load.passes(200);
            load.finish("dedicated shard and back");
        }
    }

    private static void awaitShard(LocalNode through, int shard) throws IOException {
        Eventually.holds(
                () -> get(through, "/v1/pending").getInteger("count") == 0, () -> "the placement does not end");
        assertThat(get(through, "/v1/tenants/acme").getJsonArray("groups"))
                .extracting(group -> ((JsonObject) group).getInteger("shard"))
                .containsExactly(shard, shard);
    }

    private static JsonObject get(LocalNode through, String path) throws IOException {
        return new JsonObject(through.admin("GET", path, ""));
    }
}
