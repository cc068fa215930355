package io.sluice.tenantmanager.usage;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.control.state.UsageIndex;
import io.sluice.tenantmanager.samples.TenantSample;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry class for <em>usage records</em>: the hourly totals of each tenant's messages, stored bytes, connections
 * and throttled time, for billing. It runs the {@link UsageCollector}, which stores them in the control shard's log,
 * and creates the admin API's reports from the stored records and the counts that are not stored yet. Safe for any
 * thread.
 *
 * <p>Collection, operators' reports and tenants' reports each have their own thread, so none waits for another.
 */
public final class UsageRecords implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsageRecords.class);
    private static final long STEP_SECONDS = 10;
    private static final long SAVE_TIMEOUT_MS = 2_000;
    private static final long SAVE_ALONE_TIMEOUT_MS = 10_000;
    private static final long SAMPLE_MS = 1_000;

    private final ControlService control;
    private final ShardCounts shards;
    private final UsageArchive archive;
    private final UsageTally tally = new UsageTally();
    private final ScheduledExecutorService collecting = thread("sluice-usage-collector");
    private final ExecutorService forOperators = thread("sluice-usage-operators");
    private final ExecutorService forTenants = thread("sluice-usage-tenants");
    private volatile boolean resumed;

    /** Whether collection has started. Before that, the cluster's time may be unknown. */
    private volatile boolean started;

    public UsageRecords(ControlService control, DataShards shards) {
        this.control = control;
        this.shards = new ShardCounts(shards);
        this.archive = new UsageArchive(control);
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Returns whether the cluster has enabled the format version that has usage records. */
    public boolean isInForce() {
        return control.state().has(FormatFeature.USAGE_RECORDS);
    }

    /**
     * Starts the collection. Closing the result stops it, and records this node's {@link UsageTally}. The shards must
     * stay open until then.
     */
    public AutoCloseable collect() {
        UsageCollector collector = collector();
        var steps = collecting.scheduleWithFixedDelay(
                () -> attempt(collector::step), STEP_SECONDS, STEP_SECONDS, TimeUnit.SECONDS);
        return () -> {
            steps.cancel(false);
            try {
                collecting.submit(() -> attempt(collector::save)).get(saveTimeoutMs(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                LOG.info("the last samples of usage were not saved: a log has no leader");
            } finally {
                started = false;
            }
        };
    }

    /**
     * Returns the timeout for recording the tally when this node stops. It is short in a cluster, because all nodes may
     * be stopping, and the control shard then has no majority to commit the entry.
     */
    private long saveTimeoutMs() {
        return control.state().cluster().members().size() == 1 ? SAVE_ALONE_TIMEOUT_MS : SAVE_TIMEOUT_MS;
    }

    UsageCollector collector() {
        started = true;
        return new UsageCollector(control, shards, archive, tally);
    }

    private void attempt(Runnable task) {
        try {
            if (isInForce() && !control.log().leader().isEmpty()) {
                task.run();
            }
        } catch (UsageUnavailable e) {
            LOG.info("usage could not be recorded now, and will be retried: {}", e.getMessage());
        } catch (RuntimeException e) {
            // A step may outlast the stop of the node.
            if (started) {
                LOG.error("usage could not be recorded", e);
            }
        }
    }

    /**
     * Adds one second's connections and throttled time of all tenants to the {@link UsageTally}. The samples cover the
     * whole cluster. The first call may read the disk.
     */
    public void sampled(List<TenantSample> samples) {
        if (!started || !isInForce()) {
            return;
        }
        long hour = control.nowMs() / UsagePage.HOUR_MS;
        if (!resumed) {
            // The throttled time continues from the value that was recorded before this node started.
            tally.merge(archive.read(hour, 0).values());
            resumed = true;
        }
        for (TenantSample sample : samples) {
            TenantView tenant = control.directory().tenant(sample.tenant());
            long heldBackMs = Math.round(sample.throttledShare() * SAMPLE_MS);
            if (tenant != null && (sample.connections() > 0 || heldBackMs > 0)) {
                tally.sampled(hour, tenant.tenantId(), tenant.name(), sample.connections(), heldBackMs);
            }
        }
    }

    /**
     * Creates a report. The future completes on a thread that may block, and fails with {@link UsageUnavailable} if
     * records would be missing.
     */
    public Future<UsageReport> report(UsageQuery query, boolean forOperator) {
        Promise<UsageReport> report = Promise.promise();
        (forOperator ? forOperators : forTenants).execute(() -> {
            try {
                report.complete(read(query));
            } catch (RuntimeException e) {
                report.tryFail(e);
            }
        });
        return report.future();
    }

    private UsageReport read(UsageQuery query) {
        if (!control.directory().isCaughtUp() || control.staleMs() > 0) {
            throw new UsageUnavailable("this node cannot reach the control shard's leader", null);
        }
        long nowMs = control.nowMs();
        long now = nowMs / UsagePage.HOUR_MS;
        // The shards are read before the archive, so that counts which they delete meanwhile are already in the
        // archive.
        Map<Long, List<UsageRow>> recent = recent(query, now);
        long last = recent.keySet().stream().reduce(now, Math::max);
        long end = Math.min(query.endHour(), last + 1);
        UsageReport report = new UsageReport(query, control.directory());
        for (long hour = Math.max(query.fromHour(), UsageIndex.firstKeptHour(nowMs)); hour < end; hour++) {
            Map<UsageRow.Id, UsageRow> rows = archive.read(hour, query.tenantId());
            recent.getOrDefault(hour, List.of()).forEach(row -> rows.merge(row.id(), row, UsageRow::max));
            if (!report.add(hour, rows.values(), hour < now)) {
                break;
            }
        }
        return report;
    }

    private Map<Long, List<UsageRow>> recent(UsageQuery query, long now) {
        UsagePage.Query counts = UsagePage.Query.counts(query.tenantId(), query.fromHour(), query.endHour());
        List<UsageRow> rows = new ArrayList<>();
        shards.onDisk().forEach(shard -> rows.addAll(shards.read(shard, counts)));
        shards.inMemory().forEach(memoryShard -> tally.merge(shards.read(memoryShard, counts)));
        rows.addAll(tally.before(query.endHour()));
        if (query.fromHour() <= now && now < query.endHour()) {
            UsagePage.Query stored = UsagePage.Query.storedBytes(query.tenantId(), now);
            shards.all().forEach(shard -> rows.addAll(shards.read(shard, stored)));
        }
        return rows.stream()
                .filter(row -> counts.includesTenant(row.id().tenantId()))
                .collect(Collectors.groupingBy(UsageRow::hour));
    }

    /** Stops the threads without interrupting them, because an interrupt would close a log file that they read. */
    @Override
    public void close() {
        List.of(collecting, forOperators, forTenants).forEach(ExecutorService::shutdown);
    }
}
