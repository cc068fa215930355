package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Receives the tenants' usage about once a second, for each shard that this node leads. Tenants that have nothing in
 * the shard are omitted.
 */
@FunctionalInterface
public interface UsageListener {
    void usage(int shard, List<TenantUse> tenants);

    /** The usage of one tenant in one shard. */
    record TenantUse(
            long tenantId, long storageBytes, long unackedMessages, TenantCounts counts, EvictableBytes evictable) {}
}
