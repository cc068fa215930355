package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.DeletedItems;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes the queue definitions in the control state and in the data shards agree after an offline recovery, in which
 * each of their logs may have lost its last entries. It replaces all open {@link ShardTask}s by new ones. These create
 * the groups and queues that only the control state has, and delete those that only a shard has.
 *
 * <p>It runs after {@code MembershipReset}, which raises the control log's index above any that the shards have seen,
 * so that they do not ignore the new tasks as outdated. <em>Confined to:</em> one thread.
 */
public final class DefinitionAlignment {
    private final ControlState state;
    private final Map<Long, SurvivingGroup> unclaimed = new TreeMap<>();
    private final List<String> losses = new ArrayList<>();
    private final Set<Long> keptQueueIds = new TreeSet<>();

    private DefinitionAlignment(ControlState state) {
        this.state = state;
    }

    /**
     * Aligns the state with the groups that the surviving logs contain. Returns a description of each loss, for the
     * operator.
     */
    public static List<String> align(ControlState state, List<SurvivingGroup> found) {
        DefinitionAlignment alignment = new DefinitionAlignment(state);
        found.forEach(group -> alignment.unclaimed.put(group.groupId(), group));
        state.tasks().keySet().forEach(state::removeTask);
        state.tenants().values().forEach(tenant -> state.put(alignment.align(tenant)));
        Offboarding offboarding = state.offboarding();
        offboarding.kept().values().forEach(kept -> offboarding.keep(kept.with(alignment.align(kept.record()))));
        for (SurvivingGroup unknown : alignment.unclaimed.values()) {
            long count = unknown.queues().values().stream()
                    .mapToLong(SurvivingGroup.Defined::messageCount)
                    .sum();
            alignment.delete(unknown, 0, unknown.name(), count);
        }
        state.verify();
        return alignment.losses;
    }

    private ChangeSet next() {
        state.advance(state.lastIndex() + 1, state.timeMs());
        return ChangeSet.afterEntry(state);
    }

    private TenantRecord align(TenantRecord tenant) {
        alignSubscriptions(tenant);
        state.offboarding().items().of(tenant.id()).values().stream()
                .filter(item -> !item.isSubscription())
                .forEach(item -> align(tenant, item));
        SortedMap<String, GroupRecord> groups = new TreeMap<>(tenant.groups());
        groups.replaceAll((name, group) -> {
            SurvivingGroup found = unclaimed.remove(group.id());
            return found == null ? recreate(tenant, group) : align(tenant, group.inShard(found.shard()), found);
        });
        return tenant.withGroups(groups, tenant.changedMs());
    }

    /**
     * Aligns soft-deleted subscriptions. One that is soft-deleted in a shard but not in the control state is undeleted,
     * because the control shard may have accepted an undelete that had not yet reached that shard.
     */
    private void alignSubscriptions(TenantRecord tenant) {
        DeletedItems items = state.offboarding().items();
        Set<Long> found = new TreeSet<>();
        List<GroupRecord> groups = new ArrayList<>(tenant.groups().values());
        items.of(tenant.id()).values().stream()
                .filter(item -> !item.isSubscription())
                .forEach(item -> groups.addAll(item.parts()));
        for (GroupRecord group : groups) {
            SurvivingGroup surviving = unclaimed.get(group.id());
            for (QueueRecord queue : group.queues().values()) {
                SurvivingGroup.Defined defined =
                        surviving == null ? null : surviving.queues().get(queue.id());
                if (surviving != null && defined != null) {
                    found.addAll(defined.keptSubscriptions().keySet());
                    undeleteUnknown(tenant, new QueuePart(group.inShard(surviving.shard()), queue), defined);
                }
            }
        }
        for (DeletedItem item : items.of(tenant.id()).values()) {
            if (item.isSubscription() && !found.contains(item.id())) {
                losses.add("deleted " + item.describe() + " of tenant " + tenant.name()
                        + " is kept in no surviving log: it cannot be undeleted, but may still exist");
                items.remove(item);
            }
        }
    }

    private void undeleteUnknown(TenantRecord tenant, QueuePart part, SurvivingGroup.Defined defined) {
        defined.keptSubscriptions().forEach((id, name) -> {
            if (!state.offboarding().items().of(tenant.id()).containsKey(id)) {
                losses.add("the deletion of subscription '" + name + "' of queue " + tenant.name() + "/"
                        + part.address() + " is not on record: it is undeleted");
                ChangeSet pending = next();
                var as = new DurablePage.Durable(
                        name, /* filter= */ "", /* where= */ "", /* expireAfterMs= */ 0, /* paused= */ false);
                SubscriptionDeleteRules.addTask(
                        pending, tenant, part, SoftDeleteSubscriptionCommand.Step.UNDELETE, id, as);
                pending.commit();
            }
        });
    }

    /**
     * Sends a soft deletion to the shards again, or drops the item's record if they lack one of its partitions. A
     * soft-deleted queue is aligned before its soft-deleted group, because it was deleted first.
     */
    private void align(TenantRecord tenant, DeletedItem item) {
        List<GroupRecord> parts = new ArrayList<>();
        for (GroupRecord part : item.parts()) {
            SurvivingGroup found = unclaimed.get(part.id());
            if (found == null
                    || !part.queues().values().stream()
                            .allMatch(queue -> found.queues().containsKey(queue.id()))) {
                losses.add("deleted " + item.describe() + " of tenant " + tenant.name()
                        + " is not whole in the surviving logs: it cannot be undeleted");
                state.offboarding().items().remove(item);
                return;
            }
            parts.add(part.inShard(found.shard()));
        }
        ChangeSet pending = next();
        for (GroupRecord part : parts) {
            pending.keepDeleted(tenant, part, item.isGroup() ? null : item.queueIn(part));
            if (item.isGroup()) {
                unclaimed.remove(part.id());
            } else {
                keptQueueIds.add(item.queueIn(part).id());
            }
        }
        pending.commit();
        state.offboarding().items().put(item.with(parts));
    }

    /**
     * Recreates a group that no shard has. A group on disk gets a new id, because its shard may have deleted or moved
     * the group, and would then not accept the old id again.
     */
    private GroupRecord recreate(TenantRecord tenant, GroupRecord group) {
        if (ShardNumbers.isMemoryShard(group.shard())) {
            // A deleted tenant has no groups in memory.
            return state.offboarding().kept().containsKey(tenant.id()) ? group : define(tenant, group);
        }
        losses.add("group " + tenant.name() + "/" + group.name() + " is in no surviving log: it starts empty");
        return define(
                tenant,
                new GroupRecord(
                        next().nextId(),
                        group.name(),
                        group.form(),
                        group.shard(),
                        /* ready= */ false,
                        group.queues()));
    }

    private GroupRecord align(TenantRecord tenant, GroupRecord group, SurvivingGroup found) {
        String path = tenant.name() + "/" + group.name() + "/";
        Map<Long, SurvivingGroup.Defined> left = new TreeMap<>(found.queues());
        SortedMap<String, QueueRecord> queues = new TreeMap<>(group.queues());
        boolean agrees = group.ready() && !found.hasKept();
        for (QueueRecord queue : group.queues().values()) {
            SurvivingGroup.Defined surviving = left.remove(queue.id());
            agrees &= surviving != null && queue.ready() && surviving.controlIndex() == queue.revision();
            if (surviving == null) {
                losses.add("queue " + path + queue.name() + " is in no surviving log: it starts empty");
                long id = next().nextId();
                queues.put(
                        queue.name(),
                        new QueueRecord(
                                        id,
                                        queue.name(),
                                        queue.options(),
                                        queue.labels(),
                                        state.lastIndex(),
                                        /* ready= */ false)
                                .withMergesInto(queue.mergesInto()));
            } else if (surviving.controlIndex() > queue.revision()) {
                losses.add("queue " + path + queue.name() + " may go back to earlier options");
            }
        }
        left.keySet().removeAll(keptQueueIds);
        left.forEach((id, queue) -> delete(found, id, path + queue.name(), queue.messageCount()));
        return agrees ? group : define(tenant, group.withQueues(queues));
    }

    private GroupRecord define(TenantRecord tenant, GroupRecord group) {
        ChangeSet pending = next();
        SortedMap<String, QueueRecord> queues = new TreeMap<>(group.queues());
        queues.replaceAll((name, queue) -> queue.withOptions(queue.options(), pending.index()));
        pending.defineGroup(tenant, group);
        queues.values().forEach(queue -> pending.defineQueue(tenant, group, queue));
        pending.commit();
        return group.withQueues(queues);
    }

    /** @param queueId 0 for the whole group */
    private void delete(SurvivingGroup group, long queueId, String name, long messageCount) {
        losses.add((queueId == 0 ? "group " : "queue ") + name + " has no definition: it is deleted with its "
                + messageCount + " messages");
        state.put(new ShardTask(
                next().nextId(),
                queueId == 0 ? ShardTask.Kind.DELETE_GROUP : ShardTask.Kind.DELETE_QUEUE,
                group.shard(),
                group.tenantId(),
                "",
                group.groupId(),
                name,
                GroupForm.WORK,
                state.lastIndex(),
                queueId,
                "",
                QueueOptions.DEFAULT,
                /* deadLetterQueueId= */ 0,
                state.timeMs(),
                /* toShard= */ 0,
                /* subscription= */ null,
                /* mergesInto= */ null));
    }
}
