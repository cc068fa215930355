package io.sluice.queuegroups.shard.stats;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.config.ShardNumbers;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.ChangeVisitor;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.group.GroupEvictions;
import io.sluice.queuegroups.machine.queue.topic.AbsentBacklog;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import io.sluice.queuegroups.machine.queue.work.BackgroundWork;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the statistics of a shard's queues and tenants incrementally, from the changes since the last update. Every
 * replica maintains them, so that a new leader does not have to scan all queues.
 *
 * <p><em>Confined to:</em> the reader of the machine, except for the methods that say otherwise.
 */
public final class ShardStats implements ChangeVisitor {
    /** A consumer's state in the machine, and the origin that serves the consumer. */
    public record TrackedConsumer(long origin, ShardEvent.ConsumerState state) {}

    /** Queues and groups of one look: entries wait for about a millisecond. */
    private static final int MAX_AT_ONCE = 500;

    private final int shard;
    private final NodeStats node;
    private final DroppedMessages dropped;
    private final LongConsumer groupGone;
    private final HistoryRecorder history;
    private final BacklogWalk walk;
    private final Long2ObjectOpenHashMap<QueueStats> queues = new Long2ObjectOpenHashMap<>();
    private final Long2ObjectOpenHashMap<StateHeap> queueHeaps = new Long2ObjectOpenHashMap<>();
    private final Long2ObjectOpenHashMap<StateHeap> groupHeaps = new Long2ObjectOpenHashMap<>();
    private final Long2ObjectOpenHashMap<TenantTotals> queueSums = new Long2ObjectOpenHashMap<>();
    private final ConcurrentHashMap<Long, TenantTotals> tenants = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, SubscriptionLags.Topic> topics = new ConcurrentHashMap<>();
    private final Map<Long, Set<QueueId>> compactable = new ConcurrentHashMap<>();
    private final Map<Long, Set<QueueId>> withAborted = new ConcurrentHashMap<>();
    private final Map<Long, Set<QueueId>> growing = new ConcurrentHashMap<>();
    private final Map<Long, Set<QueueId>> withAbsentBacklog = new ConcurrentHashMap<>();
    private final EvictableStreams evictable = new EvictableStreams(tenants);

    /** By queue. */
    private final Long2ObjectOpenHashMap<QueueLevels> levels = new Long2ObjectOpenHashMap<>();

    /** The tenant of each quarantined group. */
    private final Long2LongOpenHashMap quarantined = new Long2LongOpenHashMap();
    /** The heap of the records of evicted producers, by group. */
    private final Long2LongOpenHashMap recordBytes = new Long2LongOpenHashMap();
    /** By tenant. */
    private final Long2ObjectOpenHashMap<SoftDeletedUsage> kept = new Long2ObjectOpenHashMap<>();
    /** What they dropped before their deletion must not be counted again when they return. */
    private final Set<Long> keptQueues = new HashSet<>();

    private Map<Long, List<TrackedConsumer>> consumers = new LinkedHashMap<>();
    private @Nullable ShardMachine machine;
    private boolean looking;
    /** Whether the first look at this machine is still charging its stored state. */
    private boolean loading;

    private boolean leads;
    /** Whether it is news what became of messages: other leaders counted what was before. */
    private boolean counts;

    private final AtomicLong liveBytes = new AtomicLong();

    /** @param groupGone told of a group that no longer exists */
    public ShardStats(int shard, NodeStats node, DroppedMessages dropped, LongConsumer groupGone) {
        this.shard = shard;
        this.node = node;
        this.dropped = dropped;
        this.groupGone = groupGone;
        this.history = new HistoryRecorder(shard, node.histories());
        this.walk = new BacklogWalk(shard, node);
    }

    /** Message bytes that the state refers to. Any thread. */
    public long liveBytes() {
        return liveBytes.get();
    }

    /** The streams that have something left to compact, by tenant. Any thread. */
    public Map<Long, Set<QueueId>> compactable() {
        return compactable;
    }

    /** The streams that keep aborted records, by tenant. Any thread. */
    public Map<Long, Set<QueueId>> withAborted() {
        return withAborted;
    }

    /** The queues whose background work grows the heap or is paused, by tenant. Any thread. */
    public Map<Long, Set<QueueId>> growing() {
        return growing;
    }

    /** Leaves the event that the work of a queue waits for heap. */
    public void reportPaused(ShardMachine now, long tenantId, QueueId id, BackgroundWork.Kind work) {
        node.stuck().reportPaused(tenantId, DroppedMessages.address(now, id.groupId(), id.queueId()), work.label());
    }

    /** The topics that have messages for absent MQTT sessions, by tenant. Any thread. */
    public Map<Long, Set<QueueId>> withAbsentBacklog() {
        return withAbsentBacklog;
    }

    /** The streams that have acked messages to evict. Any thread. */
    public EvictableStreams evictable() {
        return evictable;
    }

    /** What the tenant stores in the other shards, as their leaders last reported it. Any thread. */
    public List<ShardStorage> storageElsewhere(long tenantId) {
        return node.tenants().reportedStorage(tenantId).entrySet().stream()
                .filter(report -> report.getKey() != shard)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** The tenant's storage quota, or -1. Any thread. */
    public long storageQuotaBytes(long tenantId) {
        return node.tenants().storageQuotaBytes(tenantId);
    }

    /** Leaves the event that so many acked messages are evicted. */
    public void reportEvicted(long tenantId, long count) {
        node.stuck().reportEvicted(tenantId, count);
    }

    /** Tells the tenant that repeating schedules of the queue have skipped so many due times. Any thread. */
    public void reportSkipped(long tenantId, String queue, long count) {
        node.stuck().reportSkipped(tenantId, queue, count);
    }

    public void leading() {
        leads = true;
        node.leading(shard, tenants, evictable);
        node.lags().leading(shard, topics);
    }

    public void following() {
        leads = false;
        counts = false;
        walk.following();
        node.following(shard);
    }

    /**
     * Takes note of some of what changed.
     *
     * @return whether there is more
     */
    public boolean update(ShardMachine now) {
        if (now != machine) {
            forget();
            machine = now;
            loading = true;
        }
        history.looking(now.queues().firstChangeMs(), now.timeMs());
        looking = now.queues().reportChanges(MAX_AT_ONCE, this);
        if (loading) {
            node.heap().resetOverdrafts();
            loading = looking;
        }
        if (!looking) {
            dropped.end();
            history.looked();
            counts = leads;
        }
        return looking;
    }

    /**
     * Takes a step of the search for stuck queues, whose last step shows what it found.
     *
     * @param nowMs by the cluster's clock
     * @return whether another step is needed
     */
    public boolean walk(ShardMachine now, long nowMs) {
        if (!leads || now != machine) {
            return false;
        }
        StuckItems.Found found = walk.step(now, nowMs);
        if (found != null) {
            node.stuck().found(shard, found);
        }
        return found == null;
    }

    /** The machine was replaced, or this node no longer holds the shard. */
    public void forget() {
        queues.keySet().forEach(queueId -> consumers.put(queueId, List.of()));
        queues.clear();
        levels.clear();
        history.forget();
        queueSums.clear();
        queueHeaps.clear();
        groupHeaps.clear();
        tenants.forEach((tenantId, held) -> charge(tenantId, TenantTotals.NONE.minus(held)));
        tenants.clear();
        topics.clear();
        walk.forget();
        compactable.clear();
        withAborted.clear();
        growing.clear();
        withAbsentBacklog.clear();
        evictable.clear();
        quarantined.clear();
        List.copyOf(kept.keySet()).forEach(tenantId -> keep(tenantId, SoftDeletedUsage.NONE));
        keptQueues.clear();
        node.heap()
                .charge(
                        HeapAccount.EVICTED,
                        HeapUse.PRODUCERS,
                        -recordBytes.values().longStream().sum());
        recordBytes.clear();
        liveBytes.set(0);
        counts = false;
    }

    /** The last hour of a queue, as of the last look. @param nowMs not before the machine's time */
    public QueuePast past(QueuePast.Query query, long nowMs) {
        return queues.containsKey(query.queueId())
                ? history.past(machine().groups().tenantOf(query.groupId()), query.queueId(), nowMs)
                : new QueuePast(List.of());
    }

    /** The consumers that have messages checked out, of each queue that changed since the last call. */
    public Map<Long, List<TrackedConsumer>> takeConsumers() {
        Map<Long, List<TrackedConsumer>> taken = consumers;
        consumers = new LinkedHashMap<>();
        return taken;
    }

    @Override
    public void queue(long tenantId, long groupId, long queueId, @Nullable QueueStats stats, StateHeap heap) {
        QueueStats before = stats == null ? queues.remove(queueId) : queues.put(queueId, stats);
        StateHeap heapBefore = replace(queueHeaps, queueId, heap);
        QueueStats waiting = stats == null ? null : machine().queues().backlogStats(groupId, queueId, stats);
        history.changed(tenantId, queueId, before, waiting);
        QueueLevels level = levelsOf(tenantId, new QueueId(groupId, queueId), waiting);
        QueueLevels levelBefore = Objects.requireNonNullElse(
                level.equals(QueueLevels.NONE) ? levels.remove(queueId) : levels.put(queueId, level), QueueLevels.NONE);
        TenantTotals more = TenantTotals.of(stats, level, heap).minus(TenantTotals.of(before, levelBefore, heapBefore));
        queueSums.merge(tenantId, more, TenantTotals::plus);
        boolean wasKept = !keptQueues.isEmpty() && keptQueues.remove(queueId);
        if (stats == null && machine().queues().isSoftDeleted(groupId, queueId)) {
            keptQueues.add(queueId);
        }
        boolean isNews = counts && !wasKept;
        noteDeadLetters(
                groupId,
                queueId,
                isNews && stats != null ? dropped.count(machine(), groupId, queueId, tenantId, before, stats) : 0);
        noteLosses(groupId, queueId, isNews, before, stats);
        DeferredBacklog deferred =
                DeferredBacklog.of(machine(), groupId, queueId, machine().timeMs());
        long pendingCount = level.backlog() + deferred.prepared();
        walk.note(
                groupId,
                queueId,
                stats != null
                        && stats.ready() + stats.delayed() + stats.unacked() + stats.failing() + pendingCount > 0);
        if (leads && stats != null && stats.ready() > 0) {
            dropped.lookForBlockage(machine(), tenantId, groupId, queueId);
        }

        if (leads) {
            node.traffic()
                    .changed(
                            queueId,
                            place(tenantId, groupId, queueId),
                            before == null ? stats : before,
                            waiting,
                            deferred);
        }
        noteSubscribers(tenantId, groupId, queueId);
        noteStream(tenantId, new QueueId(groupId, queueId));
        noteGrowth(tenantId, new QueueId(groupId, queueId));
        noteAbsentSessions(tenantId, new QueueId(groupId, queueId));
    }

    private QueueLevels levelsOf(long tenantId, QueueId id, @Nullable QueueStats waiting) {
        long evictableBytes = evictable.update(machine(), tenantId, id);
        return waiting == null
                ? QueueLevels.NONE
                : new QueueLevels(
                        waiting.ready(),
                        machine().queues().hasExpiryHold(id.groupId(), id.queueId()) ? 1 : 0,
                        evictableBytes);
    }

    private void noteSubscribers(long tenantId, long groupId, long queueId) {
        boolean hasSeries = !LocalQueueIds.isLocal(queueId);
        List<SubscriptionStats> named =
                machine().queues().subscriptions(groupId, queueId, "", SubscriptionLags.MAX_OF_A_TOPIC);
        if (named.isEmpty() || !hasSeries) {
            topics.remove(queueId);
        } else {
            topics.put(
                    queueId, new SubscriptionLags.Topic(place(tenantId, groupId, queueId), named, System.nanoTime()));
        }
        List<TrackedConsumer> tracked = new ArrayList<>();
        machine()
                .consumers()
                .forEachConsumer(groupId, queueId, (state, origin) -> tracked.add(new TrackedConsumer(origin, state)));
        consumers.put(queueId, tracked);
    }

    /** Every replica takes what subscriptions have noted, so that a new leader finds nothing old. */
    private void noteDeadLetters(long groupId, long queueId, long count) {
        long left = count;
        for (Map.Entry<String, Long> each :
                machine().queues().takeDeadLetters(groupId, queueId).entrySet()) {
            long part = Math.min(left, each.getValue());
            if (part > 0) {
                walk.deadLettered(queueId, each.getKey(), part, machine().timeMs());
            }
            left -= part;
        }
        if (left > 0) {
            walk.deadLettered(queueId, "", left, machine().timeMs());
        }
    }

    /** Every replica takes the queue's count of rejections, so that a new leader finds nothing old. */
    private void noteLosses(
            long groupId, long queueId, boolean isNews, @Nullable QueueStats before, @Nullable QueueStats now) {
        long rejectionCount = machine().queues().takeFullRejections(groupId, queueId);
        if (isNews && before != null && now != null) {
            QueueCounters since = now.counters().since(before.counters());
            walk.lost(
                    queueId,
                    Math.max(0, since.expired() + since.overflowed()),
                    rejectionCount,
                    machine().timeMs());
        }
    }

    private void noteStream(long tenantId, QueueId id) {
        Compaction compaction = machine().selectorScans().compaction(id.groupId(), id.queueId());
        list(compactable, tenantId, id, compaction != null && compaction.hasWork());
        list(withAborted, tenantId, id, machine().selectorScans().hasAborted(id.groupId(), id.queueId()));
    }

    private void noteAbsentSessions(long tenantId, QueueId id) {
        AbsentBacklog absent = machine().queues().absentBacklog(id.groupId(), id.queueId());
        list(withAbsentBacklog, tenantId, id, absent != null && absent.usedHeapBytes() > 0);
    }

    private void noteGrowth(long tenantId, QueueId id) {
        BackgroundWork work = machine().history().backgroundWork(id);
        list(growing, tenantId, id, work != null && (work.isPaused() || work.growingWork() != null));
    }

    private static void list(Map<Long, Set<QueueId>> byTenant, long tenantId, QueueId id, boolean listed) {
        if (listed) {
            byTenant.computeIfAbsent(tenantId, any -> ConcurrentHashMap.newKeySet())
                    .add(id);
        } else {
            byTenant.computeIfPresent(tenantId, (any, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
        }
    }

    private QueueTraffic.Place place(long tenantId, long groupId, long queueId) {
        return QueueTraffic.Place.of(shard, node.currentName(tenantId), machine(), groupId, queueId);
    }

    @Override
    public void group(long tenantId, long groupId) {
        StateHeap heap = machine().groups().groupHeap(groupId);
        StateHeap grown = heap.minus(replace(groupHeaps, groupId, heap));
        queueSums.merge(tenantId, TenantTotals.ofHeap(grown), TenantTotals::plus);
        if (machine().groups().quarantinedIndex(groupId) > 0) {
            quarantined.put(groupId, tenantId);
        } else {
            quarantined.remove(groupId);
        }
        TenantTotals now = queueSums
                .getOrDefault(tenantId, TenantTotals.NONE)
                .plus(TenantTotals.of(
                        machine().ledgers().usage(tenantId), Collections.frequency(quarantined.values(), tenantId)));
        TenantTotals before = now.equals(TenantTotals.NONE) ? tenants.remove(tenantId) : tenants.put(tenantId, now);
        liveBytes.addAndGet(now.storageBytes() - (before == null ? 0 : before.storageBytes()));
        charge(tenantId, before == null ? now : now.minus(before));
        keep(tenantId, machine().ledgers().softDeletedUsage(tenantId));
        if (now.equals(TenantTotals.NONE)) {
            queueSums.remove(tenantId);
        }
        if (leads && !now.equals(before)) {
            node.changed(tenantId);
        }
        long unroutedCount = machine().groups().takeUnrouted(groupId);
        if (counts && unroutedCount > 0) {
            dropped.unrouted(machine(), tenantId, groupId, unroutedCount);
        }
        noteEvictions(groupId);
        dropped.lookForQuarantine(machine(), groupId);
        if (machine().groups().tenantOf(groupId) == 0) {
            groupGone.accept(groupId);
        }
    }

    /** Every replica takes the counts, so that a new leader finds nothing old. */
    private void noteEvictions(long groupId) {
        GroupEvictions evictions = machine().groups().evictions(groupId);
        long bytes = evictions == null ? 0 : evictions.recordBytes();
        long before = bytes == 0 ? recordBytes.remove(groupId) : recordBytes.put(groupId, bytes);
        node.heap().charge(HeapAccount.EVICTED, HeapUse.PRODUCERS, bytes - before);
        long evictedCount = evictions == null ? 0 : evictions.takeEvictedCount();
        long forgottenCount = evictions == null ? 0 : evictions.takeForgottenCount();
        if (counts && evictedCount + forgottenCount > 0) {
            node.evicted(evictedCount, forgottenCount);
        }
    }

    private static StateHeap replace(Long2ObjectOpenHashMap<StateHeap> heaps, long id, StateHeap now) {
        StateHeap before = now.equals(StateHeap.NONE) ? heaps.remove(id) : heaps.put(id, now);
        return before == null ? StateHeap.NONE : before;
    }

    private void keep(long tenantId, SoftDeletedUsage now) {
        SoftDeletedUsage before = Objects.requireNonNullElse(
                now.equals(SoftDeletedUsage.NONE) ? kept.remove(tenantId) : kept.put(tenantId, now),
                SoftDeletedUsage.NONE);
        liveBytes.addAndGet(now.storageBytes() - before.storageBytes());
        node.heap().charge(HeapAccount.KEPT, HeapUse.BACKLOG, now.heapBytes() - before.heapBytes());
    }

    /** The heap that the tenant's state took in this shard at the last count. Safe for any thread. */
    public long stateBytes(long tenantId) {
        TenantTotals totals = tenants.getOrDefault(tenantId, TenantTotals.NONE);
        return totals.heap().totalBytes() + totals.producerBytes();
    }

    private void charge(long tenantId, TenantTotals more) {
        more.chargeTo(node.heap(), tenantId, ShardNumbers.isMemoryShard(shard));
    }

    private ShardMachine machine() {
        if (machine == null) {
            throw new IllegalStateException("nothing was looked at yet");
        }
        return machine;
    }
}
