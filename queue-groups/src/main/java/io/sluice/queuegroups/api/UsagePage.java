package io.sluice.queuegroups.api;

import java.util.List;

/**
 * A part of what a shard has counted for the usage records. Immutable.
 *
 * @param source tells the counts of this machine from those of other shards, and of earlier memory shards; above 0
 * @param more whether {@code next} has further rows
 */
public record UsagePage(long source, List<Row> rows, boolean more, Query next) {
    /** Hours are counted from 1970, in UTC. */
    public static final long HOUR_MS = 3_600_000;

    /** The id of the row that the local queues of a group share. */
    public static long localRowId(long groupId) {
        return Long.MAX_VALUE - groupId;
    }

    public static UsagePage empty(Query query) {
        return new UsagePage(1, List.of(), false, query);
    }

    /**
     * Asks for the rows that follow {@code hour}, {@code groupId} and {@code queueId}.
     *
     * @param tenantId 0 for all tenants
     * @param stored whether it asks for the bytes that queues hold now, and not for counts
     * @param endHour the first hour that is not wanted
     */
    public record Query(long tenantId, boolean stored, long endHour, long hour, long groupId, long queueId) {
        public static Query counts(long tenantId, long fromHour, long endHour) {
            return new Query(tenantId, false, endHour, fromHour, 0, 0);
        }

        /** @param hour that the rows get */
        public static Query storedBytes(long tenantId, long hour) {
            return new Query(tenantId, true, hour + 1, hour, 0, 0);
        }

        public Query after(long lastHour, long lastGroupId, long lastQueueId) {
            return new Query(tenantId, stored, endHour, lastHour, lastGroupId, lastQueueId);
        }

        public boolean wants(long tenant) {
            return tenantId == 0 || tenantId == tenant;
        }
    }

    /**
     * One queue in one hour. Its counts only grow.
     *
     * @param address {@code tenant/group/queue}
     */
    public record Row(long hour, long tenantId, long queueId, String address, Counts counts, long storedBytes) {}

    /** Messages, and their bytes as they are stored. */
    public record Counts(long published, long publishedBytes, long delivered, long deliveredBytes, long acked) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0);
    }
}
