package io.sluice.tenantmanager.admission;

import io.sluice.tenantmanager.api.UnackedCounts;
import java.util.List;

/**
 * The number of connections and unacked messages that each tenant has on one node. Nodes send it to each other through
 * the {@link UsageExchange}, so that quotas count the whole cluster. It omits tenants that have neither. Immutable.
 */
record NodeUsage(String node, List<Tenant> tenants) {
    NodeUsage {
        tenants = List.copyOf(tenants);
    }

    /**
     * @param reservedUnacked the messages that the node has sent to the tenant's consumers, and that they have not
     *     settled
     */
    record Tenant(long tenantId, long connections, long reservedUnacked, UnackedCounts.Values unackedCounts) {}
}
