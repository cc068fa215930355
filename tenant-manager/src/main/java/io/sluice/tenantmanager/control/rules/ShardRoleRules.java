package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.PlacementCommand.PlaceTenant;
import io.sluice.tenantmanager.control.command.PlacementCommand.SetShardRole;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.Placements.Assignment;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that set a data shard's {@link ShardRole}, which decides which queue
 * groups the shard gets. They include giving a tenant a <em>dedicated</em> shard, which no other tenant uses, and
 * taking it away, after which the shard is a <em>spare</em>.
 */
public final class ShardRoleRules {

    private ShardRoleRules() {}

    public static @Nullable Refused setRole(ChangeSet pending, SetShardRole set) {
        int count = pending.state().cluster().usableShards();
        if (set.shard() < 0 || set.shard() >= count) {
            return Refused.notFound("there is no shard " + set.shard() + ": shards are 0 to " + (count - 1));
        }
        Assignment before = pending.placements.of(set.shard());
        if (before.role() == ShardRole.DEDICATED || set.role() == ShardRole.DEDICATED) {
            return Refused.conflict(
                    "role",
                    "shard " + set.shard() + " is " + before.describe()
                            + ": change the placement of the tenant instead");
        }
        if (set.role() != ShardRole.GENERAL && isLastGeneral(pending.state(), set.shard())) {
            return Refused.conflict(
                    "role", "shard " + set.shard() + " is the last general shard: add another one first");
        }
        assign(pending, set.shard(), Assignment.of(set.role()));
        return null;
    }

    public static @Nullable Refused place(ChangeSet pending, PlaceTenant place) {
        TenantRecord tenant = pending.state().tenant(place.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(place.tenant());
        }
        Refused refused = checkNodes(pending.state().cluster(), place);
        if (refused != null) {
            return refused;
        }
        if (place.dedicated()) {
            refused = dedicate(pending, place);
        } else {
            release(pending, tenant.name());
        }
        if (refused == null) {
            pending.tenant = tenant;
            PlacementRules.gather(pending, tenant);
        }
        return refused;
    }

    /** Returns the nodes that would replicate the shard that the command would add; empty if it would add none. */
    public static List<String> holdersOfNewShard(ControlState state, PlaceTenant place) {
        ChangeSet trial = new ChangeSet(state, 0, state.timeMs(), "");
        int next = state.cluster().replicas().size();
        ClusterMap after = place(trial, place) == null ? trial.cluster : null;
        return after == null || after.replicas().size() == next
                ? List.of()
                : after.replicas().get(next);
    }

    private static @Nullable Refused checkNodes(ClusterMap map, PlaceTenant place) {
        List<String> nodes = place.nodes();
        if (nodes.isEmpty()) {
            return null;
        }
        if (!place.dedicated()) {
            return Refused.invalid("nodes", "only a dedicated shard has named nodes: leave them out");
        }
        for (String node : nodes) {
            if (!map.staying().contains(node)) {
                return Refused.invalid("nodes", "there is no node '" + node + "': nodes are " + map.staying());
            }
        }
        int wanted = map.nextHolders().size();
        return nodes.size() == wanted && nodes.stream().distinct().count() == wanted
                ? null
                : Refused.invalid(
                        "nodes", "name one node for each replica, " + wanted + " in all and none twice; got " + nodes);
    }

    private static @Nullable Refused dedicate(ChangeSet pending, PlaceTenant place) {
        ClusterMap map = pending.state().cluster();
        int shard = freeShard(pending.state(), place);
        if (shard < 0) {
            shard = map.replicas().size();
            Refused refused =
                    NodeRules.addShardOn(pending, place.nodes().isEmpty() ? map.nextHolders() : place.nodes());
            if (refused != null) {
                return Refused.conflict("", "no shard is free, and none can be added: " + refused.message());
            }
        } else if (!place.nodes().isEmpty()) {
            pending.cluster = map.reordered(shard, place.nodes());
            NodeRules.addMoves(pending, map);
        }
        if (shard != pending.placements.dedicatedTo(place.tenant())) {
            release(pending, place.tenant());
        }
        assign(
                pending,
                shard,
                new Assignment(
                        ShardRole.DEDICATED, place.tenant(), !place.nodes().isEmpty()));
        return null;
    }

    /**
     * Returns a shard on the requested nodes that no other tenant uses: the tenant's own, a spare, or a general one.
     * Otherwise returns -1.
     */
    private static int freeShard(ControlState state, PlaceTenant place) {
        Placements placements = state.placements();
        ClusterMap map = state.cluster();
        List<Integer> candidates = new ArrayList<>(
                placements.having(ShardRole.SPARE, map.replicas().size()));
        candidates.addAll(placements.having(ShardRole.GENERAL, map.usableShards()));
        candidates.removeAll(usedByOthers(state, place.tenant()));
        candidates.add(0, placements.dedicatedTo(place.tenant()));
        return candidates.stream()
                .filter(shard -> shard >= 0 && !isLastGeneral(state, shard))
                .filter(shard ->
                        place.nodes().isEmpty() || map.replicas().get(shard).containsAll(place.nodes()))
                .findFirst()
                .orElse(-1);
    }

    /** Shards in which other tenants have groups, or to which their groups are going. */
    private static Set<Integer> usedByOthers(ControlState state, String tenant) {
        Set<Integer> used = new TreeSet<>();
        for (TenantRecord other : state.tenants().values()) {
            if (!other.name().equals(tenant)) {
                other.groups().values().forEach(group -> used.add(ShardNumbers.home(group.shard())));
                used.addAll(state.placements().targets(other.name()).values());
            }
        }
        for (ShardTask task : state.tasks().values()) {
            if (task.kind() == ShardTask.Kind.MOVE_GROUP && !task.tenant().equals(tenant)) {
                used.add(ShardNumbers.home(task.toShard()));
            }
        }
        return used;
    }

    private static boolean isLastGeneral(ControlState state, int shard) {
        return state.placements()
                .having(ShardRole.GENERAL, state.cluster().usableShards())
                .equals(List.of(shard));
    }

    /** Turns the tenant's dedicated shard, if it has one, into a spare. */
    static void release(ChangeSet pending, String tenant) {
        int shard = pending.placements.dedicatedTo(tenant);
        if (shard >= 0) {
            assign(pending, shard, Assignment.of(ShardRole.SPARE));
        }
    }

    /**
     * Gives an undeleted tenant its dedicated shard back if that is free, and moves its groups out of shards that are
     * reserved for others.
     */
    static void reclaim(ChangeSet pending, TenantRecord tenant, int shard, boolean pinned) {
        boolean free = pending.placements.of(shard).role() == ShardRole.SPARE
                && !usedByOthers(pending.state(), tenant.name()).contains(shard);
        if (free) {
            assign(pending, shard, new Assignment(ShardRole.DEDICATED, tenant.name(), pinned));
        }
        boolean misplaced = tenant.groups().values().stream()
                .map(group ->
                        pending.placements.of(ShardNumbers.home(group.shard())).role())
                .anyMatch(role -> role == ShardRole.DEDICATED || role == ShardRole.SPARE);
        if (free || misplaced) {
            PlacementRules.gather(pending, tenant);
        }
    }

    /** Refuses to remove a node that a tenant's placement names. */
    static @Nullable Refused refuseRemoval(ControlState state, String node) {
        for (int shard : state.placements().shards().keySet()) {
            Assignment use = state.placements().of(shard);
            if (use.pinned() && state.cluster().replicas().get(shard).contains(node)) {
                return Refused.conflict(
                        "",
                        "the placement of tenant '" + use.tenant() + "' names node " + node
                                + ": set it with other nodes, or without any, first");
            }
        }
        return null;
    }

    private static void assign(ChangeSet pending, int shard, Assignment after) {
        Assignment before = pending.placements.of(shard);
        if (!before.equals(after)) {
            pending.placements = pending.placements.with(shard, after);
            pending.changes.add(Change.update("role of " + ClusterMap.log(shard), before.describe(), after.describe()));
        }
    }
}
