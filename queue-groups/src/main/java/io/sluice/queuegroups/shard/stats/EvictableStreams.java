package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lists the streams of one shard that have {@linkplain AckedRange evictable} messages, as of the last update of the
 * {@link ShardStats}. Only the reader of the machine changes it, and any thread may read it.
 */
public final class EvictableStreams {
    private final Map<Long, TenantTotals> totals;

    /** The time of each stream's oldest evictable message, by tenant. */
    private final Map<Long, Map<QueueId, Long>> oldestMs = new ConcurrentHashMap<>();

    /** @param totals the totals of the shard's tenants, which the caller keeps up to date */
    EvictableStreams(Map<Long, TenantTotals> totals) {
        this.totals = totals;
    }

    /** Notes a change of a queue of any type, and returns its evictable bytes. */
    long update(ShardMachine machine, long tenantId, QueueId id) {
        AckedRange range = machine.queues().ackedRange(id.groupId(), id.queueId());
        EvictableBytes now = range == null ? EvictableBytes.NONE : range.bytes();
        if (now.bytes() > 0) {
            oldestMs.computeIfAbsent(tenantId, any -> new ConcurrentHashMap<>()).put(id, now.oldestMs());
        } else {
            oldestMs.computeIfPresent(
                    tenantId, (any, streams) -> streams.remove(id) != null && streams.isEmpty() ? null : streams);
        }
        return now.bytes();
    }

    void clear() {
        oldestMs.clear();
    }

    /** Returns the ids of the tenants that have such streams. */
    public Set<Long> tenants() {
        return oldestMs.keySet();
    }

    /** Returns the tenant's streams, each with the time of its oldest evictable message. */
    public Map<QueueId, Long> of(long tenantId) {
        return oldestMs.getOrDefault(tenantId, Map.of());
    }

    /** Returns what the tenant stores in the shard. Both of its sizes stem from the same update. */
    public ShardStorage storageOf(long tenantId) {
        TenantTotals now = totals.getOrDefault(tenantId, TenantTotals.NONE);
        long bytes = Math.min(now.storageBytes(), now.levels().evictableBytes());
        long firstMs = of(tenantId).values().stream().reduce(Long.MAX_VALUE, Math::min);
        return new ShardStorage(
                now.storageBytes(), bytes == 0 ? EvictableBytes.NONE : new EvictableBytes(bytes, firstMs));
    }
}
