package io.sluice.queuegroups.machine.history;

import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;

/**
 * Identifies what consolidation works on: one message list of a topic or stream, the ready messages of a work queue, or
 * the lane of one priority. The lists of MQTT sessions, and the lanes of fairness keys, are not consolidated.
 *
 * @param listId the id of a topic's message list; 0 for the ready messages of a work queue; for a lane,
 *     {@link IndexPageCommand#listIdOfLane}
 */
public record MessageListId(long tenantId, long groupId, long queueId, long listId) {
    public boolean isLane() {
        return listId < 0;
    }

    /** Returns the id of the lane, or {@link RelocateCommand#WHOLE_QUEUE} if the list is no lane. */
    public int laneId() {
        return isLane() ? (int) (-1 - listId) : RelocateCommand.WHOLE_QUEUE;
    }
}
