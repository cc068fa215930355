package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.topic.RetainedMessages;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.Ttl;

/**
 * Counts the <em>overdue</em> messages of a queue for {@link ExpiryHolds}: the stored messages that would have expired
 * if expiry had never been paused. That includes checked-out messages, and expired ones that no tick has removed yet.
 * The count is always 0 for a state queue, whose values never expire, and for a delay queue. It leaves out the
 * messages that subscriptions hold through {@code keepUnacked}, unless they have outlived the stream's {@code ttlMs}.
 *
 * <p>In a topic, a message counts once for each message list that has it, and once more while it is unsettled. The
 * messages of soft-deleted subscriptions count too, and so do retained MQTT messages with a TTL of their own.
 */
public final class OverdueCount {
    /** The queue's TTL without any pause. */
    private final Ttl unpausedTtl;
    /** The queue's TTL as it would be if a lockout ended now. An expiry hold still applies. */
    private final Ttl ttlAfterLockout;

    private final long nowMs;
    private final int maxDecodeCost;
    private long overdue;
    /** The overdue messages that have also expired under {@code ttlAfterLockout}. */
    private long expiring;

    /** The sum of {@link Chunk#decodeCost} over the decoded chunks. */
    private int decodeCost;
    /** False once a count was estimated or cut off. */
    private boolean exact = true;

    private OverdueCount(Ttl ttl, long nowMs, int maxDecodeCost) {
        this.unpausedTtl = ttl.unpaused();
        this.ttlAfterLockout = ttl.with(ttl.pause().withLockoutEnded(nowMs));
        this.nowMs = nowMs;
        this.maxDecodeCost = maxDecodeCost;
    }

    /**
     * Counts the overdue messages of the queue.
     *
     * @param maxDecodeCost the decode cost after which no further chunk is decoded. In each further chunk that has an
     *     overdue message, all messages count as overdue, and the result is not exact
     */
    public static OverdueCount of(Queue queue, long nowMs, int maxDecodeCost) {
        OverdueCount count = includingHeld(queue, nowMs, maxDecodeCost);
        long removableCount = queue.removableCount();
        count.overdue = Math.min(count.overdue, removableCount);
        count.expiring = Math.min(count.expiring, removableCount);
        long skipped = queue.skippedBy(nowMs, queue.definition().options());
        count.overdue += skipped;
        // This is an upper limit, since it ignores the time that lockouts give back.
        count.expiring += count.ttlAfterLockout.pause().isPaused() ? 0 : skipped;
        return count;
    }

    /** Returns whether any message of the queue would ever expire. A held one does so after its ack. */
    static boolean canExpire(Queue queue) {
        return includingHeld(queue, Run.NEVER - 1, 0).overdue > 0
                || (QueueSurvey.subscriptionTtlMs(queue.definition().options()) > 0 && queue.storedMessages() > 0);
    }

    private static OverdueCount includingHeld(Queue queue, long nowMs, int maxDecodeCost) {
        OverdueCount count = new OverdueCount(queue.definition().ttl(), nowMs, maxDecodeCost);
        // Messages in a delay queue expire in order to be delivered, so they are never overdue.
        if (!DelayQueues.isDelayQueue(queue) && !queue.definition().isState()) {
            queue.forEachDeliverable(count::decodeOrEstimate, count::add);
            NamedSubscriptions named = queue.namedSubscriptions();
            TopicSessions sessions = named == null ? null : named.sessions();
            if (sessions != null) {
                count.add(sessions.retained());
            }
        }
        return count;
    }

    /**
     * Returns whether to decode the chunk, and adds its decode cost if so. It skips a chunk without overdue messages.
     * Beyond the limit of the cost, it counts all messages of the chunk instead.
     */
    private boolean decodeOrEstimate(Chunk chunk) {
        if (chunk.firstExpiryMs(unpausedTtl) > nowMs) {
            return false;
        }
        if (decodeCost < maxDecodeCost) {
            decodeCost += chunk.decodeCost();
            return true;
        }
        exact = false;
        add(chunk.messages(), chunk.firstExpiryMs(ttlAfterLockout) <= nowMs);
        return false;
    }

    private void add(Run run) {
        if (unpausedTtl.expired(run, nowMs)) {
            add(run.count(), ttlAfterLockout.expired(run, nowMs));
        }
    }

    /** Counts retained messages, up to a number that the limit of the decode cost determines. */
    private void add(RetainedMessages retained) {
        int max = (int) Math.min(Integer.MAX_VALUE, 1 + (long) maxDecodeCost * RunDeque.CHUNK_RUNS);
        int count = retained.countExpiring(unpausedTtl, nowMs, max);
        exact &= count < max;
        overdue += count;
        expiring += retained.countExpiring(ttlAfterLockout, nowMs, max);
    }

    /**
     * Counts overdue messages.
     *
     * @param expires whether they have also expired under {@link #ttlAfterLockout}
     */
    private void add(long count, boolean expires) {
        overdue += count;
        expiring += expires ? count : 0;
    }

    public long overdue() {
        return overdue;
    }

    /** Returns the work that the count took: 1 for each ordinary chunk that it decoded, and more for an index page. */
    int decodeCost() {
        return decodeCost;
    }

    public ExpiryPage.Row row(QueueDefinition queue) {
        return new ExpiryPage.Row(
                queue.queueId(),
                queue.name(),
                overdue,
                expiring,
                ttlAfterLockout.pause().isPaused(),
                exact);
    }
}
