package io.sluice.gateway.share;

import java.util.function.DoubleSupplier;

/**
 * Spaces the reads of the links that catch up with their sources, while light tenants wait for the node's cores. Many
 * readers can saturate a node together although each is within its rates, so all links of an event loop share one
 * schedule. <em>Confined to:</em> one event loop.
 */
final class CatchUpThrottle {
    /** It is well below the time after which a silent link counts as stalled. */
    static final long MAX_WAIT_MS = 10_000;

    /** At the contention level 1, the links read so much in a millisecond. A higher level divides it. */
    static final int BYTES_PER_MILLISECOND = 128 << 10;

    /** A smaller read does not show that its link is far behind. */
    static final int MIN_READ_BYTES = 16 << 10;

    private final DoubleSupplier contentionLevel;
    private long freeMs = Long.MIN_VALUE;

    CatchUpThrottle(DoubleSupplier contentionLevel) {
        this.contentionLevel = contentionLevel;
    }

    /** Returns whether links must wait for their turns now. */
    boolean areNeeded() {
        return contentionLevel.getAsDouble() >= 1;
    }

    /** Returns the time from which a link that is behind may read again, after it has read so many bytes. */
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
