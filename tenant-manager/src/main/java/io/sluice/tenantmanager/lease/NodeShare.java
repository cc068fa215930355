package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;

/**
 * A local token bucket that caps what this node grants of one rate limit, whatever the shared bucket in Hazelcast (the
 * <i>cluster's bucket</i>) contains. It has the whole rate and burst while Hazelcast responds to all nodes that use the
 * limit. Otherwise it has the fraction of both that the {@link DemandBoard} computes, so that the nodes together stay
 * within the limit. Not thread-safe: the {@link LeasedBucket} guards it.
 */
final class NodeShare {
    private final TokenLevel level;
    private Limits.Rate rate;
    private double part = 1;

    NodeShare(Limits.Rate rate, long nowNs) {
        this.rate = rate;
        this.level = new TokenLevel((double) rate.perSecond(), burst(), burst(), nowNs);
    }

    private double burst() {
        return part * rate.burst();
    }

    boolean hasFullRate() {
        return part == 1;
    }

    /**
     * Changes the fraction. The new one also applies to the refill since the last use. Otherwise an idle bucket would
     * stay as empty as its smallest fraction had left it.
     */
    void resize(double newPart) {
        if (newPart != part) {
            part = newPart;
            level.resize(part * rate.perSecond(), burst());
        }
    }

    /**
     * Begins an outage of Hazelcast: the node keeps its fraction of the tokens that the cluster's bucket had left. The
     * level never rises here, so that repeated late responses do not bring fresh tokens each time.
     *
     * @param localBalance the tokens that this node has taken from the cluster's bucket and not granted yet; negative
     *     if it has granted more than it has taken
     */
    void begin(double newPart, double clusterTokens, long localBalance, long nowNs) {
        double before = level.level(nowNs);
        resize(newPart);
        double left = Math.max(0, Math.min(clusterTokens, (double) rate.burst()));
        level.set(Math.min(before, part * left + localBalance), nowNs);
    }

    /** Ends an outage. The level rises to the node's fraction of the cluster's tokens, which it can now lease again. */
    void end(double newPart, double clusterTokens, long nowNs) {
        double before = level.level(nowNs);
        resize(newPart);
        level.set(Math.max(before, part * Math.min(clusterTokens, (double) rate.burst())), nowNs);
    }

    /**
     * Changes the limit. The level is capped at the new burst, and raised to at least minus one second of the new rate.
     */
    void configure(Limits.Rate changed, long nowNs) {
        rate = changed;
        level.configure(part * rate.perSecond(), burst(), nowNs);
        level.set(Math.max(level.level(nowNs), -part * rate.perSecond()), nowNs);
    }

    /** @param tokens negative for tokens that are granted */
    void add(long tokens, long nowNs) {
        level.add((double) tokens, nowNs);
    }

    long tokens(long nowNs) {
        return (long) Math.floor(level.level(nowNs) + TokenLevel.ROUNDING);
    }

    /**
     * Returns the nanoseconds until this bucket has that many tokens, or is full. If its fraction is below
     * {@code 1 / sharers}, the wait is computed for {@code 1 / sharers}, because the fraction grows once clients are
     * throttled. A caller that returns too early only waits again.
     */
    long waitNs(long tokens, int sharers, long nowNs) {
        long waitNs = level.waitNs(Math.min((double) Math.max(0, tokens), burst()), nowNs);
        return (long) Math.ceil(waitNs * Math.min(1, part * sharers));
    }

    /** Returns the tokens that the share lacks to be full. */
    long missing(long nowNs) {
        return (long) Math.ceil(level.missing(nowNs));
    }
}
