package io.sluice.queuegroups.shard.stats;

/**
 * The sums over some queues that alerts and quotas need in addition to the queues' statistics. Immutable.
 *
 * @param backlog the messages that wait for a consumer, without those that streams and state queues only retain
 * @param expiryHolds the number of queues with an expiry hold
 * @param evictableBytes the size of the acked messages in streams with {@code evictAcked}
 */
record QueueLevels(long backlog, long expiryHolds, long evictableBytes) {
    static final QueueLevels NONE = new QueueLevels(0, 0, 0);

    QueueLevels plus(QueueLevels other) {
        return new QueueLevels(
                backlog + other.backlog, expiryHolds + other.expiryHolds, evictableBytes + other.evictableBytes);
    }

    QueueLevels minus(QueueLevels other) {
        return new QueueLevels(
                backlog - other.backlog, expiryHolds - other.expiryHolds, evictableBytes - other.evictableBytes);
    }
}
