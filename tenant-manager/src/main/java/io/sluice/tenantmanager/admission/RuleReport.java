package io.sluice.tenantmanager.admission;

import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Reports that a tenant has exceeded one of its limit rules, such as a rate for one queue. Each excess is counted in a
 * metric, and at most once a second it is also recorded as an event for operators. Safe for any thread.
 */
final class RuleReport {
    private static final long SECOND_NS = 1_000_000_000L;

    private final ScopedLimit rule;
    private final Sink sink;
    private final Counter counter;
    private final AtomicLong lastEventNs;

    /** The metrics and the event list to which one tenant's reports go. */
    record Sink(String tenant, TenantMeters meters, Events events, LongSupplier nowNs) {}

    RuleReport(ScopedLimit rule, Sink sink) {
        this.rule = rule;
        this.sink = sink;
        // The label omits the scope's name, because tenants choose those names and series are never removed.
        String[] tags = {"limit", rule.limit(), "scope", rule.scope().replaceFirst(":.*", "")};
        this.counter = rule.observe()
                ? sink.meters.counter("sluice.limit.observed", "What exceeded an observed limit", tags)
                : sink.meters.counter("sluice.limit.enforced", "Pauses and refusals by a limit below the tenant");
        this.lastEventNs = new AtomicLong(sink.nowNs.getAsLong() - SECOND_NS);
    }

    ScopedLimit rule() {
        return rule;
    }

    void exceeded(long count) {
        exceeded(count, false);
    }

    /** @param waitedForGrid whether a slow Hazelcast is the cause */
    void exceeded(long count, boolean waitedForGrid) {
        counter.add(count);
        long nowNs = sink.nowNs.getAsLong();
        long lastNs = lastEventNs.get();
        if (nowNs - lastNs >= SECOND_NS && lastEventNs.compareAndSet(lastNs, nowNs)) {
            Event.Kind kind = rule.observe() ? Event.Kind.LIMIT_OBSERVED : Event.Kind.RATE_REACHED;
            sink.events.happened(kind, sink.tenant, rule.scope() + " " + rule.limit(), text(waitedForGrid), 1);
        }
    }

    private String text(boolean waitedForGrid) {
        String scope = rule.scope().equals(LimitScopes.TENANT)
                ? "the tenant"
                : rule.scope().replace(':', ' ');
        String limit = "limit " + rule.limit() + "=" + rule.value() + " of " + scope;
        if (waitedForGrid) {
            return AdmissionControl.slowGridText(limit);
        }
        return rule.observe()
                ? "The observed " + limit + " would have "
                        + (rule.burst() == 0 ? "rejected requests." : "throttled clients.")
                : "The " + limit + " is reached: clients are throttled.";
    }
}
