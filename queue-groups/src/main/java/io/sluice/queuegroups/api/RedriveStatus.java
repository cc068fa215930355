package io.sluice.queuegroups.api;

import io.sluice.protocol.RedriveState;

/**
 * How far a queue has sent its messages back.
 *
 * @param to name of the queue to which they go, empty where each goes to the one that it came from
 * @param perSecond most messages a second, 0 for any number
 * @param startedMs when it began, by the machine's time
 * @param moved messages that went
 * @param wanted messages that were to go
 */
public record RedriveStatus(String to, int perSecond, long startedMs, long moved, long wanted, RedriveState state) {
    public boolean running() {
        return state == RedriveState.RUNNING;
    }
}
