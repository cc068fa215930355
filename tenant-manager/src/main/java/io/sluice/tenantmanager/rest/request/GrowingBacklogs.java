package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.samples.Finding;
import io.sluice.tenantmanager.samples.TenantSample;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds a queue whose backlog grows, and the likely cause, for the console's overview. The result is a {@link Finding}:
 * the most important problem to show. A call never waits for the shards. It returns a tenant's cached result, and
 * starts a query in the background if that is missing or older than five seconds. Safe for any thread.
 */
public final class GrowingBacklogs {
    /**
     * A backlog that is smaller than this, or younger than {@link #MIN_AGE_MS}, is taken for a short burst and not
     * reported.
     */
    private static final int MIN_MESSAGES = 100;

    private static final long MIN_AGE_MS = 5_000;
    private static final double MIN_RATIO = 1.1;
    private static final int MAX_TENANTS = 5;
    private static final int MAX_QUEUES = 1_000;
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long EXPIRY_NS = 3 * FRESH_NS;

    private final ControlState state;
    private final QueueList queues;
    private final Map<Long, CachedFinding> cache = new HashMap<>();

    private record CachedFinding(long queriedNs, Optional<Finding> finding) {}

    public GrowingBacklogs(ControlState state, QueueList queues) {
        this.state = state;
        this.queues = queues;
    }

    /**
     * Returns why the queue's backlog grows, or null if it does not. Streams and state queues get null, since they are
     * meant to retain messages.
     */
    static @Nullable String cause(QueueRecord queue, @Nullable Report report) {
        if (report == null || queue.form() == GroupForm.STREAM || queue.form() == GroupForm.STATE) {
            return null;
        }
        QueueStats stats = report.details().stats();
        if (stats.ready() < MIN_MESSAGES
                || stats.oldestAgeMs() < MIN_AGE_MS
                || report.in() <= MIN_RATIO * report.out()) {
            return null;
        }
        return String.format(
                Locale.ROOT,
                "%,d messages wait. %,.1f arrive a second, and %,.1f leave. %s",
                stats.ready(),
                report.in(),
                report.out(),
                reason(queue, stats, report.out()));
    }

    private static String reason(QueueRecord queue, QueueStats stats, double outPerSecond) {
        if (queue.options().get(QueueOption.PAUSED)) {
            return "The queue is paused: resume it.";
        }
        if (stats.consumers() == 0 && stats.unacked() == 0 && outPerSecond == 0) {
            return "It has no consumer: start one.";
        }
        if (stats.failing() > 0) {
            return "Messages fail again and again: fix the consumer, or add a dead-letter queue.";
        }
        if (queue.form() == GroupForm.TOPIC) {
            return "A subscription falls behind: give it more consumers, or delete it.";
        }
        if (stats.unacked() == 0) {
            return "Its clients request too few messages: check their selectors, or add consumers.";
        }
        return outPerSecond == 0
                ? "Its consumers ack nothing: check whether they hang."
                : "Its consumers are too slow: add consumers, or make them faster.";
    }

    /**
     * Returns the finding for a growing backlog of these tenants. Returns the given finding if there is none, or if the
     * given one is more important.
     */
    public Finding orGrowing(Finding found, List<TenantSample> tenants) {
        if (found.kind().compareTo(Finding.Kind.BACKLOG_GROWS) < 0) {
            return found;
        }
        return tenants.stream()
                .filter(tenant -> tenant.waiting() >= MIN_MESSAGES)
                .sorted(Comparator.comparingDouble(TenantSample::surplusPerSecond)
                        .reversed())
                .limit(MAX_TENANTS)
                .flatMap(tenant -> lookUp(tenant.tenant()).stream())
                .findFirst()
                .orElse(found);
    }

    private synchronized Optional<Finding> lookUp(String name) {
        TenantRecord tenant = state.tenant(name);
        if (tenant == null) {
            return Optional.empty();
        }
        long nowNs = System.nanoTime();
        cache.values().removeIf(lookUp -> nowNs - lookUp.queriedNs > EXPIRY_NS);
        CachedFinding last = cache.get(tenant.id());
        Optional<Finding> known = last == null ? Optional.empty() : last.finding;
        if (last == null || nowNs - last.queriedNs > FRESH_NS) {
            cache.put(tenant.id(), new CachedFinding(nowNs, known));
            queues.growing(tenant, MAX_QUEUES).onSuccess(rows -> store(tenant, rows));
        }
        return known;
    }

    private synchronized void store(TenantRecord tenant, List<JsonObject> rows) {
        Optional<Finding> deepest = rows.stream()
                .max(Comparator.comparingLong(row -> row.getLong("ready")))
                .map(row -> new Finding(
                        Finding.Kind.BACKLOG_GROWS,
                        "The backlog of " + tenant.name() + " grows in " + row.getString("queue"),
                        row.getString("growing"),
                        tenant.name(),
                        "",
                        ""));
        cache.put(tenant.id(), new CachedFinding(System.nanoTime(), deepest));
    }
}
