package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.OutboxLoads.Load;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.Outboxes;
import io.sluice.queuegroups.machine.queue.Queues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sums up what waits in a tenant's outboxes, also in those of deleted groups. Changes nothing. */
public final class OutboxQueries {
    private OutboxQueries() {}

    private record Target(long groupId, long queueId, boolean own) {}

    /** Adds the figures of the messages that wait in outboxes for a queue, or for its dead-letter exchange. */
    static QueueDetails withFigures(QueueDetails details, Queues queues, QueueDefinition queue) {
        Outboxes outboxes = queues.outboxes();
        QueueDetails all = with(details, "forwarding", queues.partitions().waitingCount(queue));
        all = with(all, "refilling", outboxes.waitingCount(queue.queueId()));
        all = with(all, "awaitingRoom", outboxes.waitingCount(queue.queueId() | OutboxId.WILLS));
        return with(all, "deadLettering", queue.hasDeadLetterExchange() ? outboxes.deadLetterCount(queue) : 0);
    }

    private static QueueDetails with(QueueDetails details, String name, long count) {
        return count == 0 ? details : details.with(name, count);
    }

    public static OutboxLoads answer(ShardMachine machine, OutboxLoads.Query query) {
        Map<Target, Load> loads = new LinkedHashMap<>();
        boolean oneSum = query.toGroupIds().isEmpty();
        for (GroupMachine group : machine.groups().withOutboxes(query.tenantId())) {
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
