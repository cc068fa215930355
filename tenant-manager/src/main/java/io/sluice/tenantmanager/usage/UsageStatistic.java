package io.sluice.tenantmanager.usage;

import java.util.List;

/**
 * The values that a usage record has for a tenant or queue. {@link UsageBlocks} stores them in this order, so add new
 * ones at the end.
 */
public enum UsageStatistic {
    PUBLISHED("published"),
    PUBLISHED_BYTES("publishedBytes"),
    DELIVERED("delivered"),
    DELIVERED_BYTES("deliveredBytes"),
    ACKED("acked"),
    STORED_BYTES("storedBytes"),
    /** Derived from the stored bytes of past hours. */
    STORED_BYTE_HOURS("storedByteHours"),
    /** The peak number of connections. */
    CONNECTIONS("connections"),
    /** The milliseconds for which the tenant was throttled. */
    HELD_BACK_MS("heldBackMs");

    public static final List<UsageStatistic> ALL = List.of(values());

    private final String label;

    UsageStatistic(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Combines the values of two periods: the maximum for stored bytes and connections, and otherwise the sum. */
    long overTime(long earlier, long later) {
        return this == STORED_BYTES || this == CONNECTIONS ? Math.max(earlier, later) : earlier + later;
    }
}
