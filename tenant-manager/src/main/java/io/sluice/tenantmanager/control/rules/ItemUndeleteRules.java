package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.queues.PoisonRules;
import io.sluice.tenantmanager.control.queues.QueueRules;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the undelete of an <em>item</em>: a queue or group that was soft-deleted, so that its data
 * shard still retains its messages. The item gets its former ids back, which connects its new definition to those
 * messages.
 */
final class ItemUndeleteRules {
    private ItemUndeleteRules() {}

    static @Nullable Refused undelete(
            ChangeSet pending, TenantRecord tenant, DeletedItem item, SoftDeleteCommand.UndeleteItem to) {
        SortedMap<String, GroupRecord> groups = new TreeMap<>(tenant.groups());
        Refused refused = item.isGroup()
                ? addGroup(pending, tenant, item, to.group(), groups)
                : addQueue(pending, tenant, item, to, groups);
        if (refused != null) {
            return refused;
        }
        GroupRecord home = Objects.requireNonNull(groups.get(to.group()));
        refused = GroupRules.check(pending, tenant, home, item.isGroup() ? Map.of() : Map.of(to.queue(), 0), "");
        refused = refused == null ? QueueRules.checkLabels(tenant, home, "") : refused;
        if (refused != null) {
            return new Refused(refused.reason(), "", refused.message());
        }
        TenantRecord after = tenant.withGroups(groups, pending.timeMs());
        pending.tenant = after;
        pending.changes.add(
                Change.create((item.isGroup() ? "group " + to.group() : "queue " + to.group() + "/" + to.queue())
                        + " from deletion " + item.id()));
        SoftDeleteRules.end(pending, item);
        if (!item.isGroup()) {
            SubscriptionDeleteRules.renamed(pending, item.queueIn(item.home()).id(), to.queue());
        }
        if (item.isGroup() && item.parts().stream().anyMatch(part -> isMisplaced(pending, tenant, part))) {
            PlacementRules.gather(pending, after);
        }
        return SiblingRules.follow(pending, to.group(), "");
    }

    private static boolean isMisplaced(ChangeSet pending, TenantRecord tenant, GroupRecord group) {
        int dedicated = pending.placements.dedicatedTo(tenant.name());
        ShardRole role = pending.placements.of(group.shard()).role();
        return dedicated >= 0 ? group.shard() != dedicated : role == ShardRole.DEDICATED || role == ShardRole.SPARE;
    }

    private static @Nullable Refused addGroup(
            ChangeSet pending, TenantRecord tenant, DeletedItem item, String name, Map<String, GroupRecord> groups) {
        if (groups.containsKey(name)) {
            return SoftDeleteRules.taken("group", name, "");
        }
        for (int partition = 0; partition < item.parts().size(); partition++) {
            GroupRecord part = item.parts().get(partition);
            SortedMap<String, QueueRecord> queues = new TreeMap<>(part.queues());
            queues.replaceAll((same, queue) -> undeleted(pending, queue, same));
            GroupRecord group = new GroupRecord(
                    part.id(),
                    Partitions.group(name, partition),
                    part.form(),
                    part.shard(),
                    /* ready= */ false,
                    queues);
            groups.put(group.name(), group);
            pending.defineGroup(tenant, group);
            pending.defineQueues(tenant, group, List.copyOf(queues.values()));
        }
        return GroupRules.groupQuota(pending, tenant, "");
    }

    private static @Nullable Refused addQueue(
            ChangeSet pending,
            TenantRecord tenant,
            DeletedItem item,
            SoftDeleteCommand.UndeleteItem to,
            Map<String, GroupRecord> groups) {
        for (int partition = 0; partition < item.parts().size(); partition++) {
            GroupRecord part = item.parts().get(partition);
            GroupRecord group = groups.get(Partitions.group(to.group(), partition));
            QueueRecord queue = undeleted(pending, item.queueIn(part), to.queue());
            if (to.merges(item.queue()) && pending.state().has(FormatFeature.QUEUE_ROLES)) {
                queue = queue.withMergesInto(item.queue());
            }
            if (group == null || group.id() != part.id()) {
                return Refused.conflict(
                        "",
                        "the group of " + item.describe() + " was deleted too: run `sluice group undelete "
                                + tenant.name() + " " + to.group() + "` first");
            }
            QueueRecord successor = group.queues().get(queue.name());
            if (successor != null) {
                boolean mayMerge = pending.state().has(FormatFeature.QUEUE_MERGES)
                        && queue.name().equals(item.queue())
                        && SoftDeleteRules.refuseMerge(queue.name(), queue.options(), successor.options()) == null;
                return SoftDeleteRules.taken(
                        "queue", queue.name(), mayMerge ? ", or merge the two with --merge or ?merge=true" : "");
            }
            if (!PoisonRules.deadLetterQueue(queue).isEmpty()
                    && !group.queues().containsKey(PoisonRules.deadLetterQueue(queue))) {
                return Refused.conflict(
                        "",
                        item.describe() + " needs its dead-letter queue " + group.name() + "/"
                                + PoisonRules.deadLetterQueue(queue) + ": undelete or make that one first");
            }
            groups.put(group.name(), group.withQueue(queue));
            pending.defineQueue(tenant, group, queue);
        }
        return null;
    }

    /**
     * Returns the record of an undeleted queue. Under a new name it loses its alias, which belongs to the former name.
     */
    private static QueueRecord undeleted(ChangeSet pending, QueueRecord queue, String name) {
        QueueOptions options =
                name.equals(queue.name()) ? queue.options() : queue.options().with(QueueOption.ALIAS, "");
        return new QueueRecord(
                queue.id(),
                name,
                options,
                queue.labels(),
                pending.index(),
                /* ready= */ false,
                name.equals(queue.name()) ? queue.importedId() : null,
                name.equals(queue.name()) ? queue.mergesInto() : pending.ordinaryMergesInto(name));
    }
}
