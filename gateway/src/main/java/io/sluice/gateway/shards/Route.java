package io.sluice.gateway.shards;

import io.sluice.tenantmanager.api.GroupView;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which shard stores a queue group. All producers, consumers and requests of one event loop share the group's
 * route, so they all switch to another shard at the same moment. <em>Confined to:</em> one event loop.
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

    /**
     * Returns the name of one of the group's queues, or null. A queue id always keeps its name, so the cached names are
     * reloaded from the view only for an unknown id.
     */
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

    /** Sets the group's shard. Returns whether that is a change. */
    public boolean moveTo(int other) {
        boolean moved = shard != other;
        shard = other;
        return moved;
    }
}
