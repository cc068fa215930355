package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/**
 * Exports the Prometheus metric {@code sluice_tenant_owner}, with one series for each tenant that has an owner or a
 * contact. Alert rules join on it to label an alert with the people responsible for the tenant.
 */
public final class OwnerSeries {
    private OwnerSeries() {}

    /**
     * Registers the series. Every node exports all of them, so that a change of leader does not change the labels of an
     * alert.
     */
    public static void show(Meters meters, ControlState state) {
        meters.table(
                List.of(new Meters.Column("sluice_tenant_owner", "1, with the owner and the contact of a tenant")),
                max -> state.tenants().values().stream()
                        .filter(tenant -> tenant.ownership() != null)
                        .map(OwnerSeries::row)
                        .toList());
    }

    private static Meters.Row row(TenantRecord tenant) {
        return new Meters.Row(
                List.of("tenant", tenant.name(), "owner", tenant.owner(), "contact", tenant.contact()), List.of(1.0));
    }
}
