package io.sluice.gateway.flow;

import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.function.LongSupplier;

/**
 * The publish credit of one event loop, divided by weight among its busy tenants: those that use their credit up.
 *
 * <p>With hundreds of floods, messages wait in sockets rather than in the shard's fair queue. A tenant's rate then
 * follows its credit, so equal rates need equal credit. <em>Confined to:</em> one event loop.
 */
public final class CreditPool {
    /** About what a shard lets one tenant have waiting before it refuses publishes. A tenant gets half at most. */
    public static final int BYTES = 16 << 20;

    static final long PERIOD_NS = 2_000_000_000L;

    private final long bytes;
    private final LongSupplier nowNs;
    private final LongOpenHashSet busyTenants = new LongOpenHashSet();
    private long period;
    private long busyWeights;
    private long busyWeightsBefore;

    public CreditPool(long bytes, LongSupplier nowNs) {
        this.bytes = bytes;
        this.nowNs = nowNs;
    }

    /** The credit that all producers of a tenant may have together. */
    long shareBytes(int weight) {
        roll();
        long weights = Math.max(1, Math.max(busyWeights, busyWeightsBefore));
        return Math.min(bytes / 2, bytes * weight / weights);
    }

    /** Counts a busy tenant, once a period however often it connects. */
    void countBusy(long tenantId, int weight) {
        roll();
        if (busyTenants.add(tenantId)) {
            busyWeights += weight;
        }
    }

    private void roll() {
        long now = Math.floorDiv(nowNs.getAsLong(), PERIOD_NS);
        if (now != period) {
            busyWeightsBefore = now == period + 1 ? busyWeights : 0;
            busyWeights = 0;
            busyTenants.clear();
            period = now;
        }
    }
}
