package io.sluice.connect.mirror;

import io.sluice.client.ConsumerOptions;

/**
 * Limits what all readers of a mirror hold. Their prefetches share half of the memory. That alone is no limit, since
 * each reader gets one message of any size. Safe for any thread.
 */
final class ReadBudget {
    /** The size limit of the messages that a mirror has in memory. It reads further messages later. */
    private static final int MAX_BYTES = 16 << 20;

    /** A fifth of the quota {@code unackedMessages} of the plan {@code standard}. */
    private static final int MAX_UNACKED_COUNT = 20_000;

    private static final int MAX_PREFETCH_COUNT = 4_000;
    private static final int MAX_PREFETCH_BYTES = 2 << 20;

    private long usedBytes;
    private int readerCount = 1;

    /** Sets the number of partitions that share the budget. Open readers keep their prefetch. */
    synchronized void share(int partitionCount) {
        readerCount = Math.max(1, partitionCount);
    }

    synchronized ConsumerOptions prefetch() {
        return ConsumerOptions.DEFAULT.withPrefetch(
                Math.min(MAX_PREFETCH_COUNT, MAX_UNACKED_COUNT / readerCount),
                Math.min(MAX_PREFETCH_BYTES, MAX_BYTES / 2 / readerCount));
    }

    synchronized boolean tryTake(long bytes) {
        boolean fits = usedBytes == 0 || usedBytes + bytes <= MAX_BYTES;
        usedBytes += fits ? bytes : 0;
        return fits;
    }

    synchronized void release(long bytes) {
        usedBytes -= bytes;
    }

    synchronized boolean hasRoom() {
        return usedBytes <= MAX_BYTES * 3 / 4;
    }
}
