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
            of("published", Figure.PUBLISHED),
            of("confirmed", Figure.CONFIRMED),
            of("delivered", Figure.DELIVERED),
            of("acked", Figure.ACKED),
            of("bytesIn", Figure.BYTES_IN),
            of("bytesOut", Figure.BYTES_OUT),
            new Column("waiting", TenantSample::waiting),
            of("unacked", Figure.UNACKED),
            of("storageBytes", Figure.STORAGE_BYTES),
            of("connections", Figure.CONNECTIONS),
            new Column("heldBack", TenantSample::heldBackShare),
            new Column("logWaitMs", TenantSample::logWaitMs));

    /** The columns that can be summed over tenants. */
    public static final List<Column> SUMMED = ALL.subList(0, ALL.size() - 2);

    private static Column of(String name, Figure figure) {
        return new Column(name, sample -> sample.get(figure));
    }
}
