package io.sluice.gateway.flow;

import java.util.function.LongSupplier;

/**
 * Measures how long a producer's messages wait for their outcome, and compares that with the recent minimum. It samples
 * one publish at a time.
 *
 * <p>More credit than the log can keep up with makes nothing faster. The extra messages only queue up, use memory, and
 * delay other producers and later messages. This is delay-based congestion control (Jacobson and Nichols, "Controlling
 * Queue Delay", 2012), with a minimum over a sliding window as in BBR (Cardwell et al., 2016). <em>Confined to:</em>
 * one event loop.
 */
final class OutcomeTime {
    /**
     * The minimum covers the last one to two of these periods, so that a single fast sample, or a faster past, expires.
     */
    private static final long EPOCH_NS = 5_000_000_000L;

    private static final long NONE_NS = Long.MAX_VALUE / 8;

    private final LongSupplier nowNs;
    private long markCost = -1;
    private long startNs;
    private long epochStartNs;
    private long minNs = NONE_NS;
    private long minBeforeNs = NONE_NS;
    private long lastNs;

    OutcomeTime(LongSupplier nowNs) {
        this.nowNs = nowNs;
        this.epochStartNs = nowNs.getAsLong();
    }

    /**
     * Records a publish, and begins a sample unless one is running.
     *
     * @param sentCost the total cost that was sent, including this publish
     */
    void sent(long sentCost) {
        if (markCost < 0) {
            markCost = sentCost;
            startNs = nowNs.getAsLong();
        }
    }

    /** Records the total cost that has an outcome. Returns whether that completed a sample. */
    boolean resolved(long resolvedCost) {
        if (markCost < 0 || resolvedCost < markCost) {
            return false;
        }
        long now = nowNs.getAsLong();
        lastNs = now - startNs;
        if (now - epochStartNs > EPOCH_NS) {
            epochStartNs = now;
            minBeforeNs = minNs;
            minNs = NONE_NS;
        }
        minNs = Math.min(minNs, lastNs);
        markCost = -1;
        return true;
    }

    /** Returns the recent minimum, or 0 before the first sample. */
    private long minNs() {
        long min = Math.min(minNs, minBeforeNs);
        return min == NONE_NS ? 0 : min;
    }

    /** Returns whether the last sample exceeded the recent minimum by more than this time. */
    boolean exceedsLeastBy(long ns) {
        return lastNs > minNs() + ns;
    }
}
