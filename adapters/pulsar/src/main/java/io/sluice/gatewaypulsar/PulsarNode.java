package io.sluice.gatewaypulsar;

import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * What all connections of a node share. Safe for any thread.
 *
 * @param largestDeliveries by tenant id, for the few tenants that have stored messages above their present size limit
 * @param schemaChecker runs the comparisons of schemas, outside the event loops
 */
record PulsarNode(
        Directory directory,
        QueueAdmin admin,
        LongSupplier nowMs,
        Map<Long, Integer> largestDeliveries,
        Executor schemaChecker) {}
