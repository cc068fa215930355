package io.sluice.queuegroups.shard.figures;

import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.machine.store.TenantUsage;
import org.jspecify.annotations.Nullable;

/** What a tenant holds, in one shard or in several. Immutable. */
record TenantHoldings(
        long storageBytes,
        long unacked,
        long ready,
        long delayed,
        long consumers,
        long failing,
        long blockedKeys,
        long producerBytes,
        long looseRuns,
        long heapBytes,
        long quarantinedGroups) {
    private static final int DEDUPE_ID_BYTES = 40;

    static final TenantHoldings NONE = new TenantHoldings(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    static TenantHoldings of(TenantUsage usage, long quarantinedGroups) {
        return new TenantHoldings(
                usage.storageBytes(),
                usage.unacked(),
                0,
                0,
                0,
                0,
                0,
                usage.producerBytes(),
                usage.looseRuns(),
                usage.dedupeIds() * DEDUPE_ID_BYTES,
                quarantinedGroups);
    }

    /** What the tenant's usage does not tell already. */
    static TenantHoldings of(@Nullable QueueStats queue, long heapBytes) {
        if (queue == null) {
            return NONE;
        }
        return new TenantHoldings(
                0,
                0,
                queue.ready(),
                queue.delayed(),
                queue.consumers(),
                queue.failing(),
                queue.blockedKeys(),
                0,
                0,
                heapBytes,
                0);
    }

    static TenantHoldings ofHeap(long heapBytes) {
        return new TenantHoldings(0, 0, 0, 0, 0, 0, 0, 0, 0, heapBytes, 0);
    }

    TenantHoldings minus(TenantHoldings other) {
        return new TenantHoldings(
                storageBytes - other.storageBytes,
                unacked - other.unacked,
                ready - other.ready,
                delayed - other.delayed,
                consumers - other.consumers,
                failing - other.failing,
                blockedKeys - other.blockedKeys,
                producerBytes - other.producerBytes,
                looseRuns - other.looseRuns,
                heapBytes - other.heapBytes,
                quarantinedGroups - other.quarantinedGroups);
    }

    TenantHoldings plus(TenantHoldings other) {
        return new TenantHoldings(
                storageBytes + other.storageBytes,
                unacked + other.unacked,
                ready + other.ready,
                delayed + other.delayed,
                consumers + other.consumers,
                failing + other.failing,
                blockedKeys + other.blockedKeys,
                producerBytes + other.producerBytes,
                looseRuns + other.looseRuns,
                heapBytes + other.heapBytes,
                quarantinedGroups + other.quarantinedGroups);
    }
}
