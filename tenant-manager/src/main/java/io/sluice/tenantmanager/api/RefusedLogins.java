package io.sluice.tenantmanager.api;

import io.sluice.metrics.Meters;
import io.sluice.protocol.ErrorCode;
import java.util.Locale;

/** The metric of a tenant's refused logins, which the directory and the gateway share. Safe for any thread. */
public final class RefusedLogins {
    private RefusedLogins() {}

    /** @param tenant must exist, since its series stay until it is deleted */
    public static void count(Meters meters, String tenant, ErrorCode code) {
        String reason = code.name().toLowerCase(Locale.ROOT);
        meters.tenant(tenant)
                .counter("sluice_logins_refused_total", "Logins that were refused", "reason", reason)
                .add(1);
    }
}
