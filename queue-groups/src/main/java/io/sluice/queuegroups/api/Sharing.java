package io.sluice.queuegroups.api;

/**
 * Describes how the tenants of a shard currently share its log. Gateways use it to limit how much their producers have
 * in flight.
 *
 * @param servesLight whether a light tenant was served alongside {@link HeavyTenants} within the last second. Long
 *     backlogs of the heavy tenants would delay it
 * @param fairBytes twice the allowance of a weight of 1 for {@link #PERIOD_MS}; only gateways of formats 1 and 2 read
 *     it
 * @param maxCreditBytes the most publish credit that a heavy tenant's producer may have unused, which limits the size
 *     of its commands while a disk of the shard is contended. It is a power of two, or 0 for no limit
 */
public record Sharing(boolean servesLight, long fairBytes, int maxCreditBytes) {
    public static final int PERIOD_MS = 250;

    public static final Sharing UNKNOWN = new Sharing(false, 0);

    /** Creates an instance without a limit of credit. */
    public Sharing(boolean servesLight, long fairBytes) {
        this(servesLight, fairBytes, 0);
    }
}
