package io.sluice.queuegroups.api;

import io.sluice.protocol.SubscriptionMode;

/**
 * The statistics of one subscription of a topic.
 *
 * @param name empty if the subscription is private to one consumer
 * @param durable whether the subscription remains when its last consumer leaves
 * @param paused whether the subscription itself is paused, as opposed to its whole topic
 * @param consumers the number of consumers that share the subscription
 * @param lag the number of messages that the subscription has yet to deliver
 * @param lagBytes the approximate size of these messages
 * @param oldestAgeMs the age of the oldest message that the subscription has not finished; 0 if there is none
 * @param unacked the number of messages that are checked out to its consumers
 * @param missed the number of messages, since the subscription was created, that were dropped before it received them
 *     or expired while they waited for redelivery
 * @param offset in a stream, the lowest offset that the subscription has not acked; otherwise 0
 * @param where the subscription's selector, or empty for none
 * @param out the number of messages that the subscription has finished, for any reason; 0 below format version 3
 * @param mode {@code DEFAULT} if the subscription follows its queue's options
 */
public record SubscriptionStats(
        String name,
        String filter,
        boolean durable,
        boolean paused,
        int consumers,
        long lag,
        long lagBytes,
        long oldestAgeMs,
        long unacked,
        long missed,
        long offset,
        String where,
        long out,
        SubscriptionMode mode) {
    /** Creates statistics without an offset, a selector, a mode and a count of finished messages. */
    public SubscriptionStats(
            String name,
            String filter,
            boolean durable,
            boolean paused,
            int consumers,
            long lag,
            long lagBytes,
            long oldestAgeMs,
            long unacked,
            long missed) {
        this(
                name,
                filter,
                durable,
                paused,
                consumers,
                lag,
                lagBytes,
                oldestAgeMs,
                unacked,
                missed,
                /* offset= */ 0,
                "",
                /* out= */ 0,
                SubscriptionMode.DEFAULT);
    }

    /** Returns these statistics as they will be {@code ms} later if nothing happens: only the age grows. */
    public SubscriptionStats agedBy(long ms) {
        long ageMs = lag + unacked == 0 ? 0 : oldestAgeMs + ms;
        return new SubscriptionStats(
                name, filter, durable, paused, consumers, lag, lagBytes, ageMs, unacked, missed, offset, where, out,
                mode);
    }

    public SubscriptionStats withOffset(long newOffset) {
        return new SubscriptionStats(
                name,
                filter,
                durable,
                paused,
                consumers,
                lag,
                lagBytes,
                oldestAgeMs,
                unacked,
                missed,
                newOffset,
                where,
                out,
                mode);
    }

    /** Returns the number of messages that the subscription has finished, without those that it missed. */
    public long consumed() {
        return Math.max(0, out - missed);
    }

    /** Returns the number of messages that have arrived for the subscription. */
    public long in() {
        return out + lag + unacked;
    }
}
