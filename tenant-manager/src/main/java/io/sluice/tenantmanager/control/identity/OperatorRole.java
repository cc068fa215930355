package io.sluice.tenantmanager.control.identity;

import java.util.Locale;

/**
 * The role of a named operator. Each role includes the permissions of those before it. The names are stored in the log.
 */
public enum OperatorRole {
    /** Reads {@code /metrics}. */
    METRICS,
    /** Reads the admin API. */
    VIEWER,
    /** Changes plans and tenants, with their groups, queues and API keys. */
    OPERATOR,
    /** Changes the cluster and its operators. */
    ADMIN;

    public static OperatorRole of(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean includes(OperatorRole other) {
        return compareTo(other) >= 0;
    }
}
