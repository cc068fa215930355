package io.sluice.tenantmanager.lag;

import java.util.List;

/**
 * One consumer group in one topic. Immutable.
 *
 * @param queue the name of the topic's stream
 * @param partitions those with a committed offset, in order
 */
public record TopicLag(String topic, String queue, List<Position> partitions) {
    /**
     * The group in one partition. Offsets count as in Kafka, from 0.
     *
     * @param offset of the next record that the group reads
     * @param first of the oldest record; -1 if the shard did not answer
     * @param end of the next record that is written; likewise
     */
    public record Position(int partition, long offset, long committedMs, long first, long end) {
        public boolean isKnown() {
            return end >= 0;
        }

        public long lag() {
            return Math.max(0, end - Math.max(offset, first));
        }

        /** The offsets that were deleted before the group has committed them. */
        public long missed() {
            return Math.max(0, first - offset);
        }
    }

    /** Whether all shards have answered. Otherwise sums would be too low. */
    public boolean isKnown() {
        return partitions.stream().allMatch(Position::isKnown);
    }

    public long lag() {
        return partitions.stream().mapToLong(Position::lag).sum();
    }

    public long missed() {
        return partitions.stream().mapToLong(Position::missed).sum();
    }
}
