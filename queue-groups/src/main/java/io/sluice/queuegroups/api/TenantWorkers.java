package io.sluice.queuegroups.api;

import java.util.function.BooleanSupplier;

/** Does work on messages off the event loops, in the tenants' turns, and charges its time. Safe for any thread. */
@FunctionalInterface
public interface TenantWorkers {
    /** @param step does short work on one thread at a time, and returns whether more is left; it must not throw */
    void work(long tenantId, BooleanSupplier step);
}
