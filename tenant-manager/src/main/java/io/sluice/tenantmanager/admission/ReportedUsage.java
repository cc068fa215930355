package io.sluice.tenantmanager.admission;

import io.sluice.queuegroups.api.TenantCounts;
import java.util.Map;

/** A tenant's usage as shards and other nodes last reported it: what this node does not count itself. */
record ReportedUsage(
        long storageBytes,
        long unackedMessages,
        long connectionsElsewhere,
        long reservedElsewhere,
        Map<Integer, TenantCounts> counts) {
    static final ReportedUsage NONE = new ReportedUsage(
            /* storageBytes= */ 0,
            /* unackedMessages= */ 0,
            /* connectionsElsewhere= */ 0,
            /* reservedElsewhere= */ 0,
            Map.of());
}
