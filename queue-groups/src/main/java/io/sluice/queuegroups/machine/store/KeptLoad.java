package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.TenantCounts;

/** What deleted queues and groups hold while they are kept. None of it counts against the bounds of their tenant. */
public record KeptLoad(long storageBytes, long heapBytes, long looseRuns, long lanes, TenantCounts counts) {
    public static final KeptLoad NONE = ofBytes(0, 0);

    public static KeptLoad ofBytes(long storageBytes, long heapBytes) {
        return new KeptLoad(storageBytes, heapBytes, 0, 0, TenantCounts.NONE);
    }

    /** @param sign 1 takes it out of the tenant's sums, and -1 puts it back */
    public void setAside(Ledger ledger, int sign) {
        ledger.keep(sign * storageBytes, sign * heapBytes);
        exempt(ledger, sign);
    }

    /** The same for only the sums that {@link Ledger#forgetBounded} resets. */
    public void exempt(Ledger ledger, int sign) {
        ledger.loosen(-sign * looseRuns);
        ledger.addLanes(-sign * lanes);
        ledger.subscribe(-sign * counts.subscriptions());
        ledger.addLocalQueues(-sign * counts.localQueues());
        ledger.addRouting(-sign * counts.exchanges(), -sign * counts.bindings());
    }
}
