package io.sluice.tenantmanager.samples;

import io.sluice.metrics.ReadableMeters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link TenantSample} for each active tenant from this node's meters. <i>Confined to:</i> one caller at a
 * time.
 */
final class NodeSampler {
    private static final double NS_PER_SECOND = 1e9;

    private final ReadableMeters meters;
    private final LongSupplier clockNs;
    private Map<String, long[]> before = new HashMap<>();
    private long beforeNs;

    NodeSampler(ReadableMeters meters, LongSupplier clockNs) {
        this.meters = meters;
        this.clockNs = clockNs;
        this.beforeNs = clockNs.getAsLong();
    }

    /** Returns the samples of the active tenants, with rates over the time since the last call. */
    List<TenantSample> sample() {
        long nowNs = clockNs.getAsLong();
        double seconds = Math.max(1, nowNs - beforeNs) / NS_PER_SECOND;
        Map<String, long[]> now = new HashMap<>();
        List<TenantSample> samples = new ArrayList<>();
        meters.read((tenant, series) -> {
            long[] values = read(series);
            now.put(tenant, values);
            TenantSample sample = new TenantSample(tenant, rates(before.get(tenant), values, seconds));
            if (sample.isActive()) {
                samples.add(sample);
            }
        });
        before = now;
        beforeNs = nowNs;
        return samples;
    }

    private static long[] read(ToLongFunction<String> series) {
        long[] values = new long[SampledMetric.COUNT];
        for (SampledMetric metric : SampledMetric.values()) {
            values[metric.ordinal()] = series.applyAsLong(metric.series());
        }
        return values;
    }

    /** Converts counters to rates. The counters of a tenant without earlier values have started at 0. */
    private static double[] rates(long @Nullable [] before, long[] now, double seconds) {
        double[] rates = new double[SampledMetric.COUNT];
        for (SampledMetric metric : SampledMetric.values()) {
            int i = metric.ordinal();
            long since = before == null ? now[i] : now[i] - before[i];
            rates[i] = metric.kind() == SampledMetric.Kind.LEVEL ? now[i] : since / seconds;
        }
        return rates;
    }
}
