package io.sluice.tenantmanager.rest;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.ControlCommand;
import io.sluice.tenantmanager.control.ControlState;
import io.sluice.tenantmanager.control.NodeCommand;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Nodes that come and go, and new shards; answered once it is decided: {@code GET /v1/cluster} tells when everything is
 * where it should be.
 */
final class NodeHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterView cluster;

    NodeHandlers(ControlState state, ChangeResponder changes, ClusterView cluster) {
        this.state = state;
        this.changes = changes;
        this.cluster = cluster;
    }

    void add(Request request) {
        JsonObject body = request.body();
        ControlCommand command =
                new NodeCommand.AddNode(body.getString("id"), body.getString("host"), body.getInteger("raftPort"));
        changes.run(request, command, done -> view());
    }

    void remove(Request request) {
        String node = request.path("node");
        String log = logWithoutMajority(node);
        if (!log.isEmpty()) {
            request.refuse(conflict(
                    log + " would lose its majority: of its other replicas too few answer. Start those nodes first"));
            return;
        }
        changes.run(request, new NodeCommand.RemoveNode(node), done -> view());
    }

    void addShard(Request request) {
        int shard = request.body().getInteger("shard");
        ClusterMap map = state.cluster();
        String obstacle =
                map.isFormed() && shard == map.replicas().size() ? obstacleToShard(map, map.nextHolders()) : "";
        if (obstacle.isEmpty()) {
            changes.run(request, new NodeCommand.AddShard(shard), done -> view());
        } else {
            request.refuse(conflict(obstacle));
        }
    }

    /** Why the nodes cannot take one more shard now, or empty. */
    String obstacleToShard(ClusterMap map, List<String> holders) {
        if (holders.stream().filter(alive()::contains).count() <= holders.size() / 2) {
            return "the shard would be held by " + holders + ", of which no majority answers: start those nodes first";
        }
        return holders.stream()
                .filter(node -> map.heldBy(node) >= cluster.mostShards(node))
                .map(node -> "the heap of node " + node + " is too small for more than " + cluster.mostShards(node)
                        + " shards: raise its SLUICE_HEAP, or lower its log.tailCacheBytes")
                .findFirst()
                .orElse("");
    }

    static Problem conflict(String why) {
        return new Problem(409, "CONFLICT", "It does not go with what exists", "", why);
    }

    private JsonObject view() {
        return new JsonObject()
                .put("changing", new JsonArray(state.cluster().unsettled()))
                .put("see", "/v1/cluster");
    }

    private String logWithoutMajority(String gone) {
        Set<String> alive = alive();
        for (ClusterView.Shard shard : cluster.shards()) {
            List<String> voters = shard.replicas().stream()
                    .filter(replica -> replica.role().equals("voter"))
                    .map(ClusterView.Replica::node)
                    .toList();
            long left = voters.stream()
                    .filter(voter -> !voter.equals(gone) && alive.contains(voter))
                    .count();
            if (voters.contains(gone) && left <= voters.size() / 2) {
                return shard.name();
            }
        }
        return "";
    }

    private Set<String> alive() {
        return cluster.nodes().stream()
                .filter(ClusterView.Node::alive)
                .map(ClusterView.Node::id)
                .collect(Collectors.toSet());
    }
}
