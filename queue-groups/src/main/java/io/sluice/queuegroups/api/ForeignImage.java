package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The image of an exported group, with the ids that it gets in this cluster.
 *
 * @param groupId its new id
 * @param newIds of all groups and queues of its tenant, by their old ids
 * @param latestMs an image of a later time is refused, since it would put the clock of its shard forward
 * @param nowMs by which messages count as overdue
 * @param holdExpiry raises an older image to the format that has holds
 * @param pages gives the message of an index page by its place in the source's log, or null
 */
public record ForeignImage(
        int version,
        ByteBuffer bytes,
        long groupId,
        Map<Long, Long> newIds,
        long latestMs,
        long nowMs,
        boolean holdExpiry,
        LongFunction<@Nullable ByteBuffer> pages) {
    /** An image without index pages. */
    public ForeignImage(
            int version,
            ByteBuffer bytes,
            long groupId,
            Map<Long, Long> newIds,
            long latestMs,
            long nowMs,
            boolean holdExpiry) {
        this(version, bytes, groupId, newIds, latestMs, nowMs, holdExpiry, place -> null);
    }

    /**
     * The image for this cluster, and its queues that are overdue or held.
     *
     * @param orphanedResults results of transactions whose queue is not in the archive; the forwarder drops them
     */
    public record Localized(
            int version, int crc, ByteBuffer bytes, List<ExpiryPage.Row> expiry, long orphanedResults) {}
}
