package io.sluice.queuegroups.shard.leader;

import io.sluice.metrics.Meters;
import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.Timer;
import io.sluice.queuegroups.machine.context.SelectorWork;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.append.Proposer;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.stats.NodeStats;
import java.util.List;

/** A shard's own meters. Safe for any thread. */
public final class ShardMeters {
    private final NodeStats tenants;
    private final Counter entries;
    private final Counter commands;
    private final Counter bytes;
    private final Counter failedCommands;
    private final Timer append;
    private final Timer busy;

    public ShardMeters(Meters meters, int shard, NodeStats tenants) {
        this.tenants = tenants;
        String number = Integer.toString(shard);
        entries = meters.counter("sluice_shard_entries_total", "Entries applied", "shard", number);
        commands = meters.counter("sluice_shard_commands_total", "Commands applied", "shard", number);
        bytes = meters.counter("sluice_shard_entry_bytes_total", "Bytes of applied entries", "shard", number);
        failedCommands = meters.counter(
                "sluice_shard_failed_commands_total", "Commands that could not be logged", "shard", number);
        append = meters.timer("sluice_shard_append_seconds", "Time from append to applied", "shard", number);
        busy = meters.timer(
                "sluice_shard_busy_seconds",
                "Time in which the shard could pass no further entry to the log",
                "shard",
                number);
    }

    /** What every replica shows, leader or not. */
    public static void watch(Meters meters, int shard, ShardStateMachine machine) {
        String number = Integer.toString(shard);
        meters.gauge(
                "sluice_shard_state_hash_index",
                "Log index at which replicas last compared their states",
                () -> machine.loggedHash().index(),
                "shard",
                number);
        meters.gauge(
                "sluice_shard_state_differs",
                "1 once this replica was found to differ from the leader",
                () -> machine.diverged() ? 1 : 0,
                "shard",
                number);
        machine.countPageReads(
                meters.counter(
                        "sluice_shard_index_page_reads_total",
                        "Index pages that were read from the log",
                        "shard",
                        number)::add);
        meters.gauge(
                "sluice_shard_moves_groups",
                "1 while a queue group moves into the shard, or is frozen for a move or an export",
                () -> machine.fixedFrom() == Long.MAX_VALUE ? 0 : 1,
                "shard",
                number);
    }

    void applied(Proposer.Entry entry, List<Pending> logged) {
        entries.add(1);
        commands.add(logged.size());
        bytes.add(entry.sizeBytes());
        append.record(entry.latencyNs());
        if (entry.busyNs() > 0) {
            busy.record(entry.busyNs());
        }
        int first = 0;
        for (int next = 1; next <= logged.size(); next++) {
            if (next == logged.size() || tenantId(logged, next) != tenantId(logged, first)) {
                countUse(entry, logged.subList(first, next));
                first = next;
            }
        }
    }

    private static long tenantId(List<Pending> logged, int at) {
        return logged.get(at).command().tenantId();
    }

    /** @param logged of one tenant */
    private void countUse(Proposer.Entry entry, List<Pending> logged) {
        long sizeBytes = 0;
        long waitedNs = 0;
        for (Pending each : logged) {
            sizeBytes += each.command().sizeBytes();
            waitedNs += entry.sinceNs() - each.sinceNs();
        }
        tenants.tenant(tenantId(logged, 0)).logged(logged.size(), sizeBytes, waitedNs);
    }

    void timed(long tenantId, long applyNs) {
        tenants.tenant(tenantId).applied(applyNs);
    }

    void routed(long tenantId, SelectorWork.Use use) {
        tenants.tenant(tenantId).routed(use.steps());
        tenants.tenant(tenantId).undecided(use.overrunCount());
    }

    void failed(int commandCount) {
        failedCommands.add(commandCount);
    }
}
