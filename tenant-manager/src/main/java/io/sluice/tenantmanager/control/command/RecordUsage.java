package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;

/**
 * Stores a block of usage records of one hour. The rows stay in this log entry, and {@code UsageIndex} refers to it. It
 * leaves no audit record.
 *
 * @param rows of the tenants with ids from {@code firstTenantId} to {@code lastTenantId}, in Base64
 * @param replaces log index of the block that this one is a copy of, or 0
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
