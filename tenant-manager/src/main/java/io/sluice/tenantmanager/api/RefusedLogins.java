package io.sluice.tenantmanager.api;

import io.sluice.metrics.Meters;
import io.sluice.protocol.ErrorCode;
import java.util.Locale;

/**
 * Increments the metric {@code sluice_logins_refused_total}, for both the directory and the gateway. Safe for any
 * thread.
 */
public final class RefusedLogins {
    private RefusedLogins() {}

    /** @param tenant must exist, because only deleting a tenant removes its metric series */
    public static void count(Meters meters, String tenant, ErrorCode code) {
        String reason = code.name().toLowerCase(Locale.ROOT);
        meters.tenant(tenant)
                .counter("sluice_logins_refused_total", "Logins that were refused", "reason", reason)
                .add(1);
    }
}
