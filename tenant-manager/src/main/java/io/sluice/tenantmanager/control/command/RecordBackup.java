package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;

/**
 * The control command that records a completed backup. The control state stores only the last one.
 *
 * @param takenMs the moment that the backup captures
 */
public record RecordBackup(String id, long takenMs, long bytes) implements ControlCommand {
    @Override
    public int since() {
        return FormatFeature.BACKUP_RECORDS.since();
    }

    @Override
    public String action() {
        return "finish backup";
    }

    @Override
    public String target() {
        return "cluster";
    }
}
