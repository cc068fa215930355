package io.sluice.tenantmanager.control.tenants;

import org.jspecify.annotations.Nullable;

/**
 * The record that remains of a purged tenant: who deleted and purged it, when, and how much it contained. Immutable.
 *
 * @param contents null if its shards never responded
 */
public record PurgeReceipt(
        long sequence,
        String tenant,
        long account,
        long deletedMs,
        String deletedBy,
        long purgedMs,
        String purgedBy,
        String reason,
        int groupCount,
        int queueCount,
        int keyCount,
        @Nullable TenantContents contents,
        @Nullable Long shortLivedMessages)
        implements ShortLived {
    public static final String REQUESTED = "requested";
}
