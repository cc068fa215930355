package io.sluice.tenantmanager.admission;

import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.UnackedCounts;
import java.util.Map;

/**
 * The part of a tenant's usage that this node cannot count itself, summed from the last reports of shards and other
 * nodes.
 *
 * @param storageBytes the bytes that the shards store, without the evictable ones
 * @param evictableBytes the acked bytes of streams with {@code evictAcked}
 * @param unackedMessages the messages that the shards have checked out
 * @param connectionsElsewhere the connections to other nodes
 * @param reservedElsewhere the messages that other nodes have sent to consumers, and that are not settled
 * @param unackedCountsElsewhere the sum of the other nodes' counts
 * @param counts the numbers of subscriptions, temporary queues, exchanges and bindings, by shard
 */
record ReportedUsage(
        long storageBytes,
        long evictableBytes,
        long unackedMessages,
        long connectionsElsewhere,
        long reservedElsewhere,
        UnackedCounts.Values unackedCountsElsewhere,
        Map<Integer, TenantCounts> counts) {
    static final ReportedUsage NONE = new ReportedUsage(
            /* storageBytes= */ 0,
            /* evictableBytes= */ 0,
            /* unackedMessages= */ 0,
            /* connectionsElsewhere= */ 0,
            /* reservedElsewhere= */ 0,
            UnackedCounts.Values.NONE,
            Map.of());
}
