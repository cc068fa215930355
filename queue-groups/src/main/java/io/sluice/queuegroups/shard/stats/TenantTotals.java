package io.sluice.queuegroups.shard.stats;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.store.TenantUsage;
import org.jspecify.annotations.Nullable;

/** The totals of what a tenant has in one shard, or in several. Immutable. */
record TenantTotals(
        long storageBytes,
        long unacked,
        long ready,
        long delayed,
        long consumers,
        long failing,
        long blockedKeys,
        long producerBytes,
        long unsettledRuns,
        StateHeap heap,
        long quarantinedGroups,
        QueueLevels levels) {
    private static final int LANE_BYTES = 400;
    private static final int DEDUPE_ID_BYTES = 40;

    static final TenantTotals NONE = new TenantTotals(
            /* storageBytes= */ 0,
            /* unacked= */ 0,
            /* ready= */ 0,
            /* delayed= */ 0,
            /* consumers= */ 0,
            /* failing= */ 0,
            /* blockedKeys= */ 0,
            /* producerBytes= */ 0,
            /* unsettledRuns= */ 0,
            StateHeap.NONE,
            /* quarantinedGroups= */ 0,
            QueueLevels.NONE);

    static TenantTotals of(TenantUsage usage, long quarantinedGroups) {
        return new TenantTotals(
                usage.storageBytes(),
                usage.unacked(),
                /* ready= */ 0,
                /* delayed= */ 0,
                /* consumers= */ 0,
                /* failing= */ 0,
                /* blockedKeys= */ 0,
                usage.producerBytes(),
                usage.unsettledRuns(),
                StateHeap.ofBacklog(usage.dedupeIds() * DEDUPE_ID_BYTES + usage.lanes() * LANE_BYTES),
                quarantinedGroups,
                QueueLevels.NONE);
    }

    /** What the tenant's usage does not tell already. */
    static TenantTotals of(@Nullable QueueStats queue, QueueLevels levels, StateHeap heap) {
        if (queue == null) {
            return NONE;
        }
        return new TenantTotals(
                /* storageBytes= */ 0,
                /* unacked= */ 0,
                queue.ready(),
                queue.delayed(),
                queue.consumers(),
                queue.failing(),
                queue.blockedKeys(),
                /* producerBytes= */ 0,
                /* unsettledRuns= */ 0,
                heap,
                /* quarantinedGroups= */ 0,
                levels);
    }

    static TenantTotals ofHeap(StateHeap heap) {
        return new TenantTotals(
                /* storageBytes= */ 0,
                /* unacked= */ 0,
                /* ready= */ 0,
                /* delayed= */ 0,
                /* consumers= */ 0,
                /* failing= */ 0,
                /* blockedKeys= */ 0,
                /* producerBytes= */ 0,
                /* unsettledRuns= */ 0,
                heap,
                /* quarantinedGroups= */ 0,
                QueueLevels.NONE);
    }

    /** @param inMemory whether the bodies of its messages are on the heap too */
    void chargeTo(HeapAccount account, long tenantId, boolean inMemory) {
        account.charge(tenantId, HeapUse.QUEUES, heap.queueBytes());
        account.charge(tenantId, HeapUse.SUBSCRIPTIONS, heap.subscriptionBytes());
        account.charge(tenantId, HeapUse.BACKLOG, heap.backlogBytes());
        account.charge(tenantId, HeapUse.CLIENTS, heap.consumerBytes());
        account.charge(tenantId, HeapUse.UNACKED, heap.unackedBytes());
        account.charge(tenantId, HeapUse.PRODUCERS, producerBytes);
        account.charge(tenantId, HeapUse.MEMORY_GROUPS, inMemory ? storageBytes : 0);
    }

    /** Whether it has more than empty queues and subscriptions. */
    boolean isWorthShowing() {
        return heap.backlogBytes() != 0 || !equals(ofHeap(heap));
    }

    TenantTotals minus(TenantTotals other) {
        return new TenantTotals(
                storageBytes - other.storageBytes,
                unacked - other.unacked,
                ready - other.ready,
                delayed - other.delayed,
                consumers - other.consumers,
                failing - other.failing,
                blockedKeys - other.blockedKeys,
                producerBytes - other.producerBytes,
                unsettledRuns - other.unsettledRuns,
                heap.minus(other.heap),
                quarantinedGroups - other.quarantinedGroups,
                levels.minus(other.levels));
    }

    TenantTotals plus(TenantTotals other) {
        return new TenantTotals(
                storageBytes + other.storageBytes,
                unacked + other.unacked,
                ready + other.ready,
                delayed + other.delayed,
                consumers + other.consumers,
                failing + other.failing,
                blockedKeys + other.blockedKeys,
                producerBytes + other.producerBytes,
                unsettledRuns + other.unsettledRuns,
                heap.plus(other.heap),
                quarantinedGroups + other.quarantinedGroups,
                levels.plus(other.levels));
    }
}
