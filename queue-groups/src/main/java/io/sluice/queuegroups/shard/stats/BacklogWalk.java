package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.BacklogQueries;
import io.sluice.queuegroups.machine.ConsumerBacklog;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.shard.stats.StuckItem.Incidents;
import io.sluice.queuegroups.shard.stats.StuckItem.Key;
import io.sluice.queuegroups.shard.stats.StuckItem.Signs;
import it.unimi.dsi.fastutil.longs.Long2LongMap;
import it.unimi.dsi.fastutil.longs.Long2LongRBTreeMap;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stuck queues and subscriptions of one shard. It visits only queues that have messages or have recent
 * incidents, in short steps. Times are those of the cluster's clock.
 *
 * <p><em>Confined to:</em> the reader of the machine.
 */
final class BacklogWalk {
    /** Queues and subscriptions of one step: entries wait for about a millisecond. */
    static final int MAX_AT_ONCE = 125;

    private static final int MAX_MARKS_OF_A_TENANT = 1_000;

    /** The shards that lead on a node share these. Beyond that, a tenant gets {@link #MIN_MARKS_OF_A_TENANT}. */
    private static final int MAX_MARKS = 20_000;

    private static final int MIN_MARKS_OF_A_TENANT = 10;
    private static final int DEFINITIONS_PER_UNIT = 10;
    private static final int MAX_EPISODES_OF_A_QUEUE = 100;
    private static final int MAX_HUNG_EVENTS_OF_A_TENANT = 5;
    private static final int MAX_PARKED_EVENTS_OF_A_TENANT = 5;
    private static final int MAX_EXCESS_EVENTS_OF_A_TENANT = 5;
    private static final long OLD_MS = 60_000;
    private static final long PROGRESS_MS = 60_000;
    private static final long EPISODE_MS = 5 * 60_000;

    private final int shard;
    private final NodeStats node;
    /** The group of each queue that a walk visits. */
    private final Long2LongRBTreeMap toVisit = new Long2LongRBTreeMap();
    /** By queue, then by subscription. */
    private final Map<Long, Map<String, Episode>> episodes = new HashMap<>();

    /** By queue: its drops and rejections, which end apart from its dead letters. */
    private final Map<Long, Losses> losses = new HashMap<>();

    private final HungConsumers hung;
    private Map<Key, Mark> marks = new HashMap<>();
    private @Nullable Round round;

    /** Dead letters that came less than {@link #EPISODE_MS} apart. */
    private record Episode(long count, long lastMs) {}

    /** Drops and rejections that came less than {@link #EPISODE_MS} apart. */
    private record Losses(Incidents counts, long lastMs) {}

    /** What an earlier walk saw of a backlog. @param progressMs when a pull receiver last finished a message */
    private record Mark(long tenantId, long consumed, boolean consumers, long progressMs, long seenMs) {}

    BacklogWalk(int shard, NodeStats node) {
        this.shard = shard;
        this.node = node;
        this.hung = new HungConsumers(() -> MAX_MARKS / node.stuck().shardCount());
    }

    /** A queue changed. */
    void note(long groupId, long queueId, boolean hasMessages) {
        if (hasMessages || episodes.containsKey(queueId) || losses.containsKey(queueId)) {
            toVisit.put(queueId, groupId);
        } else {
            toVisit.remove(queueId);
        }
    }

    /** Comes before {@link #note}. @param subscription empty for the queue itself */
    void deadLettered(long queueId, String subscription, long count, long nowMs) {
        Map<String, Episode> ofQueue = episodes.computeIfAbsent(queueId, any -> new HashMap<>());
        boolean fits = ofQueue.size() < MAX_EPISODES_OF_A_QUEUE || ofQueue.containsKey(subscription);
        ofQueue.merge(
                fits ? subscription : "",
                new Episode(count, nowMs),
                (earlier, later) -> new Episode(earlier.count + later.count, later.lastMs));
    }

    /** Records that a queue dropped messages, or rejected publishes as full. Comes before {@link #note}. */
    void lost(long queueId, long dropCount, long rejectionCount, long nowMs) {
        if (dropCount + rejectionCount > 0) {
            losses.merge(
                    queueId,
                    new Losses(new Incidents(0, dropCount, rejectionCount), nowMs),
                    (earlier, later) -> new Losses(earlier.counts.plus(later.counts), later.lastMs));
        }
    }

    /** Drops what only a leader knows. */
    void following() {
        episodes.clear();
        losses.clear();
        hung.clear();
        marks = new HashMap<>();
        round = null;
    }

    /** The machine was replaced. */
    void forget() {
        following();
        toVisit.clear();
    }

    /** @return what the walk found, after its last step; else null */
    StuckItems.@Nullable Found step(ShardMachine machine, long nowMs) {
        Round current = round == null ? new Round() : round;
        // After a failure, the next walk begins anew.
        round = null;
        round = current.step(machine, nowMs) ? current : null;
        return round == null ? current.end(nowMs) : null;
    }

    private Long2LongMap.@Nullable Entry firstFrom(long queueId) {
        var rest = toVisit.tailMap(queueId).long2LongEntrySet().iterator();
        return rest.hasNext() ? rest.next() : null;
    }

    /** Shares the marks among tenants. */
    private final class Allowance {
        private final int max = MAX_MARKS / node.stuck().shardCount();
        private final Map<Long, Integer> byTenant = new HashMap<>();
        private int total;

        boolean take(long tenantId) {
            if (byTenant.getOrDefault(tenantId, 0) >= (total < max ? MAX_MARKS_OF_A_TENANT : MIN_MARKS_OF_A_TENANT)) {
                return false;
            }
            byTenant.merge(tenantId, 1, Integer::sum);
            total++;
            return true;
        }
    }

    /** The queue that a walk has reached. */
    private record Visit(
            long queueId, long tenantId, QueueTraffic.Place place, QueueStats stats, DeferredBacklog deferred) {}

    /** One walk. */
    private final class Round {
        private final Map<Long, Long> leftOut = new HashMap<>();
        private final Map<Key, Mark> newMarks = new HashMap<>();
        private final Map<Long, BacklogQueries> groups = new HashMap<>();
        private final Shortlist queues = node.stuck().queueShortlist(leftOut);
        private final Shortlist subscriptions = node.stuck().subscriptionShortlist(leftOut);
        private final LongSet stuckIds = new LongOpenHashSet();
        private final StuckQueueList stuckQueues = new StuckQueueList();
        private final LongSet unattendedIds = new LongOpenHashSet();
        private final Map<Long, Long> hungCounts = new HashMap<>();
        private final Map<Long, Long> parkedCounts = new HashMap<>();
        private final Map<Long, Long> excessCounts = new HashMap<>();
        private final Allowance marked = new Allowance();
        private Long2LongMap.@Nullable Entry at = firstFrom(Long.MIN_VALUE);
        private @Nullable Visit visit;
        /** The last subscription of the visited queue that was judged. */
        private String after = "";
        /** What the subscriptions of the present page keep beyond the retention of their stream, by name. */
        private Map<String, ExcessRetention> excess = Map.of();
        /** Of the visited queue, the dead letters that its subscriptions account for. */
        private long explained;
        /** The consumers that were compared since the step's budget was last charged. */
        private int comparedCount;

        /** @return whether another step is needed */
        boolean step(ShardMachine machine, long nowMs) {
            for (int left = MAX_AT_ONCE; left > 0 && at != null; ) {
                long queueId = at.getLongKey();
                long groupId = at.getLongValue();
                BacklogQueries group =
                        groups.computeIfAbsent(groupId, id -> machine.queues().backlogs(id));
                visit = visit == null ? begin(machine, queueId, groupId, nowMs) : visit;
                if (group != null && visit != null) {
                    List<ConsumerBacklog> page = group.ofSubscriptions(queueId, after, left);
                    excess = group.excessRetention(queueId, after, left, nowMs);
                    for (ConsumerBacklog each : page) {
                        judgeSubscription(visit, each, machine.timeMs(), nowMs);
                    }
                    left -= page.size();
                    if (left == 0 || !group.readRoutesFor(queueId, visit.stats, left * DEFINITIONS_PER_UNIT)) {
                        group.takeScannedCount();
                        comparedCount = 0;
                        return true;
                    }
                    judgeQueue(visit, group.ofQueue(queueId, visit.stats), nowMs);
                    judgeConsumerGroup(visit, group.holdingGroup(queueId, nowMs));
                    left -= (group.takeScannedCount() + comparedCount) / DEFINITIONS_PER_UNIT;
                    comparedCount = 0;
                }
                left--;
                visit = null;
                after = "";
                explained = 0;
                at = queueId == Long.MAX_VALUE ? null : firstFrom(queueId + 1);
            }
            return at != null;
        }

        private @Nullable Visit begin(ShardMachine machine, long queueId, long groupId, long nowMs) {
            QueueStats stats = machine.queues().stats(groupId, queueId);
            episodes.computeIfPresent(queueId, (any, ofQueue) -> {
                ofQueue.values().removeIf(episode -> nowMs - episode.lastMs > EPISODE_MS);
                return stats == null || ofQueue.isEmpty() ? null : ofQueue;
            });
            losses.computeIfPresent(
                    queueId, (any, recent) -> stats == null || nowMs - recent.lastMs > EPISODE_MS ? null : recent);
            if (stats == null) {
                toVisit.remove(queueId);
                return null;
            }
            long tenantId = machine.groups().tenantOf(groupId);
            long idleMs = Math.max(0, nowMs - machine.timeMs());
            return new Visit(
                    queueId,
                    tenantId,
                    QueueTraffic.Place.of(shard, node.currentName(tenantId), machine, groupId, queueId),
                    machine.queues().backlogStats(groupId, queueId, stats).agedBy(idleMs),
                    DeferredBacklog.of(machine, groupId, queueId, nowMs));
        }

        private void judgeSubscription(Visit topic, ConsumerBacklog backlog, long machineMs, long nowMs) {
            after = backlog.name();
            Episode episode = episodes.getOrDefault(topic.queueId, Map.of()).get(after);
            long deadLetters = episode == null ? 0 : episode.count;
            explained += deadLetters;
            SubscriptionStats stats = backlog.subscription();
            judge(
                    topic,
                    backlog,
                    stats == null ? null : stats.agedBy(Math.max(0, nowMs - machineMs)),
                    new Incidents(deadLetters, 0, 0),
                    nowMs);
        }

        private void judgeConsumerGroup(Visit stream, BacklogQueries.@Nullable HoldingGroup holding) {
            if (holding != null) {
                SubscriptionStats stats = holding.stats();
                Key key = new Key(stream.queueId, stats.name());
                Signs signs = Signs.of(holding.excess());
                list(new StuckItem(
                        key, stream.tenantId, stream.place, stream.stats, stats, signs, DeferredBacklog.NONE));
            }
        }

        private void judgeQueue(Visit queue, @Nullable ConsumerBacklog backlog, long nowMs) {
            long deadLetters = -explained;
            for (Episode episode :
                    episodes.getOrDefault(queue.queueId, Map.of()).values()) {
                deadLetters += episode.count;
            }
            if (backlog != null) {
                Losses lost = losses.get(queue.queueId);
                Incidents recent = new Incidents(Math.max(0, deadLetters), 0, 0);
                judge(queue, backlog, null, lost == null ? recent : recent.plus(lost.counts), nowMs);
            }
        }

        private void judge(
                Visit queue,
                ConsumerBacklog backlog,
                @Nullable SubscriptionStats subscription,
                Incidents recent,
                long nowMs) {
            Key key = new Key(queue.queueId, backlog.name());
            long tenantId = queue.tenantId;
            boolean unattended = false;
            boolean old = false;
            if (backlog.ready() > 0 && !backlog.parked()) {
                Mark last = marks.get(key);
                boolean delays = queue.stats.delayed() > 0;
                boolean progresses = mark(key, tenantId, backlog, delays, nowMs);
                // A delay counts into a message's age. So a small backlog that moves is not old in such a queue.
                boolean keepsUp = delays && last != null && backlog.ready() <= backlog.consumed() - last.consumed;
                unattended = backlog.consumers() == 0 && backlog.unacked() == 0 && !progresses;
                old = (subscription == null ? queue.stats.oldestAgeMs() : subscription.oldestAgeMs()) >= OLD_MS
                        && !keepsUp;
            }
            comparedCount += backlog.oldestUnacked().size();
            boolean waits = backlog.ready() > 0 || queue.stats.delayed() > 0;
            long hungMs = backlog.paused() ? 0 : hung.hungMs(tenantId, key, backlog, waits, nowMs);
            boolean paused = backlog.paused() && backlog.ready() > 0;
            ExcessRetention ownExcess = excess.getOrDefault(backlog.name(), ExcessRetention.NONE);
            Signs signs = new Signs(unattended || old || hungMs > 0, unattended, hungMs, paused, recent, ownExcess);
            DeferredBacklog deferred = subscription == null ? queue.deferred : DeferredBacklog.NONE;
            if (!signs.equals(Signs.NONE) || deferred.isLate() || (subscription == null && queue.stats.failing() > 0)) {
                list(new StuckItem(key, tenantId, queue.place, queue.stats, subscription, signs, deferred));
            }
        }

        private void list(StuckItem item) {
            boolean isFirstStuck =
                    item.signs().stuck() && stuckIds.add(item.key().queueId());
            if (item.signs().unattended()) {
                unattendedIds.add(item.key().queueId());
            }
            if (!node.stuck().isWatched(item.tenantId())) {
                return;
            }
            (item.subscription() == null ? queues : subscriptions).add(item);
            if (isFirstStuck) {
                stuckQueues.add(item);
            }
            if (item.signs().hungMs() > 0
                    && hungCounts.merge(item.tenantId(), 1L, Long::sum) <= MAX_HUNG_EVENTS_OF_A_TENANT) {
                node.stuck().reportHung(item);
            }
            if (item.deferred().parked() > 0
                    && parkedCounts.merge(item.tenantId(), 1L, Long::sum) <= MAX_PARKED_EVENTS_OF_A_TENANT) {
                node.stuck().reportParked(item);
            }
            if (item.signs().excess().messages() > 0
                    && excessCounts.merge(item.tenantId(), 1L, Long::sum) <= MAX_EXCESS_EVENTS_OF_A_TENANT) {
                node.stuck().reportExcess(item);
            }
        }

        /** @return whether clients that are no consumers have lately received from it */
        private boolean mark(Key key, long tenantId, ConsumerBacklog backlog, boolean delays, long nowMs) {
            Mark last = marks.get(key);
            boolean consumers = backlog.consumers() > 0;
            long progressMs = last == null || consumers ? Long.MIN_VALUE : last.progressMs;
            if (last != null && !consumers && !last.consumers && backlog.consumed() > last.consumed) {
                progressMs = nowMs;
            }
            if ((!consumers || delays || last != null) && marked.take(tenantId)) {
                newMarks.put(key, new Mark(tenantId, backlog.consumed(), consumers, progressMs, nowMs));
            }
            return progressMs > nowMs - PROGRESS_MS;
        }

        StuckItems.Found end(long nowMs) {
            // A queue that pull receives empty now and then must not look new each time.
            marks.forEach((key, mark) -> {
                if (nowMs - mark.seenMs < PROGRESS_MS && !newMarks.containsKey(key) && marked.take(mark.tenantId)) {
                    newMarks.put(key, mark);
                }
            });
            marks = newMarks;
            hung.endWalk(nowMs);
            return new StuckItems.Found(
                    queues.best(),
                    subscriptions.best(),
                    leftOut,
                    stuckIds,
                    unattendedIds,
                    hungCounts,
                    stuckQueues.result());
        }
    }
}
