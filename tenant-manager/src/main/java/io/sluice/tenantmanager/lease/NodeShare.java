package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;

/**
 * What a node grants of a bucket while it is cut off: its share of the rate, of the burst, and of the tokens
 * that were left. Not safe for threads: its bucket guards it.
 */
final class NodeShare {
    private final LeasedTokenSource source;
    private final TokenLevel level;
    private double burst;
    private double granted;

    /** @param leftTokens what the cluster's bucket should hold now */
    NodeShare(LeasedTokenSource source, Limits.Rate rate, long leftTokens, long nowNs) {
        this.source = source;
        this.burst = part(rate.burst());
        this.level = new TokenLevel(part(rate.perSecond()), burst, part(Math.max(0, leftTokens)), nowNs);
    }

    /** A grid that answers late, again and again, must not bring a fresh share each time. */
    void follow(NodeShare former, long nowNs) {
        level.set(Math.min(level(nowNs), Math.max(0, former.level(nowNs))), nowNs);
    }

    private double part(long amount) {
        return (double) amount / source.sharers();
    }

    /** For another rate, or another number of nodes: those of a grid that falls apart leave one after the other. */
    void adjust(Limits.Rate rate, long nowNs) {
        burst = part(rate.burst());
        level.grow(part(rate.perSecond()), burst, nowNs);
    }

    void grant(long tokens, long nowNs) {
        level.add((double) -tokens, nowNs);
        granted += tokens;
    }

    double level(long nowNs) {
        return level.level(nowNs);
    }

    /** ns until it has that many tokens, or as many as it can hold. */
    long waitNs(long tokens, long nowNs) {
        return level.waitNs(Math.min((double) Math.max(0, tokens), burst), nowNs);
    }

    /** What the cluster's bucket has to be paid for it: no more than would not have been refilled by now. */
    long owed(long nowNs) {
        return (long) Math.ceil(Math.min(granted, level.missing(nowNs)));
    }
}
