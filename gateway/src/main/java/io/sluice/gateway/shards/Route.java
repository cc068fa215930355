package io.sluice.gateway.shards;

import io.sluice.tenantmanager.api.GroupView;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Where a queue group is: shared by all that speak to it from one event loop, so that they follow it to another shard
 * in one moment. <em>Confined to:</em> the loop.
 */
public final class Route {
    public final long tenantId;
    public final String group;
    public final long groupId;
    public final ShardSilence silence = new ShardSilence();
    private final Long2ObjectOpenHashMap<String> queueNames = new Long2ObjectOpenHashMap<>(0);
    private @Nullable GroupView indexed;
    private int shard;

    Route(long tenantId, String group, long groupId, int shard) {
        this.tenantId = tenantId;
        this.group = group;
        this.groupId = groupId;
        this.shard = shard;
    }

    /** The name of one of its queues, or null. An id keeps its name, so only a miss looks at a newer view. */
    // The directory replaces the view with each change, so the same object means nothing changed.
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    String queueName(long queueId, GroupView now) {
        if (now != indexed && !queueNames.containsKey(queueId)) {
            indexed = now;
            queueNames.clear();
            now.queues().forEach((name, queue) -> queueNames.put(queue.queueId(), name));
        }
        return queueNames.get(queueId);
    }

    public int shard() {
        return shard;
    }

    /** Answers whether it was in another one. */
    public boolean moveTo(int other) {
        boolean moved = shard != other;
        shard = other;
        return moved;
    }
}
