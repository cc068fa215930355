package io.sluice.app.report;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells whether the replicas with which this node started have applied what they missed.
 *
 * <p>Until then the cluster does not survive the loss of another node without a pause: a replica that lacks entries
 * holds commits up, and one that is elected serves only when it has applied its whole log. Safe for any thread.
 */
public final class CatchUp {
    private final LastReports reports;
    private final Set<String> logs;
    /** By log: what its leader had applied when it was first asked for. So a replica is never behind again. */
    private final Map<String, Long> targets = new ConcurrentHashMap<>();

    public CatchUp(LastReports reports, Set<String> logs) {
        this.reports = reports;
        this.logs = Set.copyOf(logs);
    }

    /** True also while no leader has reported. */
    public boolean isDone(String log, long appliedIndex) {
        LastReports.Leader leader = reports.leaderOf(log);
        if (leader != null && logs.contains(log)) {
            targets.putIfAbsent(log, leader.replica().appliedIndex());
        }
        return appliedIndex >= targets.getOrDefault(log, 0L);
    }
}
