package io.sluice.queuegroups.api;

import java.util.List;

/** The queues among those of a query that have no message, consumer, subscription or recent use. Immutable. */
public record IdleQueues(List<Long> queueIds) {
    /**
     * Requests the idle ones among some queues of a group.
     *
     * @param idleMs the least time since the last use
     */
    public record Query(long groupId, List<Long> queueIds, long idleMs) {}
}
