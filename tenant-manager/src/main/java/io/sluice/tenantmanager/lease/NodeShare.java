package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;

/**
 * The most that one node grants of a limit, whatever the cluster's bucket holds. It has the whole rate and burst while
 * the grid answers all nodes that use the limit, and else a part of both. Not safe for threads: its bucket guards it.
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

    boolean isWhole() {
        return part == 1;
    }

    /** It holds since the last use. Otherwise an idle bucket would be as empty as its smallest share had left it. */
    void resize(double newPart) {
        if (newPart != part) {
            part = newPart;
            level.resize(part * rate.perSecond(), burst());
        }
    }

    /**
     * The node is cut off, and keeps its part of the tokens that were left. The level never rises here: a grid that
     * answers late, again and again, must not bring a fresh share each time.
     *
     * @param held by this node; below 0, a debt
     */
    void begin(double newPart, double clusterTokens, long held, long nowNs) {
        double before = level.level(nowNs);
        resize(newPart);
        double left = Math.max(0, Math.min(clusterTokens, (double) rate.burst()));
        level.set(Math.min(before, part * left + held), nowNs);
    }

    /** The grid answers again, so the tokens that the outage has withheld are this node's to lease. */
    void end(double newPart, double clusterTokens, long nowNs) {
        double before = level.level(nowNs);
        resize(newPart);
        level.set(Math.max(before, part * Math.min(clusterTokens, (double) rate.burst())), nowNs);
    }

    /** Keeps what is left, up to the new burst, and what is owed, up to a second of the new rate. */
    void configure(Limits.Rate changed, long nowNs) {
        rate = changed;
        level.grow(part * rate.perSecond(), burst(), nowNs);
        level.set(Math.max(level.level(nowNs), -part * rate.perSecond()), nowNs);
    }

    /** @param tokens below 0 for those that are granted */
    void add(long tokens, long nowNs) {
        level.add((double) tokens, nowNs);
    }

    long tokens(long nowNs) {
        return (long) Math.floor(level.level(nowNs) + TokenLevel.ROUNDING);
    }

    /**
     * ns until it has that many tokens, or as many as it can hold. A share that is less than an even one grows when it
     * is used up, so the wait is that of an even share. A caller that comes back too early only has to wait again.
     */
    long waitNs(long tokens, int sharers, long nowNs) {
        long waitNs = level.waitNs(Math.min((double) Math.max(0, tokens), burst()), nowNs);
        return (long) Math.ceil(waitNs * Math.min(1, part * sharers));
    }

    /** What it lacks to be full. */
    long missing(long nowNs) {
        return (long) Math.ceil(level.missing(nowNs));
    }
}
