package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Under load, a node is added to a cluster of three, and then one of the first three removed, which may be dead
 * already.
 */
@Timeout(300)
class GrowIT {
    private static final int REMOVED = 0;
    private static final int THROUGH = 1;
    private static final int DEAD = 2;

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(3, "--log-shards", "3");

    private final TestCluster cluster = new TestCluster(sluice);

    @Test
    void theShardsOfARemovedNodeAreReplicatedOnTheOneThatWasAddedAndNothingIsLost() throws Exception {
        try (Load load = Load.of(cluster, "grow")) {
            load.produceOn(THROUGH).consumeOn(2).passes(500);
            assertThatThrownBy(() -> cluster.admin(THROUGH, "DELETE", "/v1/cluster/nodes/n1", ""))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("CONFLICT");

            addNode();
            load.passes(500);

            cluster.remove(THROUGH, "n1");
            awaitSettled("n1", false);
            Eventually.holds(() -> !cluster.node(REMOVED).alive(), () -> "the removed node goes on");
            assertThat(view().getJsonArray("nodes").encode()).doesNotContain("\"n1\"");
            assertThatThrownBy(() -> cluster.startNode(REMOVED)).hasMessageContaining("it was removed");
            load.passes(500);

            // The new one carries a majority.
            cluster.local().kill(2);
            load.passes(500);
            cluster.startNode(2);
            load.finish("a node added, another removed");
        }
    }

    @Test
    void aNodeThatIsDeadIsRemovedAndItsShardsAreReplicatedOnTheOthers() throws Exception {
        try (Load load = Load.of(cluster, "dead")) {
            load.produceOn(THROUGH).consumeOn(THROUGH).passes(500);
            addNode();
            cluster.local().kill(DEAD);
            load.passes(500);

            // A node that carries a majority is not removed while another is dead.
            Eventually.holds(() -> refusal("n1").contains("majority"), () -> "n1 may go");
            assertThat(view().getJsonArray("changing")).isEmpty();
            cluster.remove(THROUGH, "n3");
            awaitSettled("n3", false);
            assertThat(view().getJsonArray("nodes").encode()).doesNotContain("\"n3\"");
            assertThat(view().getJsonArray("shards").encode()).doesNotContain("\"n3\"");
            assertThatThrownBy(() -> cluster.startNode(DEAD)).hasMessageContaining("it was removed");

            // The three that are left can do without one of them.
            cluster.local().kill(0);
            load.passes(500);
            cluster.startNode(0);
            load.finish("a dead node removed");
        }
    }

    private String refusal(String node) {
        try {
            return cluster.node(THROUGH).admin("DELETE", "/v1/cluster/nodes/" + node + "?dryRun=true", "");
        } catch (IOException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private void addNode() throws IOException {
        int added = cluster.local().add();
        add(added);
        cluster.startNode(added);
        awaitSettled("n4", true);
    }

    private void add(int node) {
        JsonObject body = new JsonObject()
                .put("id", "n" + (node + 1))
                .put("host", "127.0.0.1")
                .put("raftPort", cluster.local().raftPort(node));
        cluster.admin(THROUGH, "POST", "/v1/cluster/nodes", body.encode());
    }

    /**
     * Until each log has three voters, and a node votes in some of them or in none. Who votes is what the nodes last
     * told each other, so it may be older than the end of the change.
     */
    private void awaitSettled(String node, boolean votes) {
        Eventually.holds(
                () -> {
                    List<Set<String>> voters = voters();
                    return view().getJsonArray("changing").isEmpty()
                            && voters.stream().allMatch(each -> each.size() == 3)
                            && voters.stream().anyMatch(each -> each.contains(node)) == votes;
                },
                () -> "does not settle");
    }

    private JsonObject view() throws IOException {
        return new JsonObject(cluster.node(THROUGH).admin("GET", "/v1/cluster", ""));
    }

    /** Of each log. */
    private List<Set<String>> voters() throws IOException {
        List<Set<String>> voters = new ArrayList<>();
        for (Object each : view().getJsonArray("shards")) {
            JsonObject shard = (JsonObject) each;
            Set<String> nodes = new HashSet<>();
            shard.getJsonArray("replicas", new JsonArray()).stream()
                    .map(JsonObject.class::cast)
                    .filter(replica -> replica.getString("role").equals("voter"))
                    .forEach(replica -> nodes.add(replica.getString("node")));
            voters.add(nodes);
        }
        return voters;
    }
}
