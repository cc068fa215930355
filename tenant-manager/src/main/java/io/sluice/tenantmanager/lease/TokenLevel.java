package io.sluice.tenantmanager.lease;

/**
 * The arithmetic of a token bucket, for {@link NodeShare} and {@link ClusterEstimate}: a fractional number of tokens
 * that is refilled at a fixed rate, up to a maximum. It is negative after more tokens were taken than it had. Not
 * thread-safe: the {@link LeasedBucket} guards it.
 */
final class TokenLevel {
    /** Sums of refills may fall short of a whole token by so much. */
    static final double ROUNDING = 1e-6;

    private static final double NS_PER_S = 1e9;

    private double perSecond;
    private double max;
    private double tokens;
    private long atNs;

    TokenLevel(double perSecond, double max, double tokens, long nowNs) {
        this.perSecond = perSecond;
        this.max = max;
        this.tokens = Math.min(tokens, max);
        this.atNs = nowNs;
    }

    /** Changes the rate and the maximum from now on. The tokens stay, up to the new maximum. */
    void configure(double newPerSecond, double newMax, long nowNs) {
        level(nowNs);
        resize(newPerSecond, newMax);
    }

    /** Like {@link #configure}, but the new values also apply to the time since the last refill. */
    void resize(double newPerSecond, double newMax) {
        perSecond = newPerSecond;
        max = newMax;
        tokens = Math.min(tokens, newMax);
    }

    double level(long nowNs) {
        if (nowNs > atNs) {
            tokens = Math.min(max, tokens + (nowNs - atNs) * perSecond / NS_PER_S);
            atNs = nowNs;
        }
        return tokens;
    }

    void set(double newTokens, long nowNs) {
        tokens = Math.min(newTokens, max);
        atNs = nowNs;
    }

    void add(double more, long nowNs) {
        tokens = Math.min(max, level(nowNs) + more);
    }

    /** Returns the nanoseconds until the level reaches that many tokens; 0 if it has. */
    long waitNs(double wanted, long nowNs) {
        double missing = wanted - level(nowNs);
        return missing <= ROUNDING ? 0 : (long) Math.ceil(missing * NS_PER_S / perSecond);
    }

    /** Returns the difference between the maximum and the level. */
    double missing(long nowNs) {
        return max - level(nowNs);
    }
}
