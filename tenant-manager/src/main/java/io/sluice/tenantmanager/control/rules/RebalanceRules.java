package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control command that starts a rebalance, which evens out the load by moving queue groups
 * between shards and replicas between nodes. The command carries the planned moves, and is refused if they no longer
 * fit the state. {@link PlacementSteps} then starts the moves of the groups.
 */
public final class RebalanceRules {
    private RebalanceRules() {}

    public static @Nullable Refused begin(ChangeSet pending, PlacementCommand.Rebalance rebalance) {
        SortedMap<String, PlacementTask> tasks = new TreeMap<>(pending.placements.tasks());
        if (tasks.values().removeIf(PlacementTask::rebalances)) {
            pending.changes.add(Change.delete("rest of the last rebalance"));
        }
        Map<String, SortedMap<String, Integer>> targets = new TreeMap<>();
        for (PlacementCommand.GroupTarget move : rebalance.groups()) {
            if (tasks.containsKey(move.tenant()) || !isValid(pending, move)) {
                return NodeRules.outdated();
            }
            targets.computeIfAbsent(move.tenant(), any -> new TreeMap<>()).put(move.group(), move.to());
            pending.changes.add(Change.update(
                    Change.SHARD_OF + move.tenant() + ":" + move.group(),
                    String.valueOf(move.from()),
                    String.valueOf(move.to())));
        }
        targets.forEach((tenant, groups) -> tasks.put(
                tenant,
                new PlacementTask(
                        groups, pending.timeMs(), /* failureCount= */ 0, /* failure= */ "", /* rebalance= */ true)));
        pending.placements = new Placements(pending.placements.shards(), tasks);
        return rebalance.plan() == null ? null : NodeRules.place(pending, rebalance.plan());
    }

    private static boolean isValid(ChangeSet pending, PlacementCommand.GroupTarget move) {
        TenantRecord tenant = pending.state().tenant(move.tenant());
        GroupRecord group = tenant == null ? null : tenant.groups().get(move.group());
        return group != null
                && ShardNumbers.home(group.shard()) == move.from()
                && move.to() < pending.state().cluster().usableShards()
                && pending.placements.of(move.from()).equals(pending.placements.of(move.to()));
    }
}
