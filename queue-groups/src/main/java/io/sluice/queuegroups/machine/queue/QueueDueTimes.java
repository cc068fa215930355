package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.DueTimes;
import it.unimi.dsi.fastutil.longs.LongArrayList;

/**
 * The times at which the queues of one group need a tick: for their messages, or to expire an unused subscription.
 * {@link QueueScheduler} uses them to find the due queues.
 */
final class QueueDueTimes {
    private final GroupContext context;
    private final DueTimes due = new DueTimes();
    /** When unused subscriptions expire. These times are on the idle clock, so an outage changes none of them. */
    private final DueTimes expiries = new DueTimes();

    QueueDueTimes(GroupContext context) {
        this.context = context;
    }

    /** Returns when the first unused subscription expires, on the idle clock, or {@link DueTimes#NEVER}. */
    private static long expiryMs(Queue queue) {
        NamedSubscriptions named = queue.namedSubscriptions();
        return named == null ? DueTimes.NEVER : named.topicSubscriptions().nextExpiryMs();
    }

    /**
     * Stores the due times of a queue, and returns the machine time of its next tick.
     *
     * @param dueMs when its messages need a tick, including the deferred ones
     * @param exists false for a queue that was removed; nothing is stored for it
     */
    long update(Queue queue, long dueMs, boolean exists) {
        long expiryMs = expiryMs(queue);
        if (exists) {
            due.set(queue.definition().queueId(), dueMs);
            expiries.set(queue.definition().queueId(), expiryMs);
        }
        return Math.min(dueMs, context.idleClock().dueMs(expiryMs));
    }

    void remove(long queueId) {
        due.set(queueId, DueTimes.NEVER);
        expiries.set(queueId, DueTimes.NEVER);
    }

    long nextMs() {
        return Math.min(due.nextMs(), context.idleClock().dueMs(expiries.nextMs()));
    }

    /** Returns the ids of the queues that need a tick now, in ascending order. */
    LongArrayList dueIds() {
        LongArrayList ids = expiries.dueBy(context.idleClock().nowMs(), Integer.MAX_VALUE);
        ids.removeIf((long id) -> due.dueMs(id) <= context.nowMs());
        ids.addAll(due.dueBy(context.nowMs(), Integer.MAX_VALUE));
        ids.sort(null);
        return ids;
    }

    void verify(Queue queue, long dueMs) {
        due.verify(queue.definition().queueId(), dueMs, context.nowMs());
        expiries.verify(
                queue.definition().queueId(),
                expiryMs(queue),
                context.idleClock().nowMs());
    }
}
