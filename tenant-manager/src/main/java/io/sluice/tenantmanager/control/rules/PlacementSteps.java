package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Starts the planned moves of queue groups between data shards, one at a time for each tenant. A tenant's remaining
 * moves are in its {@link PlacementTask}, and the control state machine calls {@link #advance} after every log entry.
 * The progress is thus replicated state, so a new leader has nothing to recover.
 */
public final class PlacementSteps {

    /** A rebalance starts no move while this many tenants have one, since copies compete with clients for disks. */
    private static final int MAX_MOVING_TENANTS = 2;

    private PlacementSteps() {}

    /**
     * Removes the planned moves of groups that have arrived or were deleted. Then starts the next move of each tenant
     * that has none running, unless its task is stalled or must wait.
     */
    public static void advance(ControlState state) {
        if (state.placements().tasks().isEmpty()) {
            return;
        }
        Set<String> moving = state.tasks().values().stream()
                .filter(ShardTask::moves)
                .map(ShardTask::tenant)
                .collect(Collectors.toCollection(HashSet::new));
        state.placements().tasks().forEach((name, task) -> advance(state, name, task, moving));
    }

    private static void advance(ControlState state, String name, PlacementTask before, Set<String> movingTenants) {
        boolean moving = movingTenants.contains(name);
        TenantRecord tenant = state.tenant(name);
        SortedMap<String, Integer> left = new TreeMap<>(before.targets());
        before.targets().forEach((groupName, shard) -> {
            GroupRecord group = tenant == null ? null : tenant.groups().get(groupName);
            if (group == null || (!moving && ShardNumbers.home(group.shard()) == shard)) {
                left.remove(groupName);
            }
        });
        PlacementTask task = before;
        if (left.size() < before.targets().size()) {
            task = before.reducedTo(left);
            state.placements(state.placements().with(name, task));
        }
        boolean waits = task.rebalances()
                && (movingTenants.size() >= MAX_MOVING_TENANTS
                        || !state.cluster().changing().isEmpty());
        if (tenant == null || moving || waits || left.isEmpty() || task.isStalled()) {
            return;
        }
        GroupRecord group = Objects.requireNonNull(tenant.groups().get(left.firstKey()));
        if (group.ready() && task.nextShard() < state.cluster().usableShards()) {
            ChangeSet step = ChangeSet.afterEntry(state);
            step.moveGroup(tenant, group, GroupStorage.of(group.shard()).in(task.nextShard()));
            step.commit();
            movingTenants.add(name);
        }
    }

    /** Counts a cancelled move as a failure of its tenant's placement task, if the move belongs to that task. */
    static void calledOff(ChangeSet pending, ShardTask move, String why) {
        PlacementTask task = pending.placements.tasks().get(move.tenant());
        if (task != null && task.targets().getOrDefault(move.group(), -1) == ShardNumbers.home(move.toShard())) {
            pending.placements = pending.placements.with(move.tenant(), task.failed(why));
        }
    }
}
