package io.sluice.gateway.buffered;

import java.util.function.LongSupplier;

/**
 * When a client's refused publishes will find room: held ones leave one by one, so each refused one is told the
 * time of another.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RetryForecast {
    private static final int MIN_MS = 100;
    /** Without progress there is no forecast. Clients then ask again after this time. */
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

    /** The first publish is held. What was before tells nothing of how fast held ones leave. */
    void began() {
        leftNs = nowNs.getAsLong();
    }

    /** A held publish went on. */
    void left() {
        long now = nowNs.getAsLong();
        intervalNs += (now - leftNs - intervalNs) / 8;
        leftNs = now;
    }

    /** Time until there is room for one more that is refused now. */
    int retryAfterMs() {
        long now = nowNs.getAsLong();
        long step = Math.max(intervalNs, now - leftNs);
        promisedNs = Math.min(now + MAX_NS, Math.max(promisedNs, now) + step);
        return (int) Math.max(MIN_MS, Math.ceil((promisedNs - now) / NS_PER_MS));
    }
}
