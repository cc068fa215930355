package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.OutboxLoads.Load;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.queue.Outboxes;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.transaction.MarkerOutboxes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides read-only queries about the messages that wait in outboxes, including the outboxes of deleted groups. The
 * leader uses them to forward those messages.
 */
public final class OutboxQueries {
    private final Groups groups;

    OutboxQueries(Groups groups) {
        this.groups = groups;
    }

    /**
     * The destination by which outboxes are summed.
     *
     * @param own whether the destination is in the same group as the outbox
     */
    private record Target(long groupId, long queueId, boolean own) {}

    /** Adds statistics about the messages that wait in outboxes for a queue, or for its dead-letter exchange. */
    static QueueDetails withStats(QueueDetails details, Queues queues, QueueDefinition queue) {
        Outboxes outboxes = queues.outboxes();
        QueueDetails all = with(details, "forwarding", queues.partitions().waitingCount(queue));
        all = with(all, "refilling", outboxes.waitingCount(queue.queueId()));
        all = with(all, "awaitingRoom", outboxes.waitingCount(queue.queueId() | OutboxId.WILLS));
        return with(all, "deadLettering", queue.hasDeadLetterExchange() ? outboxes.deadLetterCount(queue) : 0);
    }

    private static QueueDetails with(QueueDetails details, String name, long count) {
        return count == 0 ? details : details.with(name, count);
    }

    /**
     * Returns the outboxes of messages that the leader must forward now. Omits those of held and quarantined groups,
     * and those for a soft-deleted queue of their own group.
     */
    public List<OutboxId> toForward() {
        List<OutboxId> ids = new ArrayList<>();
        groups.withOutboxes()
                .forEach(group -> ids.addAll(group.queues().outboxes().ids()));
        ids.removeIf(id ->
                !Objects.requireNonNull(groups.find(id.groupId())).forwarding().mayForward(id));
        return ids;
    }

    /**
     * Returns the outboxes that the leader must forward with markers, which open and end Kafka transactions in sibling
     * groups.
     */
    public List<OutboxId> markerOutboxes() {
        return groups.withOutboxes().stream()
                .flatMap(group -> Stream.ofNullable(group.markers()))
                .flatMap(markers -> markers.ids().stream())
                .toList();
    }

    /**
     * Returns a command with the oldest markers of an outbox. Returns null if none waits, or if the group is missing,
     * held, quarantined or soft-deleted.
     */
    public @Nullable MarkCommand markers(OutboxId id) {
        GroupMachine group = groups.find(id.groupId());
        MarkerOutboxes markers = group == null ? null : group.markers();
        return markers == null ? null : markers.head(id.toGroupId());
    }

    /** Whether the group has an outbox of messages for another group. Outboxes of markers do not count. */
    public boolean forwardsToOthers(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.queues().outboxes().ids().stream().anyMatch(id -> id.toGroupId() != groupId);
    }

    /** Returns the first messages of an outbox, or null if it is empty or may not be forwarded now. */
    public @Nullable OutboxHead head(OutboxId id, int maxCount) {
        GroupMachine group = groups.find(id.groupId());
        return group == null || !group.forwarding().mayForward(id)
                ? null
                : group.forwarding().outboxHead(id.toQueueId(), maxCount);
    }

    /**
     * Returns what a group of this shard would do with the first message of an outbox.
     *
     * @param term the leader's Raft term
     */
    public ForwardProspect prospect(ForwardProspect.Query query, long term, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        if (groups.wasDeleted(query.groupId())) {
            return new ForwardProspect(ForwardProspect.State.UNKNOWN, term, -1);
        } else if (group == null || group.isStopped() || group.deleted()) {
            return new ForwardProspect(ForwardProspect.State.UNAVAILABLE, term, 0);
        }
        return new ForwardProspect(group.queues().claims().prospect(query, nowMs), term, group.tenantChangeCount());
    }

    /**
     * Sums the messages and bytes that wait in a tenant's outboxes, except those of held and quarantined groups. If the
     * query names target groups, there is a sum for each target queue in them; otherwise there is one sum of all.
     */
    public OutboxLoads loads(OutboxLoads.Query query) {
        Map<Target, Load> loads = new LinkedHashMap<>();
        boolean oneSum = query.toGroupIds().isEmpty();
        for (GroupMachine group : groups.withOutboxes().stream()
                .filter(each -> each.tenantId() == query.tenantId())
                .toList()) {
            Outboxes outboxes = group.queues().outboxes();
            for (OutboxId id : outboxes.ids()) {
                if (oneSum || query.toGroupIds().contains(id.toGroupId())) {
                    Target target = oneSum
                            ? new Target(0, 0, false)
                            : new Target(id.toGroupId(), id.toQueueId(), id.toGroupId() == id.groupId());
                    Load earlier = loads.getOrDefault(target, new Load(0, 0, false, 0, 0));
                    long messages = earlier.messages() + outboxes.waitingCount(id.toQueueId());
                    long bytes = earlier.bytes() + outboxes.waitingBytes(id.toQueueId());
                    loads.put(target, new Load(target.groupId, target.queueId, target.own, messages, bytes));
                }
            }
        }
        return new OutboxLoads(List.copyOf(loads.values()));
    }
}
