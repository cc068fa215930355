package io.sluice.queuegroups.api;

/**
 * Figures of one subscription of a topic.
 *
 * @param name empty where a consumer has it for itself
 * @param durable whether it stays when its last consumer goes
 * @param paused whether it was paused by itself, and not with its topic
 * @param consumers that share it
 * @param lag messages that it still has to deliver
 * @param lagBytes of these, about
 * @param oldestAgeMs age of the oldest message that it is not done with, 0 where it has none
 * @param unacked messages that its consumers have
 * @param missed messages that were dropped before it got them, or expired while they waited for redelivery, since it
 *     exists
 * @param offset in a stream the lowest that it has not acked; else 0
 * @param where its selector, empty for none
 * @param out messages that it is done with, for whatever reason; 0 below format version 3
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
        long out) {
    /** Of a queue that is no stream. */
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
        this(name, filter, durable, paused, consumers, lag, lagBytes, oldestAgeMs, unacked, missed, 0, "", 0);
    }

    /** The figures so much later, if nothing happened. */
    public SubscriptionStats after(long ms) {
        long ageMs = lag + unacked == 0 ? 0 : oldestAgeMs + ms;
        return new SubscriptionStats(
                name, filter, durable, paused, consumers, lag, lagBytes, ageMs, unacked, missed, offset, where, out);
    }

    public SubscriptionStats at(long newOffset) {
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
                out);
    }

    /** Messages that it is done with, without those that it missed. */
    public long consumed() {
        return Math.max(0, out - missed);
    }

    /** Messages that came to it. */
    public long in() {
        return out + lag + unacked;
    }
}
