package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.command.ControlCommand;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the control log: a command with its time and its requester.
 *
 * @param timeMs the cluster's time at the proposer; machine time ignores it if it is earlier
 * @param who the requester, as in {@link AuditRecord#who}
 * @param from the requester's remote address
 * @param requestId lets the proposer recognize its own entry; unique in the cluster
 */
public record ControlEntry(
        long timeMs,
        String who,
        String from,
        String requestId,
        ControlCommand command,
        @Nullable ClientMade clientMade) {
    public ControlEntry(long timeMs, String who, String from, String requestId, ControlCommand command) {
        this(timeMs, who, from, requestId, command, null);
    }
}
