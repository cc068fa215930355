package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import java.util.List;

/**
 * A tenant that is being imported from an archive. It has ids and shards, but clients cannot see it yet. Immutable.
 *
 * @param node the node that reads the archive
 */
public record StagedTenant(TenantRecord tenant, String node, long sinceMs) {
    public StagedTenant withKeys(List<Key> more) {
        return new StagedTenant(tenant.withKeys(tenant.keyTable().with(more), tenant.changedMs()), node, sinceMs);
    }
}
