package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.CommandType;

/** Learns whom the machine has worked for, so that a leader can time the work. Nothing flows back into the machine. */
@FunctionalInterface
public interface ApplyListener {
    ApplyListener NONE = (tenantId, type) -> {};

    /**
     * Called after each command, and after each group's part of a TICK.
     *
     * @param tenantId the owner of all work since the previous call; 0 for the node itself
     */
    void applied(long tenantId, CommandType type);
}
