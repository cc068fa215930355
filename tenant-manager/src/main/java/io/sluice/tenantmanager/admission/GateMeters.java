package io.sluice.tenantmanager.admission;

import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The metrics of one tenant's {@link Gate}: the number of refused requests by reason, and the time for which the tenant
 * was throttled, by limit. Safe for any thread.
 */
final class GateMeters {
    private static final List<LimitName> REFUSING = List.of(
            LimitName.PUBLISH_MESSAGES,
            LimitName.PUBLISH_BYTES,
            LimitName.OPERATIONS,
            LimitName.CONNECTIONS,
            LimitName.STORAGE_BYTES,
            LimitName.MESSAGE_BYTES,
            LimitName.UNACKED_MESSAGES);

    private final TenantMeters meters;
    private final AtomicBoolean started = new AtomicBoolean();
    private final Map<String, Counter> refused = new ConcurrentHashMap<>();
    private final Map<String, ThrottledTime> throttled = new ConcurrentHashMap<>();

    GateMeters(TenantMeters meters) {
        this.meters = meters;
    }

    /**
     * Creates the Prometheus series with the value 0, because an alert cannot see an increase in a series that did not
     * exist before. The gate calls this when a client arrives, so tenants without clients get no series.
     */
    void startAtZero() {
        if (started.getAndSet(true)) {
            return;
        }
        REFUSING.forEach(limit -> refusals(limit.label()));
        refusals("suspended");
        Stream.of(LimitName.values()).filter(LimitName::isRate).forEach(limit -> throttledMs(limit.label()));
    }

    private Counter refusals(String reason) {
        return meters.counter("sluice.refused", "Requests that admission refused", "reason", reason);
    }

    private Counter throttledMs(String limit) {
        return meters.counter("sluice.throttled.ms", "Time a tenant spent over a rate, in ms", "limit", limit);
    }

    void refused(String reason) {
        refused.computeIfAbsent(reason, any -> refusals(reason)).add(1);
    }

    /** Adds a wait to the throttled time of a limit. Waits that overlap count once. */
    void throttledUntil(String limit, long nowNs, long waitNs) {
        throttled
                .computeIfAbsent(limit, any -> new ThrottledTime(throttledMs(limit)))
                .until(nowNs, waitNs);
    }

    private static final class ThrottledTime {
        private final Counter ms;
        private final AtomicLong untilNs = new AtomicLong(Long.MIN_VALUE);
        private final AtomicLong unreportedNs = new AtomicLong();

        ThrottledTime(Counter ms) {
            this.ms = ms;
        }

        void until(long nowNs, long waitNs) {
            long thenNs = nowNs + waitNs;
            long beforeNs = untilNs.getAndAccumulate(thenNs, Math::max);
            long addedNs = thenNs - Math.max(nowNs, beforeNs);
            if (addedNs > 0) {
                long wholeMs = unreportedNs.addAndGet(addedNs) / 1_000_000;
                if (wholeMs > 0) {
                    unreportedNs.addAndGet(-wholeMs * 1_000_000);
                    ms.add(wholeMs);
                }
            }
        }
    }
}
