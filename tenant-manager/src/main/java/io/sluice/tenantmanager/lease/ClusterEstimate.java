package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;

/**
 * Estimates the tokens in the cluster's bucket, assuming that no other node has used it since its last response. Not
 * thread-safe: the {@link LeasedBucket} guards it.
 *
 * <p>The cluster's bucket has some <i>headroom</i> beyond the burst. A node pays for some tokens after it has granted
 * them, and a full bucket is not refilled meanwhile. Without headroom, the next burst would lack those tokens.
 */
final class ClusterEstimate {
    private static final int HEADROOMS_PER_SECOND = 20;
    private static final int HEADROOMS_PER_BURST = 4;
    private static final double NS_PER_S = 1e9;

    private final TokenLevel level;
    private long perSecond;

    ClusterEstimate(Limits.Rate rate, long nowNs) {
        double capacity = (double) inGrid(rate).burst();
        this.perSecond = rate.perSecond();
        this.level = new TokenLevel((double) perSecond, capacity, capacity, nowNs);
    }

    static long headroom(Limits.Rate rate) {
        return Math.min(Math.max(1, rate.perSecond() / HEADROOMS_PER_SECOND), rate.burst() / HEADROOMS_PER_BURST);
    }

    /** Returns the rate and the capacity, with headroom, of the cluster's bucket for a limit. */
    static Limits.Rate inGrid(Limits.Rate rate) {
        return new Limits.Rate(
                rate.perSecond(), rate.burst() + Math.min(headroom(rate), Long.MAX_VALUE - rate.burst()));
    }

    void configure(Limits.Rate rate, long nowNs) {
        perSecond = rate.perSecond();
        level.grow((double) perSecond, (double) inGrid(rate).burst(), nowNs);
    }

    /**
     * Updates the estimate from a response. The response is rounded down, and was true at some moment during the call.
     * So the estimate is kept, as the more exact value, if the response agrees with it.
     *
     * @param left the tokens that the response reports
     * @param expected the tokens that the call would have left at {@code sentNs}, by the estimate
     */
    void learn(long left, double expected, long sentNs, long nowNs) {
        double refilled = (nowNs - sentNs) / NS_PER_S * perSecond;
        boolean agrees = expected < left + 1.0 && expected + refilled >= left;
        level.set(agrees ? expected + refilled : (double) left, nowNs);
    }

    void add(long tokens, long nowNs) {
        level.add((double) tokens, nowNs);
    }

    double level(long nowNs) {
        return level.level(nowNs);
    }

    /** Returns the nanoseconds until the cluster's bucket has that many tokens; 0 if it has them now. */
    long waitNs(long tokens, long nowNs) {
        return level.waitNs((double) tokens, nowNs);
    }
}
