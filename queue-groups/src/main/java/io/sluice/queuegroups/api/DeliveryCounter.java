package io.sluice.queuegroups.api;

/** Adds to a tenant's metrics of deliveries on this node. Safe for any thread. */
@FunctionalInterface
public interface DeliveryCounter {
    void add(long tenantId, long count, long bytes);
}
