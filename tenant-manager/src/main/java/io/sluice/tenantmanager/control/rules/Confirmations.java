package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Updates the control state after data shards have confirmed {@link ShardTask}s, which are the changes that the control
 * shard's leader sends to them. New groups and queues are marked as ready, which makes them visible to clients, and
 * moved groups get their new shard.
 */
public final class Confirmations {
    private Confirmations() {}

    /**
     * @param tenants the names of the tenants that have changed
     * @param newTasks the ids of the follow-up tasks
     */
    public record Outcome(List<String> tenants, List<Long> newTasks) {}

    /** Applies the results of the tasks, and removes them. */
    public static Outcome apply(ControlState state, List<Long> taskIds) {
        Map<Long, Set<Long>> readyByGroup = new LinkedHashMap<>();
        Map<Long, ShardTask> sample = new LinkedHashMap<>();
        List<ShardTask> moved = new ArrayList<>();
        for (long id : new LinkedHashSet<>(taskIds)) {
            ShardTask task = state.task(id);
            if (task == null) {
                continue;
            }
            if (task.kind() == ShardTask.Kind.MOVE_GROUP) {
                moved.add(task);
            } else if (task.kind() == ShardTask.Kind.DEFINE_GROUP || task.kind() == ShardTask.Kind.DEFINE_QUEUE) {
                sample.put(task.groupId(), task);
                readyByGroup
                        .computeIfAbsent(task.groupId(), any -> new LinkedHashSet<>())
                        .add(task.queueId());
            }
        }
        Set<String> touched = new LinkedHashSet<>();
        for (ShardTask task : sample.values()) {
            TenantRecord tenant = state.tenant(task.tenant());
            GroupRecord group = tenant == null ? null : tenant.groups().get(task.group());
            if (tenant != null && group != null && group.id() == task.groupId()) {
                GroupRecord ready = ready(group, readyByGroup.getOrDefault(group.id(), Set.of()));
                state.put(tenant.withGroup(ready, tenant.changedMs()));
                touched.add(tenant.name());
            }
        }
        List<Long> newTasks = new ArrayList<>();
        for (ShardTask move : moved) {
            touched.add(move.tenant());
            newTasks.add(MoveRules.moved(state, move, newTasks.size()));
        }
        // The tasks are removed last, so that a thread that no longer finds a task does find its results.
        taskIds.forEach(state::removeTask);
        return new Outcome(List.copyOf(touched), List.copyOf(newTasks));
    }

    /** Marks the queues with these ids as ready. The id 0 stands for the group itself. */
    private static GroupRecord ready(GroupRecord group, Set<Long> ids) {
        TreeMap<String, QueueRecord> queues = new TreeMap<>(group.queues());
        queues.replaceAll((name, queue) -> ids.contains(queue.id()) ? queue.asReady() : queue);
        GroupRecord replaced = group.withQueues(queues);
        return ids.contains(0L) ? replaced.asReady() : replaced;
    }
}
