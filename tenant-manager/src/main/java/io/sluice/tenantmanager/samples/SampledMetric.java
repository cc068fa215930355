package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metrics that are sampled for each tenant, with their series in {@code /metrics}. Nodes send each other the values
 * in this order, so new constants must come last. The constants {@code HELD_BY_…} measure throttling.
 */
enum SampledMetric {
    PUBLISHED(Kind.EVENTS, "sluice_published_total"),
    CONFIRMED(Kind.EVENTS, "sluice_confirmed_total"),
    DELIVERED(Kind.EVENTS, "sluice_delivered_total"),
    ACKED(Kind.EVENTS, "sluice_acked_total"),
    BYTES_IN(Kind.EVENTS, "sluice_published_bytes_total"),
    BYTES_OUT(Kind.EVENTS, "sluice_delivered_bytes_total"),
    READY(Kind.LEVEL, "sluice_ready"),
    DELAYED(Kind.LEVEL, "sluice_delayed"),
    UNACKED(Kind.LEVEL, "sluice_unacked"),
    STORAGE_BYTES(Kind.LEVEL, "sluice_storage_bytes"),
    CONNECTIONS(Kind.LEVEL, "sluice_connections"),
    HELD_BY_PUBLISH_MESSAGES(Kind.THROTTLED_MS, LimitName.PUBLISH_MESSAGES),
    HELD_BY_PUBLISH_BYTES(Kind.THROTTLED_MS, LimitName.PUBLISH_BYTES),
    HELD_BY_DELIVER_MESSAGES(Kind.THROTTLED_MS, LimitName.DELIVER_MESSAGES),
    HELD_BY_DELIVER_BYTES(Kind.THROTTLED_MS, LimitName.DELIVER_BYTES),
    HELD_BY_OPERATIONS(Kind.THROTTLED_MS, LimitName.OPERATIONS),
    REFUSED_FOR_CONNECTIONS(Kind.REFUSALS, LimitName.CONNECTIONS),
    REFUSED_FOR_STORAGE_BYTES(Kind.REFUSALS, LimitName.STORAGE_BYTES),
    REFUSED_FOR_MESSAGE_BYTES(Kind.REFUSALS, LimitName.MESSAGE_BYTES),
    REFUSED_FOR_UNACKED_MESSAGES(Kind.REFUSALS, LimitName.UNACKED_MESSAGES),
    LOG_WAIT_MS(Kind.EVENTS, "sluice_log_wait_ms_total"),
    LOG_COMMANDS(Kind.EVENTS, "sluice_log_commands_total"),
    LOG_BYTES(Kind.EVENTS, "sluice_log_bytes_total"),
    QUARANTINED_GROUPS(Kind.LEVEL, "sluice_quarantined_groups"),
    HELD_BY_RULES(Kind.EVENTS, "sluice_limit_enforced_total"),
    BACKLOG(Kind.LEVEL, "sluice_backlog"),
    EXPIRY_HOLDS(Kind.LEVEL, "sluice_expiry_holds"),
    HUNG_QUEUES(Kind.LEVEL, "sluice_hung_queues");

    static final int COUNT = values().length;

    private final Kind kind;
    private final String series;
    private final @Nullable LimitName limit;

    enum Kind {
        /** A counter, which is sampled as its rate per second. */
        EVENTS,
        /** A gauge. */
        LEVEL,
        /** A counter of the milliseconds for which a rate limit has throttled the tenant. */
        THROTTLED_MS,
        /** A counter of the requests that were refused because a quota was used up. */
        REFUSALS
    }

    SampledMetric(Kind kind, String series) {
        this.kind = kind;
        this.series = series;
        this.limit = null;
    }

    SampledMetric(Kind kind, LimitName limit) {
        this.kind = kind;
        this.series = (kind == Kind.REFUSALS ? "sluice_refused_total/" : "sluice_throttled_ms_total/") + limit.label();
        this.limit = limit;
    }

    Kind kind() {
        return kind;
    }

    /** Returns the metrics of a kind, one for each limit. */
    static List<SampledMetric> aboutLimits(Kind kind) {
        return Arrays.stream(values()).filter(metric -> metric.kind == kind).toList();
    }

    /** Returns the name of the series in {@link io.sluice.metrics.ReadableMeters#read}. */
    String series() {
        return series;
    }

    /** Returns the limit that the metric is about, or null. */
    @Nullable
    LimitName limit() {
        return limit;
    }
}
