package io.sluice.tenantmanager.spi;

import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for the bodies of the admin API's HTTP requests or responses. The memory comes from the budget that
 * the node has for all client connections. Safe for any thread.
 */
@FunctionalInterface
public interface BodyMemory {
    /**
     * Reserves memory for one body.
     *
     * @param weight the tenant's weight, which sets its share of the budget relative to other tenants
     * @return the action that releases the memory, or null if the tenant has to wait for memory
     */
    @Nullable
    Runnable take(long tenantId, int weight, long bytes);
}
