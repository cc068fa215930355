package io.sluice.queuegroups.shard.append;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the rate at which a shard's messages are copied, for moves, exports or consolidation.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class CopyPace {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final long bytesPerSecond;
    private final LongSupplier steadyMs;
    /** When all that was counted so far may have been sent. */
    private long paidNs;

    /** @param steadyMs a clock that never jumps */
    public CopyPace(long bytesPerSecond, LongSupplier steadyMs) {
        this.bytesPerSecond = bytesPerSecond;
        this.steadyMs = steadyMs;
    }

    /** Counts so many bytes. @return ms to wait before they are sent */
    public long count(long bytes) {
        long nowNs = TimeUnit.MILLISECONDS.toNanos(steadyMs.getAsLong());
        long waitNs = Math.max(0, paidNs - nowNs);
        paidNs = nowNs + waitNs + bytes * SECOND_NS / bytesPerSecond;
        return TimeUnit.NANOSECONDS.toMillis(waitNs);
    }
}
