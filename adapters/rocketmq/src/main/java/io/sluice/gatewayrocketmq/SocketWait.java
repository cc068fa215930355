package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.session.AppendLanes;
import java.util.function.LongSupplier;

/**
 * Tells how long a send has waited in its socket while the node did not read. An asynchronous producer over its rate
 * builds up a backlog there, and its sends would be stored long after their timeouts.
 *
 * <p>The client's clock is compared with itself: with its lag before the backlog began. <em>Confined to:</em> the
 * connection's event loop.
 */
final class SocketWait {
    /** A backlog has ended if the input was not paused for so long. That also ends the effect of a clock's jump. */
    private static final int QUIET_MS = 2_000;

    private final LongSupplier nowMs;
    private long quietFromMs = Long.MIN_VALUE;
    private long leastLagMs;

    SocketWait(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    void inputWasPaused() {
        quietFromMs = nowMs.getAsLong() + QUIET_MS;
    }

    /**
     * Must be called for each send.
     *
     * @param bornMs when the client made the request; 0 if it does not say
     */
    boolean isTooLong(long bornMs) {
        if (bornMs <= 0) {
            return false;
        }
        long lagMs = nowMs.getAsLong() - bornMs;
        leastLagMs = nowMs.getAsLong() < quietFromMs ? Math.min(leastLagMs, lagMs) : lagMs;
        return lagMs - leastLagMs > AppendLanes.MAX_THROTTLE_MS;
    }
}
