package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A queue group's definition and where it is placed.
 *
 * @param id never reused
 * @param shard number of its data shard
 * @param ready whether its shard confirmed that it exists
 */
public record GroupRecord(
        long id, String name, GroupForm form, int shard, boolean ready, SortedMap<String, QueueRecord> queues) {
    public GroupRecord {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    /**
     * Returns whether this is a sibling group, which contains further {@link Partitions} of its home group's queues.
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
