package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;

/**
 * Estimates the tokens in the <i>cluster's bucket</i>: the token bucket in Hazelcast that all nodes share for one rate
 * limit. It adds the refill to the level in Hazelcast's last response, and assumes that no other node has taken tokens
 * since. Not thread-safe: the {@link LeasedBucket} guards it.
 *
 * <p>The cluster's bucket is somewhat larger than the burst; the difference is its <i>headroom</i>. A node grants some
 * tokens first and takes them from the cluster's bucket later. If that bucket is full in between, it discards its
 * refill. Without headroom, the next burst would be short by those tokens.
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
        level.configure((double) perSecond, (double) inGrid(rate).burst(), nowNs);
    }

    /**
     * Updates the estimate from a response of Hazelcast. The response is rounded down, and was true at some moment
     * during the call. So the estimate is kept, as the more exact value, if the response agrees with it.
     *
     * @param left the tokens that the response reports
     * @param expected the tokens that the call would have left at {@code sentNs}, by the estimate
     */
    void update(long left, double expected, long sentNs, long nowNs) {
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
