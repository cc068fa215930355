package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored definition of a queue group, which is a named set of one tenant's queues in the same data shard.
 * Immutable.
 *
 * @param id never reused
 * @param form the default queue type of its new queues
 * @param shard the number of its data shard
 * @param ready whether that shard has confirmed the group's creation
 */
public record GroupRecord(
        long id, String name, GroupForm form, int shard, boolean ready, SortedMap<String, QueueRecord> queues) {
    public GroupRecord {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    /**
     * Returns whether this is a sibling group, such as {@code orders~3}, which has partition 3 of the queues of
     * {@code orders}; see {@link Partitions}.
     */
    public boolean isSibling() {
        return Partitions.isSibling(name);
    }

    public GroupRecord withQueues(SortedMap<String, QueueRecord> replaced) {
        return new GroupRecord(id, name, form, shard, ready, replaced);
    }

    public GroupRecord withQueue(QueueRecord queue) {
        TreeMap<String, QueueRecord> copy = new TreeMap<>(queues);
        copy.put(queue.name(), queue);
        return withQueues(copy);
    }

    public GroupRecord withoutQueue(String queue) {
        TreeMap<String, QueueRecord> copy = new TreeMap<>(queues);
        copy.remove(queue);
        return withQueues(copy);
    }

    public GroupRecord inShard(int other) {
        return new GroupRecord(id, name, form, other, ready, queues);
    }

    public GroupRecord asReady() {
        return ready ? this : new GroupRecord(id, name, form, shard, true, queues);
    }
}
