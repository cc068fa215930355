package io.sluice.tenantmanager.api;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import java.util.List;

/**
 * The data that a data shard needs to create a queue group and its queues. A queue group is a named set of one tenant's
 * queues that are stored in the same shard. Immutable.
 */
public record GroupDefinition(
        long tenantId, String tenant, long groupId, String name, GroupForm form, List<DefinedQueue> queues) {
    /**
     * The definition of one queue.
     *
     * @param revision the index of the control log's entry that last changed the queue's options
     * @param deadLetterQueueId 0 for none
     */
    public record DefinedQueue(
            long revision, long queueId, long deadLetterQueueId, String name, QueueOptions options) {}
}
