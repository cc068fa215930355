package io.sluice.tenantmanager.samples;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * One statistic of a tenant in the admin API's overview and history. Counts of messages and traffic are per second.
 *
 * @param name the name of its JSON field
 * @param value computes the statistic from a sample
 */
public record Column(String name, ToDoubleFunction<TenantSample> value) {
    /** All columns, in the order of the values in a point of a history. */
    public static final List<Column> ALL = List.of(
            of("published", SampledMetric.PUBLISHED),
            of("confirmed", SampledMetric.CONFIRMED),
            of("delivered", SampledMetric.DELIVERED),
            of("acked", SampledMetric.ACKED),
            of("bytesIn", SampledMetric.BYTES_IN),
            of("bytesOut", SampledMetric.BYTES_OUT),
            new Column("waiting", TenantSample::waiting),
            of("unacked", SampledMetric.UNACKED),
            of("storageBytes", SampledMetric.STORAGE_BYTES),
            of("connections", SampledMetric.CONNECTIONS),
            new Column("heldBack", TenantSample::throttledShare),
            new Column("logWaitMs", TenantSample::logWaitMs));

    /** The columns that can be summed over tenants. */
    public static final List<Column> SUMMED = ALL.subList(0, ALL.size() - 2);

    private static Column of(String name, SampledMetric metric) {
        return new Column(name, sample -> sample.get(metric));
    }
}
