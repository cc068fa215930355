package io.sluice.tenantmanager.lease;

/** The part of one rate that this node's clients have wanted lately. Not safe for threads: its bucket guards it. */
final class RecentDemand {
    /** Every node is taken to want this part of each rate, so that its first client is served before it reports. */
    static final double MIN_PART = 0.01;

    /** Clients that were served in full may want somewhat more in the next round. */
    private static final double MARGIN = 1.25;

    /** Clients that were held back want an unknown amount, so their part grows by this factor and this step. */
    private static final double GROWTH = 2;

    private static final double STEP = 0.2;

    /** What is left of a demand after a round without use. */
    private static final double DECAY = 1 / 3.0;

    private double part;
    private long spentBefore;
    private boolean heldBack;
    private boolean followed;

    /** The bucket is used. Returns whether the {@link DemandBoard} does not know that yet. */
    boolean begin() {
        boolean first = !followed;
        followed = true;
        return first;
    }

    /** A client had to wait, or was refused. */
    void heldBack() {
        heldBack = true;
    }

    /**
     * Returns the part that the node wants from now on, at most 1.
     *
     * @param spent by the bucket since it was opened
     * @param wholeTokens what the whole rate has brought in this round
     */
    double endRound(long spent, double wholeTokens) {
        double used = Math.max(0, spent - spentBefore) / wholeTokens;
        part = Math.min(1, Math.max(part * DECAY, heldBack ? GROWTH * used + STEP : MARGIN * used));
        spentBefore = spent;
        heldBack = false;
        followed = isHigh();
        return part;
    }

    /** Whether it is more than the other nodes assume. */
    boolean isHigh() {
        return part > MIN_PART;
    }
}
