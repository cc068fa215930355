package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.command.ControlCommand;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the control shard's Raft log: a command with its time and its requester.
 *
 * @param timeMs the cluster's time on the node that appended the entry. The control state's clock advances to it, but
 *     never goes back
 * @param who the requester, as in {@link AuditRecord#who}
 * @param from the requester's remote address
 * @param requestId lets that node recognize its own entry when it is applied; unique in the cluster
 * @param clientMade the counts of clients' own queues and subscriptions, if the command's quota check needs them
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
