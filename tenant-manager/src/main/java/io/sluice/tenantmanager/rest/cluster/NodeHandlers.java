package io.sluice.tenantmanager.rest.cluster;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.balance.NodeSurvey;
import io.sluice.tenantmanager.balance.ReplicaPlanner;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that add or remove a node, or add a shard. The response is sent once the control shard has
 * accepted the change. {@code GET /v1/cluster} shows when the replicas have moved.
 */
public final class NodeHandlers {
    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterView cluster;

    public NodeHandlers(ControlState state, ChangeResponder changes, ClusterView cluster) {
        this.state = state;
        this.changes = changes;
        this.cluster = cluster;
    }

    public void add(Request request) {
        JsonObject body = request.body();
        String node = body.getString("id");
        ControlCommand command = new NodeCommand.AddNode(
                node,
                body.getString("host"),
                body.getInteger("raftPort"),
                plan(planner -> planner.adding(node, cluster.maxShards(node))));
        changes.run(request, command, done -> view());
    }

    public void remove(Request request) {
        String node = request.path("node");
        String log = logWithoutMajority(state.cluster(), nodes(false), node);
        if (!log.isEmpty()) {
            request.refuse(conflict(log
                    + " would lose its majority,"
                    + " because too few of its other replicas respond. Start those nodes first"));
            return;
        }
        changes.run(request, new NodeCommand.RemoveNode(node, plan(planner -> planner.removing(node))), done -> view());
    }

    /**
     * Returns the plan of which nodes get which replicas after the change. Returns null until the cluster enables
     * {@code PLANNED_REPLICAS}, and for a cluster of a single node, which can neither grow nor shrink.
     */
    private @Nullable ReplicaPlan plan(Function<ReplicaPlanner, ReplicaPlan> change) {
        return state.has(FormatFeature.PLANNED_REPLICAS)
                        && state.cluster().members().size() > 1
                ? change.apply(new NodeSurvey(state, cluster).planner())
                : null;
    }

    public void addShard(Request request) {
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

    /** Returns the reason why these nodes cannot take the replicas of another shard now, or an empty string. */
    String obstacleToShard(ClusterMap map, List<String> holders) {
        if (holders.stream().filter(nodes(true)::contains).count() <= holders.size() / 2) {
            return "the shard's replicas would be on " + holders
                    + ", but no majority of them responds: start those nodes first";
        }
        return holders.stream()
                .filter(node -> map.shardCountOf(node) >= cluster.maxShards(node))
                .map(node -> "the heap of node " + node + " is too small for more than " + cluster.maxShards(node)
                        + " shards: raise its SLUICE_HEAP, or lower its log.tailCacheBytes")
                .findFirst()
                .orElse("");
    }

    public static Problem conflict(String why) {
        return new Problem(409, "CONFLICT", "The request conflicts with the current state", "", why);
    }

    private JsonObject view() {
        return new JsonObject()
                .put("changing", new JsonArray(state.cluster().changing()))
                .put("see", "/v1/cluster");
    }

    /**
     * Finds a Raft log that would lose its majority if the node {@code gone} were removed. The voters come from the
     * control state, because a leader's report lags some seconds behind a change and is missing during an election.
     * Nothing is checked while replicas are being moved, because the control shard then refuses the removal anyway.
     *
     * @param silent the nodes that do not respond
     * @return the name of such a log, or an empty string
     */
    static String logWithoutMajority(ClusterMap map, Set<String> silent, String gone) {
        if (!map.unsettled().isEmpty()) {
            return "";
        }
        Predicate<List<String>> loses = voters -> voters.contains(gone)
                && voters.stream()
                                .filter(voter -> !voter.equals(gone) && !silent.contains(voter))
                                .count()
                        <= voters.size() / 2;
        if (loses.test(map.controlVoters())) {
            return ClusterMap.CONTROL;
        }
        return IntStream.range(0, map.replicas().size())
                .filter(shard -> loses.test(map.replicas().get(shard)))
                .mapToObj(ClusterMap::log)
                .findFirst()
                .orElse("");
    }

    private Set<String> nodes(boolean alive) {
        return cluster.nodes().stream()
                .filter(node -> node.alive() == alive)
                .map(ClusterView.Node::id)
                .collect(Collectors.toSet());
    }
}
