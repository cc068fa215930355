package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Passes published and forwarded messages to a queue of one group, or to the outbox in which they must wait for it. A
 * publish calls {@link #admit} and then {@link #offer}.
 */
public final class QueueIntake {
    private final GroupContext context;
    private final Queues queues;

    QueueIntake(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    /**
     * As {@link #prepareRouting}, for a publish. If the queue {@linkplain Inboxes#isClosed is closed} for now, or the
     * outbox for the partition of any of the messages is, it exhausts the budget and returns no message. The messages
     * are then postponed, and sent again later.
     */
    public List<NewRun> admit(RoutingBudget budget, Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        if (queues.inboxes().isClosed(queue.definition().queueId())
                || queues.partitions().mustThrottle(queue, newRuns)) {
            budget.exhaust();
            return List.of();
        }
        return prepareRouting(budget, queue, newRuns, entry);
    }

    /**
     * Spends steps of the budget, and returns the prefix of the messages that it covers. Touches the queue if it spent
     * any. See {@link Queue#prepareRouting}.
     */
    List<NewRun> prepareRouting(RoutingBudget budget, Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        long before = budget.steps();
        List<NewRun> allowed = queue.prepareRouting(newRuns, entry, budget);
        if (budget.steps() > before) {
            // The queue's dispatch clears the cached selector results, even if the messages are never offered.
            queues.scheduler().touch(queue);
        }
        return allowed;
    }

    /** As {@link #offerDespiteClaims}, up to the first message that would take {@linkplain RoomClaims claimed} room. */
    public int offer(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        return offerDespiteClaims(queue, queues.claims().admitted(queue, newRuns, entry), entry);
    }

    /**
     * Offers new messages to a queue in order, up to the first one that is not accepted. It skips duplicates, and
     * counts the accepted messages in the tenant's usage. The caller must touch the queue. There are three special
     * cases:
     * <ul>
     *   <li>A delay queue gets the messages through {@link DelayQueues#store}, and they do not count in the usage.
     *   <li>Messages for other partitions go to {@link PartitionOutboxes}.
     *   <li>While the queue is refilled after a change of its type, all messages wait in its outbox behind the old
     *       ones, whatever its limits.
     * </ul>
     *
     * @return the number of messages, counted from the start, that were stored, put into an outbox, or skipped as
     *     duplicates
     */
    public int offerDespiteClaims(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        if (DelayQueues.isDelayQueue(queue)) {
            return queues.delays().store(queue, newRuns, entry);
        } else if (PartitionOutboxes.anyForOtherPartition(queue, newRuns)) {
            return queues.partitions().offer(queue, newRuns, entry);
        }
        int taken = store(queue, newRuns, entry);
        context.shard().usage().countPublished(context, queue.definition(), taken, NewRun.bytes(newRuns, taken, entry));
        return taken;
    }

    private int store(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        long queueId = queue.definition().queueId();
        Outboxes outboxes = queues.outboxes();
        if (!outboxes.has(queueId)) {
            return queues.deduplication().offer(queue, newRuns, entry);
        }
        newRuns.forEach(each -> outboxes.add(context.groupId(), queueId, each.run()));
        int count = (int) NewRun.messages(newRuns);
        queue.totals().countAccepted(count);
        return count;
    }
}
