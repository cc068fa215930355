package io.sluice.tenantmanager.lag;

import java.util.List;

/**
 * The offsets and the lag of one consumer group in one topic. Immutable.
 *
 * @param queue the name of the topic's stream
 * @param partitions the partitions with a committed offset, in order
 */
public record TopicLag(String topic, String queue, List<Position> partitions) {
    /**
     * The consumer group's position in one partition. Offsets count from 0, as in Kafka.
     *
     * @param offset the offset of the next record that the group reads
     * @param first the offset of the oldest record; -1 if the shard did not respond
     * @param end the offset of the next record that is written; -1 if the shard did not respond
     */
    public record Position(int partition, long offset, long committedMs, long first, long end) {
        public boolean isKnown() {
            return end >= 0;
        }

        public long lag() {
            return Math.max(0, end - Math.max(offset, first));
        }

        /** Returns the number of offsets that were deleted before the group committed them. */
        public long missed() {
            return Math.max(0, first - offset);
        }
    }

    /** Returns whether the shards of all partitions have responded. Otherwise the sums would be too low. */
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
