package io.sluice.gateway.buffered;

import java.util.function.LongSupplier;

/**
 * Estimates when a client's full buffer will have capacity for its refused publishes. Buffered publishes leave one by
 * one, so each refused publish gets a later retry time than the one before.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RetryForecast {
    private static final int MIN_MS = 100;
    /** The longest retry time. Without progress, the estimate would grow without limit. */
    private static final long MAX_NS = 60_000_000_000L;

    private static final double NS_PER_MS = 1e6;

    private final LongSupplier nowNs;
    private long leftNs;
    private long intervalNs;
    private long promisedNs;

    RetryForecast(LongSupplier nowNs) {
        this.nowNs = nowNs;
        this.leftNs = nowNs.getAsLong();
        this.promisedNs = leftNs;
    }

    /** Records that the buffer is no longer empty. The time before does not show how fast publishes leave it. */
    void began() {
        leftNs = nowNs.getAsLong();
    }

    /** Records that a publish has left the buffer. */
    void left() {
        long now = nowNs.getAsLong();
        intervalNs += (now - leftNs - intervalNs) / 8;
        leftNs = now;
    }

    /** Returns the retry time for one more publish that is refused now. */
    int retryAfterMs() {
        long now = nowNs.getAsLong();
        long step = Math.max(intervalNs, now - leftNs);
        promisedNs = Math.min(now + MAX_NS, Math.max(promisedNs, now) + step);
        return (int) Math.max(MIN_MS, Math.ceil((promisedNs - now) / NS_PER_MS));
    }
}
