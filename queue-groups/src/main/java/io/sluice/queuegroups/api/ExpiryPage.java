package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Queues of one group that have messages past their time, or whose expiry is held.
 *
 * @param lastQueueId after which the next page begins; 0 if there is none
 */
public record ExpiryPage(List<Row> rows, long lastQueueId) {
    public static final ExpiryPage EMPTY = new ExpiryPage(List.of(), 0);

    /** @param afterQueueId 0 to begin */
    public record Query(long groupId, long afterQueueId) {}

    /**
     * @param overdue messages that are past their original time
     * @param expiring those of them that expire as soon as the queue is in service
     * @param exact false if the counts of a deep backlog are estimated
     */
    public record Row(long queueId, String queue, long overdue, long expiring, boolean held, boolean exact) {
        /** With the name of its group before its own. */
        public Row in(String group) {
            return new Row(queueId, group + "/" + queue, overdue, expiring, held, exact);
        }
    }
}
