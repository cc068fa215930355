package io.sluice.queuegroups.api;

import java.util.List;

/**
 * The floors that one page of a home group's consumer groups needs. Immutable.
 *
 * @param readMs the shard's time at which the offsets were read
 * @param next the cursor for the next page, or empty after the last one
 */
public record NeededFloors(long readMs, List<Row> rows, String next) {
    /**
     * Requests one page.
     *
     * @param onlyId the id of the only consumer group to read, or empty for all
     * @param after the {@code next} of the previous page, or empty for the first page
     */
    public record Query(long groupId, String onlyId, String after, List<Topic> topics) {}

    /** @param topicId the id by which committed offsets refer to the stream */
    public record Topic(long topicId, int partitions) {}

    public record Partition(long topicId, int number) {}

    public record Row(Partition partition, GroupFloor floor) {}
}
