package io.sluice.gateway.share;

import java.util.function.DoubleSupplier;

/**
 * Slows down the links that are far behind their sources, while the node's CPUs are contended. A <em>link</em> copies
 * another tenant's stream into a queue. Many links can saturate a node together although each is within its tenant's
 * rate limits, and would then delay tenants with little traffic. So all links of an event loop share one schedule of
 * reads. <em>Confined to:</em> one event loop.
 */
final class CatchUpThrottle {
    /** The longest delay of a read. It is well below the time after which a {@link StallClock} reports a stall. */
    static final long MAX_WAIT_MS = 10_000;

    /** The combined read rate of the links at contention level 1. At a higher level, it is divided by the level. */
    static final int BYTES_PER_MILLISECOND = 128 << 10;

    /** A smaller read is not throttled, because it does not show that its link is far behind. */
    static final int MIN_READ_BYTES = 16 << 10;

    private final DoubleSupplier contentionLevel;
    private long freeMs = Long.MIN_VALUE;

    CatchUpThrottle(DoubleSupplier contentionLevel) {
        this.contentionLevel = contentionLevel;
    }

    /** Returns whether the CPUs are so contended that reads are throttled. */
    boolean isThrottling() {
        return contentionLevel.getAsDouble() >= 1;
    }

    /** Records a read of this size by a link that is behind, and returns the time at which it may read again. */
    long nextReadMs(long nowMs, long readBytes) {
        double level = contentionLevel.getAsDouble();
        if (level < 1) {
            freeMs = nowMs;
        }
        if (level < 1 || readBytes < MIN_READ_BYTES) {
            return nowMs;
        }
        long turnMs = Math.round(level * (double) readBytes / BYTES_PER_MILLISECOND);
        freeMs = Math.min(Math.max(freeMs, nowMs) + turnMs, nowMs + MAX_WAIT_MS);
        return freeMs;
    }
}
