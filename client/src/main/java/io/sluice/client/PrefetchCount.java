package io.sluice.client;

import java.util.concurrent.TimeUnit;

/**
 * The number of unacked messages that a consumer requests. It is either fixed by the application, or adapts to the
 * speed of the handler.
 *
 * <p>An adaptive count starts at 100, and never decreases. It doubles, up to 10,000, whenever that many messages arrive
 * within a tenth of a second or within two round trips. The server sends new messages only as earlier ones are acked,
 * so such a rate shows a fast handler. A fast handler thus gets enough messages to bridge the round trip, and a slow
 * one does not buffer messages that other consumers could process.
 *
 * <p><em>Confined to:</em> the event loop.
 */
final class PrefetchCount {
    static final int MIN_COUNT = 100;
    static final int MAX_COUNT = 10_000;
    private static final long FAST_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final boolean fixed;
    private int value;
    private int came;
    private long sinceNs;
    /** Whether this is the first window of messages, which arrives without any ack and so shows nothing about speed. */
    private boolean first = true;
    /** The number of the ack frame whose round trip is being measured, or 0. */
    private long timedFrame;

    private long timedNs;
    private long roundTripNs;

    /** @param configured the count that the application has set, or 0 for an adaptive count */
    PrefetchCount(int configured) {
        fixed = configured > 0;
        value = fixed ? configured : MIN_COUNT;
    }

    int value() {
        return value;
    }

    /** Counts received messages, and returns whether the prefetch has grown. */
    boolean received(int messages, long nowNs) {
        came += messages;
        if (fixed || value == MAX_COUNT || came < value) {
            return false;
        }
        boolean fast = !first && nowNs - sinceNs < Math.max(FAST_NS, 2 * roundTripNs);
        first = false;
        came = 0;
        sinceNs = nowNs;
        if (fast) {
            value = Math.min(MAX_COUNT, 2 * value);
        }
        return fast;
    }

    /**
     * Starts to measure a round trip, unless one is being measured.
     *
     * @param frame the number of the last ack frame that was just sent
     */
    void acking(long frame, long nowNs) {
        // Frame numbers restart with a new subscription.
        if (timedFrame == 0 || frame < timedFrame) {
            timedFrame = frame;
            timedNs = nowNs;
        }
    }

    /** Ends the measurement if a delivery shows that the server has applied the measured ack frame. */
    void acked(long frame, long nowNs) {
        if (timedFrame != 0 && frame >= timedFrame) {
            timedFrame = 0;
            roundTripNs = nowNs - timedNs;
        }
    }
}
