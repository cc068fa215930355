package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.RefusalCause;

/**
 * Identifies a queue, or one partition of it, by its names, its ids and its shard. A partition above 0 is stored in a
 * queue group of its own, such as {@code orders~3}, so the group's name determines the partition.
 *
 * @param whole whether the client named the queue without a partition, so that this reference stands for all partitions
 */
public record QueueRef(String group, String queue, int shard, long groupId, long queueId, boolean whole) {
    public QueueRef(String group, String queue, int shard, long groupId, long queueId) {
        this(group, queue, shard, groupId, queueId, false);
    }

    public int partition() {
        return Math.max(0, Partitions.numberIn(group));
    }

    /**
     * Returns the remedy to append to the error that a queue was not found in this group. It is empty unless the
     * group's name addresses a partition above 0.
     */
    public static String partitionRemedy(String group) {
        int partition = Partitions.numberIn(group);
        return partition < 1
                ? ""
                : ": partitions count from 0, so this needs a queue with more than " + partition
                        + "; take a lower number, or the plain name " + Partitions.home(group);
    }

    /**
     * Adds the queue's name to a shard's refusal for a missing queue, because the shard has only the id. Returns other
     * refusals unchanged.
     */
    public Refusal explain(Refusal refusal) {
        return refusal.why == RefusalCause.NO_QUEUE
                ? Refusal.of(refusal.code, "there is no queue " + address())
                : refusal;
    }

    public String address() {
        return group + "/" + queue;
    }

    public Route route(ShardLink shards, long tenantId) {
        return shards.routes().of(tenantId, group, groupId, shard);
    }
}
