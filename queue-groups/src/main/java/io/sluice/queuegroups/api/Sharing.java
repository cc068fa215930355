package io.sluice.queuegroups.api;

/**
 * How the tenants of a shard share its log now.
 *
 * @param servesLight whether a light tenant was served beside {@link HeavyTenants} within the last second: their
 *     backlogs would delay it
 * @param fairBytes twice the allowance of a weight of 1 for {@link #PERIOD_MS}; only gateways of formats 1 and 2 read
 *     it
 */
public record Sharing(boolean servesLight, long fairBytes) {
    public static final int PERIOD_MS = 250;

    public static final Sharing UNKNOWN = new Sharing(false, 0);
}
