package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.Partitions;

/** Names the outbox in which the group {@code groupId} keeps messages for one target queue. */
public record OutboxId(long tenantId, long groupId, long toGroupId, long toQueueId) {
    /**
     * Added to the id of the target queue for wills and parked dead letters, so that publishes do not wait behind them.
     * Alone, it takes the place of the queue for the wills that presences still hold.
     */
    public static final long WILLS = 1L << 61;

    /** Takes the place of the target queue for the markers of transactions, which are no messages. */
    public static final long MARKERS = -1;

    private static final long FOR_EXCHANGE = 1L << 60;

    /** Eight bits above the ids that the control shard gives out, and below all other marks. */
    private static final int PARTITION_SHIFT = 51;

    /** Marks redriven messages. It is above the ids that the control shard gives out too. */
    private static final long REDRIVEN = 1L << 50;

    /**
     * Takes the place of the target queue for another partition. That outbox names its own group and partition 0, and
     * the leader looks the target up.
     */
    public static long forPartition(long queueId, int partition) {
        return queueId | (long) partition << PARTITION_SHIFT;
    }

    /** The partition of {@link #forPartition}; 0 for any other id. */
    public static int partitionIn(long toQueueId) {
        long high = toQueueId >>> PARTITION_SHIFT;
        return high < Partitions.MAX_COUNT ? (int) high : 0;
    }

    /** As {@link #forPartition}, for redriven messages. Any partition may have such an outbox for any, also itself. */
    public static long forRedrive(long queueId, int partition) {
        return forPartition(queueId | REDRIVEN, partition);
    }

    public static boolean isForRedrive(long toQueueId) {
        return toQueueId >>> PARTITION_SHIFT < Partitions.MAX_COUNT && (toQueueId & REDRIVEN) != 0;
    }

    /** Whether the leader must look the target up, by {@link #partitionIn}. */
    public static boolean isForPartition(long toQueueId) {
        return partitionIn(toQueueId) > 0 || isForRedrive(toQueueId);
    }

    /** What a FORWARD from such an outbox calls the queue of its partition. */
    public static long inPartition(long toQueueId, long partitionQueueId) {
        return isForRedrive(toQueueId) ? forRedrive(partitionQueueId, 0) : fromHome(partitionQueueId);
    }

    /** Without {@link #WILLS}, a partition, or the mark of a redrive. */
    public static long queueIn(long toQueueId) {
        return toQueueId & ~forPartition(isForRedrive(toQueueId) ? REDRIVEN : WILLS, partitionIn(toQueueId));
    }

    /**
     * What a FORWARD from partition 0 calls the queue of another partition. The home group may have a second outbox for
     * that queue, with results of transactions, and their positions must not mix.
     */
    public static long fromHome(long queueId) {
        return queueId | WILLS;
    }

    /** Takes the place of the target queue for dead letters. Each route of a queue has its own outbox. */
    public static long forExchange(long queueId, DeadLetterRoute route) {
        long hash = (queueId + "/" + route.exchange().length() + "/" + route.exchange() + route.key())
                .chars()
                .asLongStream()
                .reduce(0xcbf29ce484222325L, (sum, each) -> (sum ^ each) * 0x100000001b3L);
        return FOR_EXCHANGE | (hash & (FOR_EXCHANGE - 1));
    }

    public static boolean isForExchange(long toQueueId) {
        return Long.highestOneBit(toQueueId) == FOR_EXCHANGE;
    }
}
