package io.sluice.tenantmanager.api;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import java.util.List;

/** The data that a shard needs to create a queue group and its queues. Immutable. */
public record GroupDefinition(
        long tenantId, String tenant, long groupId, String name, GroupForm form, List<DefinedQueue> queues) {
    /**
     * @param revision control index of its last change
     * @param deadLetterQueueId 0 for none
     */
    public record DefinedQueue(
            long revision, long queueId, long deadLetterQueueId, String name, QueueOptions options) {}
}
