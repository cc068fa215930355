package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;

/**
 * The control command that stores a <em>block</em>: one hour's usage statistics for a range of tenants. The rows are
 * not copied into the control state, but stay in this log entry, whose index {@code UsageIndex} records. It leaves no
 * audit record.
 *
 * @param hour the number of hours since 1970
 * @param rows the statistics of the tenants with ids from {@code firstTenantId} to {@code lastTenantId}, in Base64
 * @param replaces if this block is appended again so that an old log segment can be freed, the log index of the
 *     original; otherwise 0
 */
public record RecordUsage(long hour, long firstTenantId, long lastTenantId, String rows, long replaces)
        implements ControlCommand {
    @Override
    public String action() {
        return "record usage";
    }

    @Override
    public String target() {
        return "";
    }

    @Override
    public int since() {
        return FormatFeature.USAGE_RECORDS.since();
    }

    public RecordUsage replacing(long index) {
        return new RecordUsage(hour, firstTenantId, lastTenantId, rows, index);
    }
}
