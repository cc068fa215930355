package io.sluice.queuegroups.shard.append;

import java.util.function.LongSupplier;

/**
 * Measures how long this node's disk takes for the entries of one log, and how much of that time is a wait for other
 * writes. A disk that is always slow causes no such wait, since throttling would not shorten its fsyncs.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class DiskTime {
    /**
     * The disk time that is attributed to the light tenants' own bytes, as at 50 MB/s. Throttling other tenants would
     * not shorten that time.
     */
    static final long OWN_WRITE_NS_PER_BYTE = 20;

    /** The recorded minimum write time doubles over this period, since a disk can become slower for good. */
    private static final double DOUBLING_NS = 10e9;

    /**
     * On busy cores, the log's thread and the kernel's threads wait this long to be scheduled. That wait is not caused
     * by the disk.
     */
    private static final long SLACK_NS = 5_000_000;

    private final LongSupplier writingNs;
    private long seenNs;
    private double minNs = Double.POSITIVE_INFINITY;
    private long minAtNs;

    /**
     * The timing of one write.
     *
     * @param tookNs the time to write and fsync
     * @param waitedNs the part of that time which exceeds twice the recent minimum plus 5 ms
     */
    record Write(long tookNs, long waitedNs) {}

    /** @param writingNs the log's time for all its writes so far */
    DiskTime(LongSupplier writingNs) {
        this.writingNs = writingNs;
    }

    boolean isUsed() {
        return seenNs > 0;
    }

    /** An entry is appended while none is in flight. What was written before, as a follower, does not count. */
    void begin() {
        seenNs = writingNs.getAsLong();
    }

    /** An entry is committed. It took no time if it was forced with the one before. */
    Write committed(long nowNs) {
        long tookNs = writingNs.getAsLong() - seenNs;
        seenNs += tookNs;
        return written(tookNs, nowNs);
    }

    /** Records a write whose duration the caller knows. */
    Write written(long tookNs, long nowNs) {
        if (tookNs <= 0) {
            return new Write(0, 0);
        }
        minNs = Math.min((double) tookNs, minNs * Math.pow(2, Math.max(0, nowNs - minAtNs) / DOUBLING_NS));
        minAtNs = nowNs;
        return new Write(tookNs, Math.max(0, tookNs - (long) (2 * minNs) - SLACK_NS));
    }
}
