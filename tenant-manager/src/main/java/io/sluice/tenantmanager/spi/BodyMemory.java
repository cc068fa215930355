package io.sluice.tenantmanager.spi;

import org.jspecify.annotations.Nullable;

/**
 * Reserves memory for the bodies of HTTP requests or responses, from the node's memory for clients. Safe for any
 * thread.
 */
@FunctionalInterface
public interface BodyMemory {
    /**
     * Reserves memory for one body.
     *
     * @param weight the tenant's weight
     * @return the action that releases the memory, or null if the tenant has to wait for memory
     */
    @Nullable
    Runnable take(long tenantId, int weight, long bytes);
}
