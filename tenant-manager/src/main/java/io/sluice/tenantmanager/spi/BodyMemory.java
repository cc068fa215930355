package io.sluice.tenantmanager.spi;

import org.jspecify.annotations.Nullable;

/** Memory for bodies of HTTP requests or answers, out of what the node holds for clients. Safe for any thread. */
@FunctionalInterface
public interface BodyMemory {
    /**
     * Takes memory for one body.
     *
     * @param weight of the tenant
     * @return gives it back; null if the tenant has to wait for memory
     */
    @Nullable
    Runnable take(long tenantId, int weight, long bytes);
}
