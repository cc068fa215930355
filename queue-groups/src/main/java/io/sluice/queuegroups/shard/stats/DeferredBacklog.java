package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.DeferredCounts;
import io.sluice.queuegroups.machine.ShardMachine;

/**
 * The scheduled and prepared messages of one queue at one moment, as metrics show them. Immutable.
 *
 * @param prepared includes the parked ones
 * @param oldestPreparedAgeMs 0 without a prepared message
 */
record DeferredBacklog(long scheduled, long prepared, long parked, long oldestPreparedAgeMs) {
    static final DeferredBacklog NONE = new DeferredBacklog(0, 0, 0, 0);

    /** The alert fires at 10 minutes, and needs the queue's series before then. */
    private static final long LATE_MS = 5 * 60_000;

    /** @param nowMs by the cluster's clock */
    static DeferredBacklog of(ShardMachine machine, long groupId, long queueId, long nowMs) {
        DeferredCounts counts = machine.deferred().counts(groupId, queueId);
        if (counts.scheduled() + counts.prepared() == 0) {
            return NONE;
        }
        long ageMs = counts.prepared() == 0 ? 0 : Math.max(0, nowMs - counts.oldestPreparedMs());
        return new DeferredBacklog(counts.scheduled(), counts.prepared(), counts.parked(), ageMs);
    }

    DeferredBacklog agedBy(long ms) {
        return prepared == 0 ? this : new DeferredBacklog(scheduled, prepared, parked, oldestPreparedAgeMs + ms);
    }

    /** Whether a prepared message is parked, or has waited so long that an alert may soon name its queue. */
    boolean isLate() {
        return parked > 0 || oldestPreparedAgeMs >= LATE_MS;
    }
}
