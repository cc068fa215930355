package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.QueueStats;
import org.jspecify.annotations.Nullable;

/** Told of one queue or group at a time that changed. */
public interface ChangeVisitor {
    /**
     * @param stats as they are now; null where the queue is gone
     * @param heapBytes about the memory that the references to its waiting messages take
     */
    void queue(long tenantId, long groupId, long queueId, @Nullable QueueStats stats, long heapBytes);

    /** Something in the group changed, or it came or went. Its queues were told before. */
    void group(long tenantId, long groupId);
}
