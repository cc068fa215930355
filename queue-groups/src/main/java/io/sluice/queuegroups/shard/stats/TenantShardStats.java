package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Meters;
import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.metrics.Meters.Timer;
import io.sluice.queuegroups.api.DropReason;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's meters over all shards of this node. The gauges of its stored data appear once the tenant first stores
 * something. Safe for any thread.
 */
public final class TenantShardStats {
    private final TenantMeters meters;
    private final DoubleSupplier hungCount;
    private final Counter published;
    private final Counter confirmed;
    private final Counter delivered;
    private final Counter deliveredBytes;
    private final Counter redelivered;
    private final Counter acked;
    private final Counter expired;
    private final Counter deadLettered;
    private final Counter deadLettersRefused;
    private final Map<DropReason, Counter> dropped = new EnumMap<>(DropReason.class);
    private final Counter bodyReads;
    private final Counter selectorSteps;
    private final Counter screened;
    private final Counter compacted;
    private final Counter compactionReadBytes;
    private final Counter undecided;
    private final Timer dwell;
    private final Counter logWaitMs;
    private final Counter logCommands;
    private final Counter logBytes;
    private final Counter applyMs;
    private final AtomicLong applyNs = new AtomicLong();
    private final AtomicLong logWaitNs = new AtomicLong();
    private volatile TenantTotals totals = TenantTotals.NONE;
    private boolean shown;
    private @Nullable CompressionMeters compression;

    TenantShardStats(TenantMeters meters, DoubleSupplier hungCount) {
        this.hungCount = hungCount;
        this.meters = meters;
        published = meters.counter("sluice_published_total", "Messages handed to the log");
        confirmed = meters.counter("sluice_confirmed_total", "Messages on disk on a majority");
        delivered = meters.counter("sluice_delivered_total", "Messages delivered, redeliveries included");
        deliveredBytes = meters.counter("sluice_delivered_bytes_total", "Bytes of delivered messages");
        redelivered = meters.counter("sluice_redelivered_total", "Messages delivered again");
        acked = meters.counter("sluice_acked_total", "Messages acked");
        expired = meters.counter("sluice_expired_total", "Deprecated: sluice_dropped_total with the reason expired");
        deadLettered = meters.counter("sluice_dead_lettered_total", "Messages moved to a dead-letter queue");
        deadLettersRefused = meters.counter(
                "sluice_dead_letters_refused_total",
                "Times a message stayed because its dead-letter queue rejected it");
        for (DropReason reason : DropReason.values()) {
            String description = "Messages that left their queue without an ack or another queue";
            dropped.put(reason, meters.counter("sluice_dropped_total", description, "reason", reason.label()));
        }
        bodyReads = meters.counter("sluice_body_reads_total", "Log entries read from disk for deliveries");
        selectorSteps = meters.counter("sluice_selector_steps_total", "Steps that selectors of topics took");
        screened = meters.counter("sluice_screened_total", "Messages read to evaluate a selector before delivery");
        undecided = meters.counter(
                "sluice_selector_undecided_total", "Evaluations that exceeded a limit, or met a body that is not XML");
        compacted = meters.counter("sluice_compacted_total", "Messages that compaction removed");
        compactionReadBytes =
                meters.counter("sluice_compaction_read_bytes_total", "Message bytes that compaction read");
        dwell = meters.timer("sluice_dwell_seconds", "Time from publish to first delivery");
        logWaitMs = meters.counter("sluice_log_wait_ms_total", "Time for which commands waited for the log, summed up");
        applyMs = meters.counter("sluice_log_apply_ms_total", "Time that leaders took to apply commands, summed up");
        logCommands = meters.counter("sluice_log_commands_total", "Commands in the log");
        logBytes = meters.counter("sluice_log_bytes_total", "Bytes of commands in the log");
    }

    public static TenantShardStats of(Meters meters, String tenant) {
        return new TenantShardStats(meters.tenant(tenant), () -> 0);
    }

    public void published(long count) {
        published.add(count);
    }

    /** Commands are in a shard's log. @param waitedNs sum of the times for which each of them waited for it */
    public void logged(long count, long sizeBytes, long waitedNs) {
        logCommands.add(count);
        logBytes.add(sizeBytes);
        addTime(logWaitMs, logWaitNs, waitedNs);
    }

    /** Counts commands that were logged while the tenant had compression. The first call creates the meters. */
    public synchronized void compressed(long plainBytes, long storedBytes) {
        if (compression == null) {
            compression = new CompressionMeters(meters);
        }
        compression.add(plainBytes, storedBytes);
    }

    /** A shard's leader took this long to apply commands of the tenant. */
    public void applied(long durationNs) {
        addTime(applyMs, applyNs, durationNs);
    }

    /** Most durations are shorter than the counter's unit. */
    private static void addTime(Counter totalMs, AtomicLong totalNs, long durationNs) {
        long before = totalNs.getAndAdd(durationNs);
        totalMs.add((before + durationNs) / 1_000_000 - before / 1_000_000);
    }

    public void routed(long steps) {
        selectorSteps.add(steps);
    }

    public void compacted(long count, long readBytes) {
        compacted.add(count);
        compactionReadBytes.add(readBytes);
    }

    public void screened(long count) {
        screened.add(count);
    }

    public void undecided(long count) {
        undecided.add(count);
    }

    void confirmed(long count) {
        confirmed.add(count);
    }

    void acked(long count) {
        acked.add(count);
    }

    void deadLettered(long moved, long refused) {
        deadLettered.add(moved);
        deadLettersRefused.add(refused);
    }

    void dropped(DropReason reason, long count) {
        Objects.requireNonNull(dropped.get(reason)).add(count);
        if (reason == DropReason.EXPIRED) {
            expired.add(count);
        }
    }

    void bodyRead() {
        bodyReads.add(1);
    }

    public void delivered(long count, long bytes) {
        delivered.add(count);
        deliveredBytes.add(bytes);
    }

    void redelivered(long count) {
        redelivered.add(count);
    }

    void dwelt(long durationNs, long count) {
        dwell.record(durationNs, count);
    }

    synchronized void holds(TenantTotals now) {
        totals = now;
        if (!shown && !now.equals(TenantTotals.NONE)) {
            shown = true;
            show();
        }
    }

    private void show() {
        meters.gauge("sluice_storage_bytes", "Message bytes stored in all queues", () -> totals.storageBytes());
        meters.gauge("sluice_unacked", "Messages checked out", () -> totals.unacked());
        meters.gauge("sluice_ready", "Messages that could be delivered now", () -> totals.ready());
        meters.gauge(
                "sluice_backlog",
                "Messages that wait for a consumer, without history",
                () -> totals.levels().backlog());
        meters.gauge(
                "sluice_expiry_holds",
                "Queues in which an operator holds expiry",
                () -> totals.levels().expiryHolds());
        meters.gauge("sluice_delayed", "Messages that wait for their time", () -> totals.delayed());
        meters.gauge("sluice_failing", "Messages that failed maxDeliveries times and stay", () -> totals.failing());
        meters.gauge(
                "sluice_blocked_keys",
                "Message keys whose later messages wait for a failing message",
                () -> totals.blockedKeys());
        meters.gauge(
                "sluice_producer_bytes",
                "Memory for tracked producers, over all shards that this node leads",
                () -> totals.producerBytes());
        meters.gauge(
                "sluice_loose_runs",
                "Runs of messages that are checked out or wait for redelivery or for their message key",
                () -> totals.unsettledRuns());
        meters.gauge(
                "sluice_backlog_memory_bytes",
                "Heap for references to waiting messages, and for ids that find repeats",
                () -> totals.heap().backlogBytes());
        meters.gauge("sluice_hung_queues", "Queues and subscriptions that have a hung consumer", hungCount);
        meters.gauge("sluice_consumers", "Consumers subscribed", () -> totals.consumers());
        meters.gauge("sluice_quarantined_groups", "Queue groups stopped by a bug", () -> totals.quarantinedGroups());
    }
}
