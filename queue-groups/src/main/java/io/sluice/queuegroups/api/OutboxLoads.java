package io.sluice.queuegroups.api;

import java.util.List;

/** What waits in the outboxes of one tenant in one shard, by target. Immutable. */
public record OutboxLoads(List<Load> loads) {
    public static final OutboxLoads EMPTY = new OutboxLoads(List.of());

    /** @param toGroupIds the groups whose messages are wanted; empty for one sum of all, whose ids are 0 */
    public record Query(long tenantId, List<Long> toGroupIds) {}

    /**
     * @param toQueueId as in {@link OutboxId}
     * @param own whether the outbox belongs to its target group
     */
    public record Load(long toGroupId, long toQueueId, boolean own, long messages, long bytes) {}
}
