package io.sluice.queuegroups.api;

/**
 * A queue's figures at one moment of machine time.
 *
 * @param accepted messages that were published to the queue or moved to it, since it exists
 * @param left messages that left the queue, for whatever reason, since it exists; for a topic, a message counts once
 *     for each subscription that is done with it
 * @param ready messages that could be delivered now
 * @param delayed messages that wait for their time
 * @param unacked messages checked out
 * @param consumers consumers subscribed
 * @param bytes bytes of all messages held
 * @param oldestAgeMs age of the oldest message held, 0 if empty
 * @param failing messages, among those above, that failed {@code maxDeliveries} times and that no dead-letter queue
 *     took
 * @param blockedKeys keys whose later messages wait for one of these
 * @param counters what became of messages that were not acked
 */
public record QueueStats(
        long accepted,
        long left,
        long ready,
        long delayed,
        long unacked,
        int consumers,
        long bytes,
        long oldestAgeMs,
        long failing,
        long blockedKeys,
        QueueCounters counters) {

    /** Messages that left without being dropped or dead-lettered. */
    public long consumed() {
        long lost = counters.expired() + counters.overflowed() + counters.purged() + counters.deadLettered();
        return Math.max(0, left - lost);
    }

    /** The same with another backlog. */
    public QueueStats withBacklog(long messages, long ageMs) {
        return new QueueStats(
                accepted, left, messages, delayed, unacked, consumers, bytes, ageMs, failing, blockedKeys, counters);
    }

    /** The figures so much later, if nothing happened. */
    public QueueStats after(long ms) {
        long ageMs = ready + unacked == 0 && oldestAgeMs == 0 ? 0 : oldestAgeMs + ms;
        return new QueueStats(
                accepted, left, ready, delayed, unacked, consumers, bytes, ageMs, failing, blockedKeys, counters);
    }
}
