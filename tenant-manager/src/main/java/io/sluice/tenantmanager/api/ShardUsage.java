package io.sluice.tenantmanager.api;

import io.sluice.queuegroups.api.TenantCounts;
import java.util.List;

/** A leader's report of each tenant's stored bytes, unacked messages and counts in one shard. Immutable. */
public record ShardUsage(int shard, List<Tenant> tenants) {
    public ShardUsage {
        tenants = List.copyOf(tenants);
    }

    public record Tenant(long tenantId, long storageBytes, long unackedMessages, TenantCounts counts) {
        public Tenant(long tenantId, long storageBytes, long unackedMessages) {
            this(tenantId, storageBytes, unackedMessages, TenantCounts.NONE);
        }
    }
}
