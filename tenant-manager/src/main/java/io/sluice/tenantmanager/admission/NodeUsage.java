package io.sluice.tenantmanager.admission;

import java.util.List;

/**
 * One node's report of each tenant's connections and unacked messages there. It omits tenants without any. Immutable.
 */
record NodeUsage(String node, List<Tenant> tenants) {
    NodeUsage {
        tenants = List.copyOf(tenants);
    }

    record Tenant(long tenantId, long connections, long reservedUnacked) {}
}
