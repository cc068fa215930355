package io.sluice.config;

/**
 * The rule by which tenants share a bounded resource: each may hold as much as is still free, times its weight.
 *
 * <p>So a tenant that is alone gets half, nine greedy ones get a tenth each, and there is always room for the next one.
 * The tenant that holds the most per weight is refused first. (This is the dynamic threshold of shared switch buffers:
 * Choudhury and Hahne, 1998.) Safe for any thread.
 */
public final class FreeShare {
    /** A larger weight counts as this one, or its tenant would leave too little to the others. */
    private static final int MAX_WEIGHT = 4;

    private FreeShare() {}

    /**
     * The most that a tenant may hold, in the unit of the resource.
     *
     * @param free what no tenant holds; negative if the bound is exceeded
     * @param least what a tenant may hold even if nothing is free
     */
    public static long limit(long free, int weight, long least) {
        return Math.max(least, free * Math.min(weight, MAX_WEIGHT));
    }
}
