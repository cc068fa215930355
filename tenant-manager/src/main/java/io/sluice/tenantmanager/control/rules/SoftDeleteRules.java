package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that soft-delete, undelete and erase <em>items</em>: queues, groups and
 * subscriptions. A soft-deleted item, which names call <em>kept</em>, is invisible to clients. Its data stays in its
 * shard for a grace period, during which it can be undeleted. To <em>erase</em> it is to remove that data permanently.
 */
public final class SoftDeleteRules {
    private SoftDeleteRules() {}

    public static @Nullable Refused decide(ChangeSet pending, SoftDeleteCommand command) {
        if (command instanceof SoftDeleteCommand.EraseItems erase) {
            return erase(pending, erase);
        }
        TenantRecord tenant = pending.state().tenant(command.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(command.tenant());
        }
        if (command instanceof SoftDeleteCommand.RetireSubscription retire) {
            return SubscriptionDeleteRules.retire(pending, tenant, retire);
        } else if (command instanceof SoftDeleteCommand.UndeleteSubscription undelete) {
            return SubscriptionDeleteRules.undelete(pending, tenant, undelete);
        } else if (command instanceof SoftDeleteCommand.UndeleteItem undelete) {
            DeletedItem item = itemsOf(pending, tenant).get(undelete.id());
            pending.beyondQuotas = pending.passesQuotas(command);
            return item == null || item.isSubscription()
                    ? notKept()
                    : ItemUndeleteRules.undelete(pending, tenant, item, undelete);
        }
        return retire(pending, tenant, (SoftDeleteCommand.RetireItem) command);
    }

    public static Refused notKept() {
        return Refused.notFound("it was erased or undeleted meanwhile: `sluice deleted list` shows what is kept");
    }

    public static Refused taken(String kind, String name, String otherRemedy) {
        return Refused.conflict(
                "",
                "another " + kind + " has the name '" + name + "' now: choose a free one with --as or ?as="
                        + otherRemedy);
    }

    /**
     * Returns why the messages of a soft-deleted queue cannot be merged into the new queue that has taken its name, or
     * null.
     */
    public static @Nullable Refused refuseMerge(String address, QueueOptions deleted, QueueOptions successor) {
        GroupForm form = deleted.get(QueueOption.FORM) == GroupForm.WORK
                ? successor.get(QueueOption.FORM)
                : deleted.get(QueueOption.FORM);
        long partitions = deleted.get(QueueOption.PARTITIONS);
        if (form != GroupForm.WORK) {
            return Refused.conflict(
                    "merge",
                    "only work queues can be merged, and the "
                            + (form == deleted.get(QueueOption.FORM) ? "deleted " : "new ")
                            + address + " has the form " + form.label()
                            + ": undelete it with --as NAME and consume it there, or delete the new queue first");
        }
        return partitions <= successor.get(QueueOption.PARTITIONS)
                ? null
                : Refused.conflict(
                        "merge",
                        "the deleted " + address + " has " + partitions
                                + " partitions: give the new queue as many with `sluice queue put`, or use --as NAME");
    }

    private static Map<Long, DeletedItem> itemsOf(ChangeSet pending, TenantRecord tenant) {
        return pending.state().offboarding().items().of(tenant.id());
    }

    /**
     * Returns whether a group's items can be soft-deleted. Those in memory cannot: memory is scarce, and a restart
     * empties them anyway.
     */
    public static boolean canKeep(ControlState state, GroupRecord group) {
        return !ShardNumbers.isMemoryShard(group.shard())
                && state.tasks().values().stream()
                        .noneMatch(task -> task.groupId() == group.id() && ShardNumbers.isMemoryShard(task.toShard()));
    }

    private static @Nullable Refused retire(
            ChangeSet pending, TenantRecord tenant, SoftDeleteCommand.RetireItem retire) {
        GroupRecord group = tenant.groups().get(retire.group());
        List<GroupRecord> parts = new ArrayList<>();
        pending.keptParts = group != null && canKeep(pending.state(), group) ? parts : null;
        Refused refused = retire.forGood() instanceof ControlCommand.DeleteQueue delete
                ? GroupRules.deleteQueue(pending, delete)
                : GroupRules.delete(pending, (ControlCommand.DeleteGroup) retire.forGood());
        if (refused == null && !parts.isEmpty()) {
            DeletedItem item = new DeletedItem(
                    pending.index(),
                    tenant.id(),
                    retire.queue(),
                    List.copyOf(parts),
                    pending.timeMs(),
                    pending.who(),
                    pending.timeMs() + retire.keepMs(),
                    retire.contents(),
                    null);
            pending.offboarding.add(state -> state.items().put(item));
        }
        return refused;
    }

    private static @Nullable Refused erase(ChangeSet pending, SoftDeleteCommand.EraseItems erase) {
        DeletedTenant deleted = pending.state().offboarding().kept().get(erase.tenantId());
        TenantRecord tenant =
                deleted != null ? deleted.record() : pending.state().tenant(erase.tenant());
        if (tenant == null) {
            return notKept();
        }
        List<DeletedItem> items = erase.ids().stream()
                .map(itemsOf(pending, tenant)::get)
                .filter(Objects::nonNull)
                .toList();
        items.forEach(item -> erase(pending, tenant, item, erase.reason()));
        if (deleted == null && MoveRules.refuseWhileMoving(pending.state(), tenant) == null) {
            // A sibling group may have existed only for the erased partitions, and is deleted now. A moving group
            // cannot be deleted, so during a move that is left to a later change.
            pending.tenant = tenant;
            items.stream()
                    .filter(item -> item.parts().size() > 1)
                    .map(item -> item.home().name())
                    .distinct()
                    .forEach(home -> SiblingRules.follow(pending, home, ""));
        }
        return items.isEmpty() ? notKept() : null;
    }

    static void erase(ChangeSet pending, TenantRecord tenant, DeletedItem item, String reason) {
        if (pending.endedItems.contains(item.id())) {
            return;
        }
        end(pending, item);
        pending.changes.add(Change.delete("data of deleted " + item.describe() + " (" + reason + ")"));
        for (GroupRecord part : item.parts()) {
            if (item.isGroup()) {
                pending.deleteGroup(tenant, part);
            } else if (item.isSubscription()) {
                SubscriptionDeleteRules.erase(
                        pending, tenant, item, present(pending, tenant, part), item.queueIn(part));
            } else {
                pending.deleteQueue(tenant, present(pending, tenant, part), item.queueIn(part));
            }
        }
    }

    /**
     * Returns the current record of a soft-deleted queue's group. The group may have been moved, renamed or
     * soft-deleted since.
     */
    private static GroupRecord present(ChangeSet pending, TenantRecord tenant, GroupRecord part) {
        return Stream.concat(
                        tenant.groups().values().stream(),
                        itemsOf(pending, tenant).values().stream()
                                .filter(DeletedItem::isGroup)
                                .flatMap(item -> item.parts().stream()))
                .filter(group -> group.id() == part.id())
                .findFirst()
                .orElse(part);
    }

    /** Removes the record of a soft-deleted item that is undeleted or erased. */
    static void end(ChangeSet pending, DeletedItem item) {
        pending.endedItems.add(item.id());
        pending.offboarding.add(state -> state.items().remove(item));
    }

    /** Returns the soft-deleted queues and subscriptions that a group still contains. */
    static List<DeletedItem> queuesIn(ChangeSet pending, TenantRecord tenant, GroupRecord group) {
        return itemsOf(pending, tenant).values().stream()
                .filter(item -> !item.isGroup() && !pending.endedItems.contains(item.id()))
                .filter(item -> item.parts().stream().anyMatch(part -> part.id() == group.id()))
                .toList();
    }

    static void beforeMoveToMemory(ChangeSet pending, TenantRecord tenant, GroupRecord group) {
        queuesIn(pending, tenant, group).forEach(item -> erase(pending, tenant, item, "its group moves to memory"));
    }

    /** Erases the soft-deleted groups of a tenant that is purged. */
    static void eraseGroups(ChangeSet pending, TenantRecord tenant) {
        itemsOf(pending, tenant).values().stream()
                .filter(DeletedItem::isGroup)
                .forEach(item -> erase(pending, tenant, item, "its tenant is purged"));
    }
}
