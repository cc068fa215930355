package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import java.util.List;

/**
 * A tenant whose import has begun, and that clients cannot see yet. Immutable.
 *
 * @param node the node that reads the archive
 */
public record StagedTenant(TenantRecord tenant, String node, long sinceMs) {
    public StagedTenant withKeys(List<Key> more) {
        return new StagedTenant(tenant.withKeys(tenant.keyTable().with(more), tenant.changedMs()), node, sinceMs);
    }
}
