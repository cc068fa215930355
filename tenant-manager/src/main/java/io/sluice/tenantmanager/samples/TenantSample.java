package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One tenant's metrics at one moment, with counters as rates per second. The array is never modified after
 * construction.
 *
 * @param values the values, indexed by {@link SampledMetric#ordinal()}
 */
public record TenantSample(String tenant, double[] values) {
    /**
     * The share of the time above which throttling is reported. Short pauses are normal for a tenant at its rate limit.
     */
    static final double NOTABLE_SHARE = 0.05;

    private static final double MS_PER_SECOND = 1_000;
    private static final List<SampledMetric> THROTTLED = SampledMetric.aboutLimits(SampledMetric.Kind.THROTTLED_MS);
    private static final List<SampledMetric> REFUSED = SampledMetric.aboutLimits(SampledMetric.Kind.REFUSALS);

    double get(SampledMetric metric) {
        return values[metric.ordinal()];
    }

    /** Returns the tenant's gauges, by their names in {@code /metrics}. */
    public Map<String, Double> levels() {
        return Stream.of(SampledMetric.values())
                .filter(metric -> metric.kind() == SampledMetric.Kind.LEVEL)
                .collect(Collectors.toMap(SampledMetric::series, this::get));
    }

    public long connections() {
        return Math.round(get(SampledMetric.CONNECTIONS));
    }

    /**
     * Returns the number of messages that wait in the tenant's queues. It includes delayed messages, but not those that
     * streams only retain.
     */
    public double waiting() {
        return get(SampledMetric.BACKLOG) + get(SampledMetric.DELAYED);
    }

    /**
     * Returns the share of the time, up to 1, for which each rate limit throttled the tenant. Limits that did not
     * throttle are missing.
     */
    public Map<LimitName, Double> throttled() {
        Map<LimitName, Double> shares = above0(THROTTLED);
        shares.replaceAll((limit, ms) -> Math.min(1, ms / MS_PER_SECOND));
        return shares;
    }

    /** Returns the largest share of the time for which one rate limit throttled the tenant. */
    public double throttledShare() {
        double max = 0;
        for (SampledMetric metric : THROTTLED) {
            max = Math.max(max, get(metric));
        }
        return Math.min(1, max / MS_PER_SECOND);
    }

    /** Returns the refusals per second, by the quota that was used up. */
    public Map<LimitName, Double> refused() {
        return above0(REFUSED);
    }

    /** Returns the refusals per second for all quotas. */
    public double refusedPerSecond() {
        double sum = 0;
        for (SampledMetric metric : REFUSED) {
            sum += get(metric);
        }
        return sum;
    }

    private Map<LimitName, Double> above0(List<SampledMetric> aboutLimits) {
        Map<LimitName, Double> found = new EnumMap<>(LimitName.class);
        for (SampledMetric metric : aboutLimits) {
            if (get(metric) > 0) {
                found.put(Objects.requireNonNull(metric.limit()), get(metric));
            }
        }
        return found;
    }

    /** Returns how many more messages per second are confirmed than acked. */
    public double surplusPerSecond() {
        return get(SampledMetric.CONFIRMED) - get(SampledMetric.ACKED);
    }

    public double bytesPerSecond() {
        return get(SampledMetric.BYTES_IN) + get(SampledMetric.BYTES_OUT);
    }

    /** Returns the bytes per second that the tenant writes to the logs of all shards. */
    public double logBytesPerSecond() {
        return get(SampledMetric.LOG_BYTES);
    }

    /** Returns the mean time for which the tenant's commands waited before they were appended to a shard's Raft log. */
    public double logWaitMs() {
        double commands = get(SampledMetric.LOG_COMMANDS);
        return commands == 0 ? 0 : get(SampledMetric.LOG_WAIT_MS) / commands;
    }

    /** Returns whether any value is above 0. */
    boolean isActive() {
        for (double value : values) {
            if (value > 0) {
                return true;
            }
        }
        return false;
    }
}
