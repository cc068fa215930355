package io.sluice.tenantmanager.api;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import java.util.List;

/** What a shard must be told to make a group and its queues. Immutable. */
public record GroupDefinition(
        long tenantId, String tenant, long groupId, String name, GroupForm form, List<DefinedQueue> queues) {
    /**
     * @param revision control index of its last change
     * @param deadLetterQueueId 0 for none
     */
    public record DefinedQueue(
            long revision, long queueId, long deadLetterQueueId, String name, QueueOptions options) {}
}
