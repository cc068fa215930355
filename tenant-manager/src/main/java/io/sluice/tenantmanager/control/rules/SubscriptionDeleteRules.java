package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the soft deletion, undelete and erasure of a durable subscription. A soft-deleted subscription
 * retains its messages for a grace period, and erasing it removes them. Each change adds a {@link ShardTask} for every
 * partition of the queue. Tasks stay until they are confirmed, so the change reaches all partitions even after a
 * failure.
 */
final class SubscriptionDeleteRules {
    private SubscriptionDeleteRules() {}

    static @Nullable Refused retire(
            ChangeSet pending, TenantRecord tenant, SoftDeleteCommand.RetireSubscription retire) {
        Refused refused = GroupRules.dropSubscription(pending, retire.forGood());
        if (refused != null) {
            return refused;
        }
        List<QueuePart> parts = tenant.parts(retire.group(), retire.queue());
        if (!SoftDeleteRules.canKeep(pending.state(), parts.get(0).group())) {
            return Refused.conflict("", "group '" + retire.group() + "' moves to memory: send the request again");
        }
        if (parts.size() != retire.belowIds().size()
                || isUnderWay(pending, parts, retire.subscription().name())) {
            // The request may describe the subscription as it was before the unfinished change. Accepting it would
            // record a second, newer deletion, which would hide the one that has the messages.
            return new Refused(
                    Refused.Reason.UNAVAILABLE,
                    "",
                    "an earlier change of the subscription has yet to reach all partitions: send the request again");
        }
        DeletedItem item = new DeletedItem(
                pending.index(),
                tenant.id(),
                retire.queue(),
                parts.stream()
                        .map(part -> part.group().withQueues(new TreeMap<>(Map.of(retire.queue(), part.queue()))))
                        .toList(),
                pending.timeMs(),
                pending.who(),
                pending.timeMs() + retire.keepMs(),
                retire.contents(),
                retire.subscription());
        pending.offboarding.add(state -> state.items().put(item));
        pending.changes.add(Change.delete(item.describe()));
        for (int i = 0; i < parts.size(); i++) {
            QueuePart part = parts.get(i);
            pending.keepSubscription(
                    tenant,
                    part.group(),
                    part.queue(),
                    new SoftDeleteSubscriptionCommand(
                            pending.index(),
                            part.queue().id(),
                            Step.DELETE,
                            item.id(),
                            retire.subscription(),
                            retire.belowIds().get(i)));
        }
        return null;
    }

    /** Whether an open task deletes or undeletes a subscription of this name. */
    private static boolean isUnderWay(ChangeSet pending, List<QueuePart> parts, String name) {
        Set<Long> queueIds = parts.stream().map(part -> part.queue().id()).collect(Collectors.toSet());
        return pending.state().tasks().values().stream()
                .map(ShardTask::subscription)
                .filter(Objects::nonNull)
                .filter(open -> queueIds.contains(open.queueId())
                        && open.durable().name().equals(name))
                .anyMatch(open -> open.step() != Step.ERASE);
    }

    static @Nullable Refused undelete(
            ChangeSet pending, TenantRecord tenant, SoftDeleteCommand.UndeleteSubscription to) {
        DeletedItem item = pending.state().offboarding().items().of(tenant.id()).get(to.id());
        DurablePage.Durable was = item == null ? null : item.subscription();
        if (item == null || was == null) {
            return SoftDeleteRules.notKept();
        }
        List<QueuePart> parts = tenant.parts(to.group(), to.queue());
        QueueRecord queue = parts.isEmpty() ? null : parts.get(0).queue();
        if (queue == null || queue.id() != item.queueIn(item.home()).id()) {
            return Refused.conflict(
                    "", "the queue of " + item.describe() + " was deleted too: undelete that one, or its group, first");
        }
        String name = to.subscription();
        var as = new DurablePage.Durable(name, was.filter(), was.where(), was.expireAfterMs(), was.paused());
        String problem = as.spec().problem();
        if (problem != null) {
            return Refused.invalid("as", problem);
        }
        if (queue.declaredSubscriptions().containsKey(name)
                || queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION).equals(name)) {
            return SoftDeleteRules.taken("subscription", name, "");
        }
        pending.tenant = tenant;
        pending.changes.add(Change.create("subscription '" + name + "' of queue " + to.group() + "/" + to.queue()
                + " from deletion " + item.id()));
        SoftDeleteRules.end(pending, item);
        parts.forEach(part -> addTask(pending, tenant, part, Step.UNDELETE, item.id(), as));
        return null;
    }

    static void erase(ChangeSet pending, TenantRecord tenant, DeletedItem item, GroupRecord group, QueueRecord queue) {
        DurablePage.Durable was = Objects.requireNonNull(item.subscription());
        addTask(pending, tenant, new QueuePart(group, queue), Step.ERASE, item.id(), was);
    }

    /**
     * Erases a queue's soft-deleted subscriptions if its queue type changes, because their cursors and messages lose
     * their meaning.
     */
    static void redefined(ChangeSet pending, TenantRecord tenant, QueueRecord queue) {
        for (DeletedItem item : pending.state().offboarding().items().subscriptionsOf(queue.id())) {
            if (item.queueIn(item.home()).form() != queue.form()) {
                SoftDeleteRules.erase(pending, tenant, item, "its queue gets another form");
            }
        }
    }

    /** Updates the soft-deleted subscriptions of a queue that is undeleted under this name. */
    static void renamed(ChangeSet pending, long queueId, String name) {
        pending.offboarding.add(state -> state.items()
                .subscriptionsOf(queueId)
                .forEach(item -> state.items().put(item.inQueue(name))));
    }

    static void addTask(
            ChangeSet pending,
            TenantRecord tenant,
            QueuePart part,
            Step step,
            long deletionId,
            DurablePage.Durable as) {
        pending.keepSubscription(
                tenant,
                part.group(),
                part.queue(),
                new SoftDeleteSubscriptionCommand(pending.index(), part.queue().id(), step, deletionId, as, 0));
    }
}
