package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.balance.GroupPlanner;
import io.sluice.tenantmanager.balance.NodeSurvey;
import io.sluice.tenantmanager.balance.ReplicaPlanner;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.usage.GroupLoad;
import io.sluice.tenantmanager.usage.UsageUnavailable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Handles the requests that plan, start and stop a rebalance, and that show its progress. A <em>rebalance</em> evens
 * out the load: it moves shard replicas between nodes, and queue groups between shards. A dry run returns the plan
 * without starting it.
 */
public final class RebalanceHandlers {
    /**
     * About this many groups move in one rebalance. That limits the size of its entry in the control log, and the work
     * that the control shard does for pending moves after each later entry.
     */
    private static final int MAX_GROUPS = 1_000;

    private final ControlState state;
    private final ChangeResponder changes;
    private final ClusterView cluster;
    private final DataShards shards;
    private final NodeSurvey survey;

    public RebalanceHandlers(ControlState state, ChangeResponder changes, ClusterView cluster, DataShards shards) {
        this.state = state;
        this.changes = changes;
        this.cluster = cluster;
        this.shards = shards;
        this.survey = new NodeSurvey(state, cluster);
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("getRebalance", request -> request.answer(200, progress()));
        handlers.put("rebalance", this::begin);
        handlers.put(
                "stopRebalance",
                request -> changes.run(
                        request, new PlacementCommand.Rebalance(null, List.of()), done -> new JsonObject()));
    }

    private JsonObject progress() {
        ClusterMap map = state.cluster();
        int groupCount = 0;
        JsonArray stalled = new JsonArray();
        for (Map.Entry<String, PlacementTask> each : state.placements().tasks().entrySet()) {
            PlacementTask task = each.getValue();
            if (task.rebalances() && task.isStalled()) {
                stalled.add(each.getKey() + ": " + task.describe());
            } else if (task.rebalances()) {
                groupCount += task.targets().size();
            }
        }
        Map<String, List<String>> holders = map.votersByLog();
        holders.remove(ClusterMap.CONTROL);
        long leaderCount = cluster.shards().stream()
                .filter(shard -> holders.getOrDefault(shard.name(), List.of(shard.leader()))
                                .indexOf(shard.leader())
                        != 0)
                .count();
        return new JsonObject()
                .put("running", groupCount > 0 || !map.changing().isEmpty())
                .put("changing", new JsonArray(map.changing()))
                .put("groupsLeft", groupCount)
                .put("leadersLeft", leaderCount)
                .put("stalled", stalled);
    }

    private void begin(Request request) {
        String obstacle = survey.obstacle();
        if (progress().getBoolean("running")) {
            request.refuse(NodeHandlers.conflict("replicas or groups are being moved: wait until GET"
                    + " /v1/cluster/rebalance no longer shows 'running'"));
        } else if (!obstacle.isEmpty()) {
            request.refuse(Problem.unavailable(obstacle + ": try again when the cluster is ready"));
        } else {
            try {
                begin(request, GroupLoad.measure(shards, cluster.nowMs()));
            } catch (UsageUnavailable silent) {
                request.refuse(
                        Problem.unavailable("a shard did not report its load: try again when all shards have leaders"));
            }
        }
    }

    private void begin(Request request, Function<GroupRecord, GroupLoad> loads) {
        ReplicaPlanner replicas = survey.planner();
        ClusterMap outcome = replicas.outcome();
        GroupPlanner groups = new GroupPlanner(state, loads, shard -> survey.roomBytes(outcome, shard));
        boolean split = request.isTrue("splitTenants");
        List<GroupPlanner.Move> all = groups.plan(split);
        // The list is cut between two tenants, so it may exceed MAX_GROUPS.
        String last = all.isEmpty()
                ? ""
                : all.get(Math.min(all.size(), MAX_GROUPS) - 1).target().tenant();
        List<GroupPlanner.Move> moves = all.stream()
                .filter(move -> move.target().tenant().compareTo(last) <= 0)
                .toList();
        JsonArray notes = new JsonArray();
        if (moves.size() < all.size()) {
            notes.add((all.size() - moves.size()) + " more groups are left for another rebalance.");
        }
        if (all.isEmpty() && !split && !groups.plan(true).isEmpty()) {
            notes.add("Only separating the groups of a tenant would help (--split-tenants)."
                    + " Its transactions could then no longer ack across those groups.");
        }
        cluster.nodes().stream()
                .filter(node -> !replicas.maxShardsByNode().containsKey(node.id()))
                .forEach(node -> notes.add("Node " + node.id()
                        + " gets no replicas, since it does not respond or is short of disk space."));
        JsonObject view = new JsonObject()
                .put("dryRun", request.dryRun())
                .put("replicas", differences(replicas.map(), outcome))
                .put("groups", Views.array(moves, RebalanceHandlers::view))
                .put("notes", notes);
        if (request.dryRun()) {
            request.answer(200, view.put("changes", new JsonArray()));
            return;
        }
        ReplicaPlan first = replicas.next();
        changes.run(
                request,
                new PlacementCommand.Rebalance(
                        first.changes(replicas.map()) ? first : null,
                        moves.stream().map(GroupPlanner.Move::target).toList()),
                done -> view);
    }

    private static JsonArray differences(ClusterMap before, ClusterMap after) {
        JsonArray rows = new JsonArray();
        Map<String, List<String>> wanted = after.votersByLog();
        before.votersByLog().forEach((log, from) -> {
            List<String> to = wanted.getOrDefault(log, from);
            if (!to.equals(from)) {
                rows.add(JsonObject.of("log", log, "from", new JsonArray(from), "to", new JsonArray(to)));
            }
        });
        return rows;
    }

    private static JsonObject view(GroupPlanner.Move move) {
        PlacementCommand.GroupTarget target = move.target();
        return JsonObject.of(
                        "tenant", target.tenant(), "group", target.group(), "from", target.from(), "to", target.to())
                .put("storedBytes", move.storedBytes())
                .put("reason", move.reason().name().toLowerCase(Locale.ROOT));
    }
}
