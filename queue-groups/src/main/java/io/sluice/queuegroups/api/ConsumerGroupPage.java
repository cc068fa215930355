package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Some of Kafka's consumer groups in a queue group, ordered by id. Immutable.
 *
 * @param next continues the list, also after fewer rows than were asked for; empty at its end
 */
public record ConsumerGroupPage(List<Row> rows, String next) {
    public static final ConsumerGroupPage EMPTY = new ConsumerGroupPage(List.of(), "");

    /**
     * @param onlyId of the one consumer group that is wanted, or empty
     * @param after {@code next} of the page before, or empty
     */
    public record Query(long groupId, String onlyId, String after, int most, boolean withOffsets) {}

    /** @param memberCount after the last complete rebalance; 0 while the group has no coordinator */
    public record Row(String id, String protocolType, int memberCount, List<Commit> commits) {}

    /** See {@link io.sluice.protocol.ConsumerGroupEntries.CommittedOffset}. */
    public record Commit(String queue, int partition, long topicId, long offset, long committedMs) {}
}
