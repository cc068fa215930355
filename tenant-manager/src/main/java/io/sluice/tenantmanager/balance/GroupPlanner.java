package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.usage.GroupLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntToLongFunction;

/**
 * Plans a rebalance: which queue groups should move to which data shards, to spread partitions and to even out traffic
 * and stored bytes. A group stays among the shards of its {@link ShardRole}, so the general shards and the shards for
 * streams are balanced separately, each by a {@link ShardPool}. It changes nothing.
 *
 * @param roomBytes how much more each shard may store; negative if it accepts no groups
 */
public record GroupPlanner(ControlState state, Function<GroupRecord, GroupLoad> loads, IntToLongFunction roomBytes) {
    /** Why a group moves. */
    public enum Reason {
        /** To separate partitions of one queue that share a shard. */
        PARTITIONS,
        /** Its shard has too much traffic. */
        BUSY,
        /** Its shard stores too many bytes. */
        FULL
    }

    /** One group of a plan. */
    public record Move(PlacementCommand.GroupTarget target, long storedBytes, Reason reason) {}

    /**
     * Returns the moves, sorted by tenant.
     *
     * @param splitTenants whether groups of a tenant that share a shard may be separated
     */
    public List<Move> plan(boolean splitTenants) {
        Placements placements = state.placements();
        Set<String> busyTenants = new HashSet<>();
        state.tasks().values().stream().filter(ShardTask::moves).forEach(task -> busyTenants.add(task.tenant()));
        placements.tasks().forEach((tenant, task) -> {
            if (!task.rebalances()) {
                busyTenants.add(tenant);
            }
        });
        List<GroupBundle> bundles = new ArrayList<>();
        state.tenants()
                .forEach((name, tenant) ->
                        bundles.addAll(GroupBundle.of(tenant, loads, splitTenants, !busyTenants.contains(name))));
        List<Move> moves = new ArrayList<>();
        for (ShardRole role : List.of(ShardRole.GENERAL, ShardRole.KEEP)) {
            List<Integer> shards = placements.having(role, state.cluster().usableShards());
            for (ShardPool.Placed placed : new ShardPool(shards, bundles, roomBytes).balance()) {
                GroupBundle bundle = placed.bundle();
                bundle.groups()
                        .forEach(group -> moves.add(new Move(
                                new PlacementCommand.GroupTarget(
                                        bundle.tenant(), group.name(), bundle.shard(), placed.shard()),
                                loads.apply(group).storedBytes(),
                                placed.reason())));
            }
        }
        moves.sort(Comparator.comparing(move -> move.target().tenant()));
        return moves;
    }
}
