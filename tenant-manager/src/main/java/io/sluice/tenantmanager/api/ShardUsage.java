package io.sluice.tenantmanager.api;

import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.TenantCounts;
import java.util.List;

/**
 * A report from a data shard's leader of what each tenant has in that shard: stored bytes, unacked messages, and
 * objects such as subscriptions. {@link Admission} sums the reports of all shards to check quotas. Immutable.
 */
public record ShardUsage(int shard, List<Tenant> tenants) {
    public ShardUsage {
        tenants = List.copyOf(tenants);
    }

    /** @param storageBytes includes the evictable bytes */
    public record Tenant(
            long tenantId, long storageBytes, long unackedMessages, TenantCounts counts, EvictableBytes evictable) {
        public Tenant(long tenantId, long storageBytes, long unackedMessages, TenantCounts counts) {
            this(tenantId, storageBytes, unackedMessages, counts, EvictableBytes.NONE);
        }

        public Tenant(long tenantId, long storageBytes, long unackedMessages) {
            this(tenantId, storageBytes, unackedMessages, TenantCounts.NONE);
        }
    }
}
