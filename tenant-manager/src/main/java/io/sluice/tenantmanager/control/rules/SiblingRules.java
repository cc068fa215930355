package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates and deletes the queue groups that store the partitions of queues. Users define only the <em>home
 * group</em>, such as {@code orders}, which has partition 0 of each queue. The <em>sibling group</em> {@code orders~N}
 * has partition N of each queue with more than N partitions, and can be in another data shard.
 */
final class SiblingRules {
    private SiblingRules() {}

    /** Refuses a request that defines a sibling directly. A sibling may be moved, but its definition is derived. */
    static @Nullable Refused refuseDefinition(String group, String field) {
        return Partitions.numberIn(group) == Partitions.ALL
                ? null
                : Refused.invalid(
                        field,
                        "'" + group + "' addresses a partition, which has no definition of its own: change group '"
                                + Partitions.home(group) + "'");
    }

    /** Creates, changes and deletes siblings in the change set's tenant, so that they agree with their home group. */
    static @Nullable Refused follow(ChangeSet pending, String home, String field) {
        TenantRecord tenant = Objects.requireNonNull(pending.tenant);
        GroupRecord group = tenant.groups().get(home);
        List<QueueRecord> wanted = group == null
                ? List.of()
                : group.queues().values().stream()
                        .filter(queue -> queue.partitions() > 1)
                        .toList();
        Refused refused = refuseDefinition(home, field);
        refused = refused == null ? checkBounds(pending, tenant, field) : refused;
        if (refused != null) {
            return refused;
        }
        SortedMap<String, GroupRecord> groups = new TreeMap<>(tenant.groups());
        for (int partition = 1; partition < Partitions.MAX_COUNT; partition++) {
            String name = Partitions.group(home, partition);
            GroupRecord before = groups.get(name);
            wanted = having(partition, wanted);
            if (group != null
                    && (!wanted.isEmpty() || before != null && containsSoftDeleted(pending, tenant, before))) {
                GroupRecord base = before == null ? make(pending, tenant, group, name) : before;
                groups.put(name, align(pending, tenant, base, wanted));
            } else if (before == null) {
                break;
            } else {
                Refused moving = MoveRules.refuseWhileMoving(pending.state(), before);
                if (moving != null) {
                    return moving;
                }
                pending.deleteGroup(tenant, before);
                groups.remove(name);
            }
        }
        if (!groups.equals(tenant.groups())) {
            pending.tenant = tenant.withGroups(groups, pending.timeMs());
        }
        return null;
    }

    /** Returns whether a sibling contains a partition of a soft-deleted queue. It then stays, even without queues. */
    private static boolean containsSoftDeleted(ChangeSet pending, TenantRecord tenant, GroupRecord sibling) {
        return pending.keptParts != null
                || !SoftDeleteRules.queuesIn(pending, tenant, sibling).isEmpty();
    }

    private static List<QueueRecord> having(int partition, List<QueueRecord> queues) {
        return queues.stream().filter(queue -> queue.partitions() > partition).toList();
    }

    /**
     * Checks the fixed limits of the control state, which count each partition and each sibling. Quotas count a queue
     * only once.
     */
    private static @Nullable Refused checkBounds(ChangeSet pending, TenantRecord tenant, String field) {
        if (!pending.state().has(FormatFeature.PARTITIONS)) {
            return null;
        }
        long groups = 0;
        long partitions = 0;
        for (GroupRecord group : tenant.homeGroups().values()) {
            IntSummaryStatistics counts = group.queues().values().stream()
                    .mapToInt(QueueRecord::partitions)
                    .summaryStatistics();
            groups += Math.max(1, counts.getMax());
            partitions += counts.getSum();
        }
        if (groups > Bounds.GROUPS_PER_TENANT || partitions > Bounds.QUEUES_PER_TENANT) {
            return Refused.quota(
                    field + "partitions",
                    "with its partitions, tenant '" + tenant.name() + "' would have " + partitions + " queues in "
                            + groups + " groups; at most " + Bounds.QUEUES_PER_TENANT + " in "
                            + Bounds.GROUPS_PER_TENANT + " are possible: use fewer partitions");
        }
        return pending.tasks.size() > 2 * Bounds.DEFINITIONS_PER_COMMAND
                ? Refused.invalid(field + "partitions", "this request changes too many partitions: split it")
                : null;
    }

    private static GroupRecord make(ChangeSet pending, TenantRecord tenant, GroupRecord home, String name) {
        GroupForm kind = PlacementRules.hasStream(home) ? GroupForm.STREAM : home.form();
        int shard = PlacementRules.shardOfNew(
                pending,
                tenant,
                new ControlCommand.GroupSpec(name, kind, List.of()),
                pending.state().cluster().usableShards());
        GroupRecord made =
                new GroupRecord(pending.nextId(), name, home.form(), shard, /* ready= */ false, new TreeMap<>());
        pending.defineGroup(tenant, made);
        return made;
    }

    /** Gives a sibling the queues and options of its home group. Labels stay with partition 0. */
    private static GroupRecord align(
            ChangeSet pending, TenantRecord tenant, GroupRecord before, List<QueueRecord> wanted) {
        SortedMap<String, QueueRecord> queues = new TreeMap<>();
        List<QueueRecord> changed = new ArrayList<>();
        for (QueueRecord first : wanted) {
            QueueRecord queue = before.queues().get(first.name());
            if (queue == null) {
                queue = new QueueRecord(
                                pending.nextId(),
                                first.name(),
                                first.options(),
                                new TreeMap<>(),
                                pending.index(),
                                /* ready= */ false)
                        .withMergesInto(first.mergesInto());
                changed.add(queue);
            } else if (!queue.options().equals(first.options())) {
                queue = queue.withOptions(first.options(), pending.index());
                changed.add(queue);
            }
            queues.put(queue.name(), queue);
        }
        GroupRecord after = before.withQueues(queues);
        pending.touchedGroups.add(after.id());
        pending.defineQueues(tenant, after, changed);
        before.queues().values().stream()
                .filter(queue -> !queues.containsKey(queue.name()))
                .forEach(queue -> pending.deleteQueue(tenant, before, queue));
        PlacementRules.followStreams(pending, tenant, before, after);
        return after;
    }
}
