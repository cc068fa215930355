package io.sluice.app.report;

import io.sluice.queuegroups.api.QueueGroups.ShardStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells whether the replicas with which this node started have applied what they missed.
 *
 * <p>Until then the cluster does not survive the loss of another node without a pause: a replica that lacks entries
 * holds commits up, and one that is elected serves only when it has applied its whole log.
 *
 * <p><em>Invariants:</em> a replica that has caught up once is never behind again. Safe for any thread.
 */
public final class CatchUp {
    /** A replica may trail its leader by this time. It is a little more than the usual period of probes. */
    private static final int MAX_LAG_S = 6;

    private final LastReports reports;
    private final LongSupplier nowNs;

    // Guarded by this.
    private final Set<String> behind;
    private final Map<String, Target> targets = new HashMap<>();

    /** An index that a log's leader had applied at that time. */
    private record Target(long index, long atNs) {}

    /** @param nowNs a clock that never jumps */
    public CatchUp(LastReports reports, Set<String> logs, LongSupplier nowNs) {
        this.reports = reports;
        this.nowNs = nowNs;
        this.behind = new HashSet<>(logs);
    }

    /**
     * Returns whether no replica is behind any more.
     *
     * @param replicas those that are open now
     * @param unsettled logs that are forming or changing their members; such a log need not have a leader
     */
    public synchronized boolean isDone(List<ShardStatus> replicas, List<String> unsettled) {
        behind.retainAll(replicas.stream()
                .filter(replica -> behind.contains(replica.name()) && !hasCaughtUp(replica, unsettled))
                .map(ShardStatus::name)
                .toList());
        return behind.isEmpty();
    }

    private boolean hasCaughtUp(ShardStatus replica, List<String> unsettled) {
        LastReports.Leader leader = reports.leaderOf(replica.name());
        if (replica.leadsHere() || leader == null) {
            return replica.leadsHere() || unsettled.contains(replica.name());
        }
        // The leader has moved on during a long catch-up, so an old target does not count.
        long now = nowNs.getAsLong();
        Target target = targets.get(replica.name());
        if (target == null || now - target.atNs() > TimeUnit.SECONDS.toNanos(MAX_LAG_S)) {
            target = new Target(leader.replica().appliedIndex(), now);
            targets.put(replica.name(), target);
        }
        return replica.log().appliedIndex() >= target.index();
    }
}
