package io.sluice.tenantmanager.lease;

/**
 * Estimates this node's <i>demand</i> for one rate limit: the fraction of the rate that its clients need. The
 * {@link DemandBoard} collects it once a second (a <i>round</i>), and divides the rate among the nodes by their demands
 * while Hazelcast is unavailable. The estimate rises at once with the use, and decays over some rounds. Not
 * thread-safe: the {@link LeasedBucket} guards it.
 */
final class RecentDemand {
    /**
     * The demand that is assumed for every node and rate, so that a node can serve its first client before it reports.
     */
    static final double MIN_PART = 0.01;

    /** The demand of clients that were not throttled is their use times this factor. */
    private static final double MARGIN = 1.25;

    /** Throttled clients need an unknown amount, so their demand is their use times this factor, plus {@link #STEP}. */
    private static final double GROWTH = 2;

    private static final double STEP = 0.2;

    /** The fraction of a demand that remains after a round without use. */
    private static final double DECAY = 1 / 3.0;

    private double part;
    private long spentBefore;
    private boolean throttled;
    private boolean followed;

    /**
     * Records a use of the bucket. Returns whether the caller must register the bucket with the {@link DemandBoard}.
     */
    boolean recordUse() {
        boolean first = !followed;
        followed = true;
        return first;
    }

    /** Records that a client had to wait, or was refused. */
    void markThrottled() {
        throttled = true;
    }

    /**
     * Ends a round, and returns the new demand as a fraction of the rate, at most 1.
     *
     * @param spent the tokens that the bucket has granted since it was opened
     * @param wholeTokens the tokens that the whole rate has produced in this round
     */
    double endRound(long spent, double wholeTokens) {
        double used = Math.max(0, spent - spentBefore) / wholeTokens;
        part = Math.min(1, Math.max(part * DECAY, throttled ? GROWTH * used + STEP : MARGIN * used));
        spentBefore = spent;
        throttled = false;
        followed = isHigh();
        return part;
    }

    /** Returns whether the demand is higher than the other nodes assume without a report. */
    boolean isHigh() {
        return part > MIN_PART;
    }
}
