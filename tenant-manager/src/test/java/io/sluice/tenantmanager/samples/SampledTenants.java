package io.sluice.tenantmanager.samples;

import java.util.EnumMap;
import java.util.Map;

/** Samples with a few figures, for tests. */
final class SampledTenants {
    private SampledTenants() {}

    static TenantSample tenant(String name, Map<SampledMetric, Double> figures) {
        double[] values = new double[SampledMetric.COUNT];
        new EnumMap<>(figures).forEach((metric, value) -> values[metric.ordinal()] = value);
        return new TenantSample(name, values);
    }
}
