package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.TenantCounts;

/**
 * The resources that soft-deleted queues, subscriptions and groups still use. They do not count against the limits of
 * their tenant: {@code SoftDeletedQueues} {@linkplain #exclude excludes} them from its ledger.
 */
public record SoftDeletedUsage(long storageBytes, long heapBytes, long unsettledRuns, long lanes, TenantCounts counts) {
    public static final SoftDeletedUsage NONE = ofBytes(0, 0);

    public static SoftDeletedUsage ofBytes(long storageBytes, long heapBytes) {
        return new SoftDeletedUsage(storageBytes, heapBytes, /* unsettledRuns= */ 0, /* lanes= */ 0, TenantCounts.NONE);
    }

    /**
     * Moves this usage out of the sums that the tenant's limits apply to, or back into them.
     *
     * @param sign 1 to take the usage out, and -1 to put it back
     */
    public void exclude(TenantLedger ledger, int sign) {
        ledger.addSoftDeleted(sign * storageBytes, sign * heapBytes);
        excludeCounts(ledger, sign);
    }

    /** Works like {@link #exclude}, but changes only the sums that {@link TenantLedger#resetLimitedCounts} resets. */
    public void excludeCounts(TenantLedger ledger, int sign) {
        ledger.addUnsettledRuns(-sign * unsettledRuns);
        ledger.addLanes(-sign * lanes);
        ledger.addSubscriptions(-sign * counts.subscriptions());
        ledger.addTemporaryQueues(-sign * counts.localQueues());
        ledger.addRouting(-sign * counts.exchanges(), -sign * counts.bindings());
    }
}
