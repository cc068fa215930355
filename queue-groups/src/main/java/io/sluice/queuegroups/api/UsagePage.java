package io.sluice.queuegroups.api;

import java.util.List;

/**
 * One page of the counts that a shard has collected for the usage records. Immutable.
 *
 * @param source a positive number that distinguishes this machine's counts from those of other shards, and of earlier
 *     memory shards
 * @param more whether the query {@code next} has further rows
 */
public record UsagePage(long source, List<Row> rows, boolean more, Query next) {
    /** The length of an hour. Hours are numbered from 1970, in UTC. */
    public static final long HOUR_MS = 3_600_000;

    /** Returns the queue id of the row that all temporary queues of a group share. */
    public static long temporaryQueuesRowId(long groupId) {
        return Long.MAX_VALUE - groupId;
    }

    public static UsagePage empty(Query query) {
        return new UsagePage(/* source= */ 1, List.of(), /* more= */ false, query);
    }

    /**
     * Requests the rows that follow {@code hour}, {@code groupId} and {@code queueId}.
     *
     * @param tenantId 0 for all tenants
     * @param stored true for the bytes that the queues store now; false for the message counts
     * @param endHour the first hour that is excluded
     */
    public record Query(long tenantId, boolean stored, long endHour, long hour, long groupId, long queueId) {
        public static Query counts(long tenantId, long fromHour, long endHour) {
            return new Query(tenantId, /* stored= */ false, endHour, fromHour, /* groupId= */ 0, /* queueId= */ 0);
        }

        /**
         * Creates a query for the bytes that the queues store now.
         *
         * @param hour the hour with which the rows are labelled
         */
        public static Query storedBytes(long tenantId, long hour) {
            return new Query(tenantId, /* stored= */ true, hour + 1, hour, /* groupId= */ 0, /* queueId= */ 0);
        }

        public Query after(long lastHour, long lastGroupId, long lastQueueId) {
            return new Query(tenantId, stored, endHour, lastHour, lastGroupId, lastQueueId);
        }

        public boolean includesTenant(long tenant) {
            return tenantId == 0 || tenantId == tenant;
        }
    }

    /**
     * The usage of one queue in one hour. Its counts never decrease.
     *
     * @param address {@code tenant/group/queue}
     */
    public record Row(long hour, long tenantId, long queueId, String address, Counts counts, long storedBytes) {}

    /** Numbers of messages, and their stored sizes. */
    public record Counts(long published, long publishedBytes, long delivered, long deliveredBytes, long acked) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0);
    }
}
