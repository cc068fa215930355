package io.sluice.queuegroups.shard.stats;

import io.sluice.metrics.Meters;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.machine.ShardMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the traffic of the queues in the shards that this node leads. It provides the rates of the last few seconds,
 * and the stuck and the busiest queues for {@code /metrics}.
 *
 * <p><em>Invariants:</em> it contains only queues that changed within the last minute, and at most {@link #MAX} of
 * them. Safe for any thread.
 */
public final class QueueTraffic {
    static final int MAX = 10_000;
    private static final long FORGET_MS = 60_000;

    /** Rates are taken over one to two of these. */
    private static final long WINDOW_MS = 5_000;

    private static final long MIN_MS = 1_000;
    private static final double MS_PER_SECOND = 1_000;

    /** A queue that has a series keeps it until another one does so many times as much. */
    private static final double STAYS = 2;

    private static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_queue_in_total", "Messages that came to the queue"),
            new Meters.Column("sluice_queue_out_total", "Messages that left the queue, for whatever reason"),
            new Meters.Column("sluice_queue_waiting", "Messages that wait in the queue"),
            new Meters.Column("sluice_queue_unacked", "Unacked messages of the queue"),
            new Meters.Column("sluice_queue_consumers", "Consumers of the queue"),
            new Meters.Column("sluice_queue_oldest_age_seconds", "Age of the oldest message that waits or is unacked"),
            new Meters.Column("sluice_queue_consumed_total", "Messages that clients have finished"),
            new Meters.Column("sluice_queue_dead_lettered_total", "Messages that left as dead letters"),
            new Meters.Column(
                    "sluice_queue_stuck",
                    "1 while messages wait without a consumer, or for over a minute, or a consumer hangs"),
            new Meters.Column("sluice_queue_unattended", "1 while messages wait and no client takes them"),
            new Meters.Column("sluice_queue_new_dead_letters", "Dead letters since five minutes passed without one"),
            new Meters.Column("sluice_queue_hung_seconds", "Longest time that a hung consumer has made no progress"),
            new Meters.Column("sluice_queue_paused", "1 while messages wait in a paused queue"),
            new Meters.Column("sluice_queue_failing", "Messages that failed maxDeliveries times and stay"),
            new Meters.Column("sluice_queue_new_drops", "Messages that recently expired or overflowed"),
            new Meters.Column("sluice_queue_new_rejections", "Publishes that recently found the queue full"),
            new Meters.Column("sluice_queue_scheduled", "Scheduled messages that are not due"),
            new Meters.Column("sluice_queue_prepared", "Prepared messages that wait for a commit or rollback"),
            new Meters.Column("sluice_queue_parked", "Prepared messages whose owner is no longer asked"),
            new Meters.Column("sluice_queue_oldest_prepared_age_seconds", "Age of the oldest prepared message"));

    private final LongSupplier steadyMs;
    private final IntFunction<List<StuckItem>> stuck;
    private final Map<Long, Flow> flows = new ConcurrentHashMap<>();
    private volatile Set<Long> shown = Set.of();

    /** What had passed through a queue at one moment. */
    private record Mark(long in, long out, long atMs) {
        static Mark of(QueueStats stats, long atMs) {
            return new Mark(stats.accepted(), stats.left(), atMs);
        }
    }

    /**
     * Identifies a queue in metrics.
     *
     * @param address the queue's address within its tenant
     * @param alias set only for a temporary queue
     */
    record Place(int shard, Supplier<String> tenant, String address, boolean isPartition, String alias) {
        private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

        static Place of(int shard, Supplier<String> tenant, ShardMachine machine, long groupId, long queueId) {
            return new Place(
                    shard,
                    tenant,
                    DroppedMessages.address(machine, groupId, queueId),
                    machine.queues().isPartition(groupId, queueId),
                    LocalQueueIds.isLocal(queueId) ? machine.queues().alias(groupId, queueId) : "");
        }

        /** A node leads only some partitions, so each has its own series under the plain name. */
        List<String> labels(String... more) {
            List<String> labels = new ArrayList<>(List.of("tenant", tenant.get(), "queue", Partitions.plain(address)));
            if (isPartition) {
                int number = Math.max(0, Partitions.numberIn(address.substring(0, address.indexOf('/'))));
                labels.addAll(List.of("partition", Integer.toString(number)));
            }
            if (!alias.isEmpty()) {
                // A client chose it, and alarms bring it to terminals and chats.
                labels.addAll(List.of("alias", CONTROL.matcher(alias).replaceAll(" ")));
            }
            labels.addAll(List.of(more));
            return labels;
        }

        boolean hasTenant() {
            return !tenant.get().isEmpty();
        }
    }

    private record Flow(Place place, QueueStats stats, DeferredBacklog deferred, long seenMs, Mark older, Mark newer) {
        QueueStats statsAt(long nowMs) {
            return stats.agedBy(nowMs - seenMs);
        }

        double perSecond(long nowMs) {
            return rate(stats.accepted() - older.in + stats.left() - older.out, nowMs);
        }

        double rate(long messages, long nowMs) {
            return messages * MS_PER_SECOND / Math.max(MIN_MS, nowMs - older.atMs);
        }
    }

    /** @param steadyMs a monotonic clock @param stuck chooses up to so many queues to show beside the busy ones */
    QueueTraffic(LongSupplier steadyMs, IntFunction<List<StuckItem>> stuck) {
        this.stuck = stuck;
        this.steadyMs = steadyMs;
    }

    /** Shows the stuck and the busiest queues in metrics. */
    void show(Meters meters) {
        meters.table(COLUMNS, this::rows);
    }

    /**
     * A queue changed.
     *
     * @param before what it was when it was looked at last
     * @param now without what a stream only retains; null where it is gone
     */
    void changed(
            long queueId,
            Place place,
            @Nullable QueueStats before,
            @Nullable QueueStats now,
            DeferredBacklog deferred) {
        if (before == null || now == null) {
            flows.remove(queueId);
            return;
        }
        long nowMs = steadyMs.getAsLong();
        Flow last = flows.get(queueId);
        if (last == null && flows.size() >= capacityFor(queueId, before, now)) {
            return;
        }
        Mark newer = last == null ? Mark.of(before, nowMs) : last.newer;
        Mark older = last == null ? newer : last.older;
        if (nowMs - newer.atMs >= WINDOW_MS) {
            // After a pause the time in which nothing came must not make the rate small.
            older = nowMs - newer.atMs < 2 * WINDOW_MS ? newer : Mark.of(before, nowMs);
            newer = Mark.of(before, nowMs);
        }
        flows.put(queueId, new Flow(place, now, deferred, nowMs, older, newer));
    }

    /**
     * Returns the number of tracked queues up to which this queue is added. Thousands of queues can be created at once
     * without any traffic, and temporary queues are cheap to create. Both must leave capacity for the other queues.
     */
    private static int capacityFor(long queueId, QueueStats before, QueueStats now) {
        if (now.accepted() == before.accepted() && now.left() == before.left()) {
            return MAX / 4;
        }
        return LocalQueueIds.isLocal(queueId) ? MAX / 2 : MAX;
    }

    /** Another node leads the shard. */
    void following(int shard) {
        flows.values().removeIf(flow -> flow.place.shard == shard);
    }

    /** Called every now and then. */
    void forgetQuiet() {
        long nowMs = steadyMs.getAsLong();
        flows.values().removeIf(flow -> nowMs - flow.seenMs > FORGET_MS);
    }

    /** Messages a second that came to the queue of late. */
    public double in(long queueId, QueueStats now) {
        Flow flow = flows.get(queueId);
        return flow == null ? 0 : flow.rate(now.accepted() - flow.older.in, steadyMs.getAsLong());
    }

    /** Messages a second that left the queue of late. */
    public double out(long queueId, QueueStats now) {
        Flow flow = flows.get(queueId);
        return flow == null ? 0 : flow.rate(now.left() - flow.older.out, steadyMs.getAsLong());
    }

    private List<Meters.Row> rows(int max) {
        List<Meters.Row> rows = new ArrayList<>();
        Set<Long> taken = new HashSet<>();
        for (StuckItem item : stuck.apply(max)) {
            taken.add(item.key().queueId());
            // The walk may be seconds old, and a counter must not fall behind what an earlier scrape saw.
            Flow flow = flows.get(item.key().queueId());
            QueueStats stats = flow == null
                            || flow.stats.accepted() + flow.stats.left()
                                    <= item.queue().accepted() + item.queue().left()
                    ? item.queue()
                    : flow.statsAt(steadyMs.getAsLong());
            rows.add(row(item.place(), stats, item.signs(), item.deferred()));
        }
        rows.addAll(busiest(max, taken));
        return rows;
    }

    private List<Meters.Row> busiest(int max, Set<Long> taken) {
        long nowMs = steadyMs.getAsLong();
        List<Map.Entry<Long, Flow>> busiest = flows.entrySet().stream()
                .filter(entry -> !LocalQueueIds.isLocal(entry.getKey())
                        && entry.getValue().place.hasTenant())
                .sorted(Comparator.comparingDouble((Map.Entry<Long, Flow> entry) ->
                                entry.getValue().perSecond(nowMs) * (shown.contains(entry.getKey()) ? STAYS : 1))
                        .reversed())
                .limit(max)
                .toList();
        Set<Long> ids = new HashSet<>();
        List<Meters.Row> rows = new ArrayList<>();
        busiest.forEach(entry -> {
            ids.add(entry.getKey());
            if (!taken.contains(entry.getKey())) {
                Flow flow = entry.getValue();
                rows.add(row(
                        flow.place,
                        flow.statsAt(nowMs),
                        StuckItem.Signs.NONE,
                        flow.deferred.agedBy(nowMs - flow.seenMs)));
            }
        });
        shown = ids;
        return rows;
    }

    private static Meters.Row row(Place place, QueueStats stats, StuckItem.Signs signs, DeferredBacklog deferred) {
        long waiting = stats.ready() + stats.delayed();
        return new Meters.Row(
                place.labels(),
                List.of(
                        (double) stats.accepted(),
                        (double) stats.left(),
                        (double) waiting,
                        (double) stats.unacked(),
                        (double) stats.consumers(),
                        stats.oldestAgeMs() / MS_PER_SECOND,
                        (double) stats.consumed(),
                        (double) stats.counters().deadLettered(),
                        signs.stuck() ? 1.0 : 0.0,
                        signs.unattended() ? 1.0 : 0.0,
                        (double) signs.recent().deadLetters(),
                        signs.hungMs() / MS_PER_SECOND,
                        signs.paused() ? 1.0 : 0.0,
                        (double) stats.failing(),
                        (double) signs.recent().drops(),
                        (double) signs.recent().rejections(),
                        (double) deferred.scheduled(),
                        (double) deferred.prepared(),
                        (double) deferred.parked(),
                        deferred.oldestPreparedAgeMs() / MS_PER_SECOND));
    }
}
