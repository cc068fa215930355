package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.rules.ShardRoleRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Handles the requests that show and change a tenant's <em>placement</em>, and that set a shard's role. A tenant's
 * queue groups are either on <em>general</em> shards, which tenants share, or on one shard that is <em>dedicated</em>
 * to it. A dedicated shard is <em>pinned</em> if the operator has chosen the nodes of its replicas.
 */
public final class PlacementHandlers {

    private static final String PINNED = "pinned";

    private final ControlState state;
    private final ChangeResponder changes;
    private final NodeHandlers nodes;
    private final LongSupplier staleMs;

    /** @param staleMs returns the age of this node's control state while that is stale, and otherwise 0 */
    public PlacementHandlers(ControlState state, ChangeResponder changes, NodeHandlers nodes, LongSupplier staleMs) {
        this.staleMs = staleMs;
        this.state = state;
        this.changes = changes;
        this.nodes = nodes;
    }

    public void get(Request request) {
        TenantRecord tenant = request.tenant(state);
        request.answer(200, view(tenant.name()));
    }

    public void put(Request request) {
        JsonObject body = request.body();
        boolean dedicated = role(body) == ShardRole.DEDICATED;
        List<String> named = nodesOf(body);
        if (body.containsKey(PINNED)) {
            if (staleMs.getAsLong() > 0) {
                throw new Declined(Problem.unavailable("this node may have missed a change of the placement, so"
                        + " nothing was changed: send the request again, or to another node"));
            }
            JsonObject now = view(request.tenant(state).name());
            named = pinnedNodes(body, now);
            boolean same = body.getString("role").equals(now.getString("role"))
                    && named.equals(now.getBoolean(PINNED) ? nodesOf(now) : List.of());
            // Skip the command: it would move all groups of the tenant together, and so undo the operator's moves of
            // single groups.
            if (same && !now.getBoolean("stalled", false)) {
                changes.unchanged(request, now.getString("status").equals("ready") ? 200 : 202, now);
                return;
            }
        }
        place(request, new PlacementCommand.PlaceTenant(request.path("tenant"), dedicated, named));
    }

    /**
     * Returns the nodes to pin the shard to, or an empty list. A body may repeat the current nodes without pinning
     * them, because a response also lists the nodes of an unpinned dedicated shard.
     */
    private static List<String> pinnedNodes(JsonObject body, JsonObject now) {
        List<String> listed = nodesOf(body);
        boolean pins = body.getBoolean(PINNED) && role(body) == ShardRole.DEDICATED;
        if (pins && listed.isEmpty()) {
            throw Declined.invalid("nodes", "a pinned shard needs its nodes: name them, or set 'pinned' to false");
        } else if (!pins && !listed.isEmpty() && !listed.equals(nodesOf(now))) {
            throw Declined.invalid(
                    "nodes", "only a dedicated shard with 'pinned' true has named nodes: set that, or leave them out");
        }
        return pins ? listed : List.of();
    }

    private static List<String> nodesOf(JsonObject placement) {
        return placement.getJsonArray("nodes", new JsonArray()).stream()
                .map(String::valueOf)
                .toList();
    }

    private void place(Request request, PlacementCommand.PlaceTenant command) {
        List<String> holders = ShardRoleRules.holdersOfNewShard(state, command);
        String obstacle = holders.isEmpty() ? "" : nodes.obstacleToShard(state.cluster(), holders);
        if (obstacle.isEmpty()) {
            changes.run(request, command, done -> view(command.tenant()));
        } else {
            request.refuse(NodeHandlers.conflict("no shard is free, and none can be added: " + obstacle));
        }
    }

    public void setRole(Request request) {
        JsonObject body = request.body();
        PlacementCommand.SetShardRole command = new PlacementCommand.SetShardRole(body.getInteger("shard"), role(body));
        changes.run(request, command, done -> new JsonObject());
    }

    private static ShardRole role(JsonObject body) {
        return ShardRole.valueOf(body.getString("role").toUpperCase(Locale.ROOT));
    }

    private JsonObject view(String tenant) {
        Placements placements = state.placements();
        int shard = placements.dedicatedTo(tenant);
        PlacementTask task = placements.tasks().get(tenant);
        JsonObject view = new JsonObject()
                .put("tenant", tenant)
                .put("role", (shard < 0 ? ShardRole.GENERAL : ShardRole.DEDICATED).label())
                .put("status", task == null ? "ready" : "pending")
                .put(PINNED, shard >= 0 && placements.of(shard).pinned());
        if (shard >= 0) {
            view.put("shard", shard)
                    .put("nodes", new JsonArray(state.cluster().replicas().get(shard)));
        }
        return task == null ? view : view.put("next", task.describe()).put("stalled", task.isStalled());
    }
}
