package io.sluice.tenantmanager.rest.cluster;

import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.rules.RoleRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;

/** The placement of tenants and the roles of shards. */
public final class PlacementHandlers {

    private final ControlState state;
    private final ChangeResponder changes;
    private final NodeHandlers nodes;

    public PlacementHandlers(ControlState state, ChangeResponder changes, NodeHandlers nodes) {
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
        PlacementCommand.PlaceTenant command = new PlacementCommand.PlaceTenant(
                request.path("tenant"),
                role(body) == ShardRole.DEDICATED,
                body.getJsonArray("nodes", new JsonArray()).stream()
                        .map(String::valueOf)
                        .toList());
        List<String> holders = RoleRules.holdersOfNewShard(state, command);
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
                .put("status", task == null ? "ready" : "pending");
        if (shard >= 0) {
            view.put("shard", shard)
                    .put("nodes", new JsonArray(state.cluster().replicas().get(shard)))
                    .put("pinned", placements.of(shard).pinned());
        }
        return task == null ? view : view.put("next", task.describe()).put("stalled", task.isStalled());
    }
}
