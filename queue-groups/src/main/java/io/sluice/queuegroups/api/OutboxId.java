package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.Partitions;

/**
 * Identifies the outbox in which the group {@code groupId} stores messages for one target.
 *
 * @param toQueueId the id of the target queue. Its high bits can mark a special outbox, which the constants and static
 *     methods of this record encode and decode
 */
public record OutboxId(long tenantId, long groupId, long toGroupId, long toQueueId) {
    /**
     * The bit that is added to the target queue's id for wills and parked dead letters. They get a separate outbox, so
     * that publishes do not wait behind them. Without a queue id, it stands for the wills that session states still
     * store.
     */
    public static final long WILLS = 1L << 61;

    /** The {@code toQueueId} of an outbox that contains transaction markers instead of messages. */
    public static final long MARKERS = -1;

    private static final long FOR_EXCHANGE = 1L << 60;

    /**
     * The position of the eight bits for a partition number. They lie above the ids that the control shard assigns, and
     * below the bits for wills and exchanges.
     */
    private static final int PARTITION_SHIFT = 51;

    /** The bit that marks an outbox of redriven messages. It also lies above the ids that the control shard assigns. */
    private static final long REDRIVEN = 1L << 50;

    /** The bit of {@link #forFirstPartition}. Beside {@link #WILLS}, it cannot mean redriven messages. */
    private static final long FIRST_PARTITION = REDRIVEN;

    /**
     * Returns the {@code toQueueId} for another partition of a queue. Such an outbox names its own group and the queue
     * id of partition 0, and the leader looks up the real target.
     */
    public static long forPartition(long queueId, int partition) {
        return queueId | (long) partition << PARTITION_SHIFT;
    }

    /**
     * Returns the {@code toQueueId} for deferred messages that belong to partition 0. It is like the outbox for wills,
     * but its FORWARD assigns no partitions.
     */
    public static long forFirstPartition(long queueId) {
        return queueId | WILLS | FIRST_PARTITION;
    }

    public static boolean isForFirstPartition(long toQueueId) {
        return Long.highestOneBit(toQueueId) == WILLS && (toQueueId & FIRST_PARTITION) != 0;
    }

    /** Returns the partition that {@link #forPartition} encoded, or 0 for any other id. */
    public static int partitionOf(long toQueueId) {
        long high = toQueueId >>> PARTITION_SHIFT;
        return high < Partitions.MAX_COUNT ? (int) high : 0;
    }

    /**
     * Returns the {@code toQueueId} for redriven messages, like {@link #forPartition}. Every partition may have such an
     * outbox for every partition, including itself.
     */
    public static long forRedrive(long queueId, int partition) {
        return forPartition(queueId | REDRIVEN, partition);
    }

    public static boolean isForRedrive(long toQueueId) {
        return toQueueId >>> PARTITION_SHIFT < Partitions.MAX_COUNT && (toQueueId & REDRIVEN) != 0;
    }

    /** Returns whether the leader must look up the target, using {@link #partitionOf}. */
    public static boolean isForPartition(long toQueueId) {
        return partitionOf(toQueueId) > 0 || isForRedrive(toQueueId);
    }

    /**
     * Returns the queue id that a FORWARD from an outbox for a partition carries.
     *
     * @param partitionQueueId the real queue id of the target partition
     */
    public static long inPartition(long toQueueId, long partitionQueueId) {
        return isForRedrive(toQueueId) ? forRedrive(partitionQueueId, 0) : fromHome(partitionQueueId);
    }

    /** Returns the plain queue id, without {@link #WILLS}, the partition number and the redrive bit. */
    public static long queueIdOf(long toQueueId) {
        if (isForFirstPartition(toQueueId)) {
            return toQueueId & ~forFirstPartition(0);
        }
        return toQueueId & ~forPartition(isForRedrive(toQueueId) ? REDRIVEN : WILLS, partitionOf(toQueueId));
    }

    /**
     * Returns the queue id that a FORWARD from partition 0 to another partition carries. It differs from the plain id,
     * because the home group may have a second outbox for that queue, with messages from transactions. The positions of
     * the two outboxes must not mix.
     */
    public static long fromHome(long queueId) {
        return queueId | WILLS;
    }

    /**
     * Returns the {@code toQueueId} for dead letters that go to an exchange. Each dead-letter route of a queue has its
     * own outbox.
     */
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
