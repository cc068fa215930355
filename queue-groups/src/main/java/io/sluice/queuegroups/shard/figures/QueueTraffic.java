package io.sluice.queuegroups.shard.figures;

import io.sluice.metrics.Meters;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueStats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What passes through the queues of the shards that lead on this node: rates of the last seconds, and the busiest
 * queues for {@code /metrics}.
 *
 * <p>Invariants: only queues that changed within a minute are here, and {@link #MOST} at most. Safe for any thread.
 */
public final class QueueTraffic {
    static final int MOST = 10_000;
    private static final long FORGET_MS = 60_000;

    /** Rates are taken over one to two of these. */
    private static final long WINDOW_MS = 5_000;

    private static final long LEAST_MS = 1_000;
    private static final double MS_PER_SECOND = 1_000;

    /** A queue that has a series keeps it until another one does so many times as much. */
    private static final double STAYS = 2;

    private static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_queue_in_total", "Messages that came to the queue"),
            new Meters.Column("sluice_queue_out_total", "Messages that left the queue, for whatever reason"),
            new Meters.Column("sluice_queue_waiting", "Messages that wait in the queue"),
            new Meters.Column("sluice_queue_unacked", "Messages that its consumers have"),
            new Meters.Column("sluice_queue_consumers", "Consumers of the queue"),
            new Meters.Column("sluice_queue_oldest_age_seconds", "Time since the oldest message was published"));

    private final LongSupplier steadyMs;
    private final Map<Long, Flow> flows = new ConcurrentHashMap<>();
    private volatile Set<Long> shown = Set.of();

    /** What had passed through a queue at one moment. */
    private record Mark(long in, long out, long atMs) {
        static Mark of(QueueStats stats, long atMs) {
            return new Mark(stats.accepted(), stats.left(), atMs);
        }
    }

    /** Which queue it is. @param address as its tenant names it */
    record Place(int shard, Supplier<String> tenant, String address, boolean isPartition) {
        /** A node leads only some partitions, so each has its own series under the plain name. */
        List<String> labels(String... more) {
            List<String> labels = new ArrayList<>(List.of("tenant", tenant.get(), "queue", Partitions.plain(address)));
            if (isPartition) {
                int number = Math.max(0, Partitions.numberIn(address.substring(0, address.indexOf('/'))));
                labels.addAll(List.of("partition", Integer.toString(number)));
            }
            labels.addAll(List.of(more));
            return labels;
        }

        boolean hasTenant() {
            return !tenant.get().isEmpty();
        }
    }

    private record Flow(Place place, QueueStats stats, long seenMs, Mark older, Mark newer) {
        double perSecond(long nowMs) {
            return rate(stats.accepted() - older.in + stats.left() - older.out, nowMs);
        }

        double rate(long messages, long nowMs) {
            return messages * MS_PER_SECOND / Math.max(LEAST_MS, nowMs - older.atMs);
        }
    }

    /** @param steadyMs a monotonic clock */
    QueueTraffic(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
    }

    /** Shows the busiest queues in metrics. */
    void show(Meters meters) {
        meters.table(COLUMNS, this::busiest);
    }

    /**
     * A queue changed.
     *
     * @param before what it was when it was looked at last
     * @param now null where it is gone
     */
    void changed(long queueId, Place place, @Nullable QueueStats before, @Nullable QueueStats now) {
        if (before == null || now == null) {
            flows.remove(queueId);
            return;
        }
        long nowMs = steadyMs.getAsLong();
        Flow last = flows.get(queueId);
        // Local queues are cheap to make, and must leave room for the defined ones.
        if (last == null && flows.size() >= (LocalQueueIds.isLocal(queueId) ? MOST / 2 : MOST)) {
            return;
        }
        Mark newer = last == null ? Mark.of(before, nowMs) : last.newer;
        Mark older = last == null ? newer : last.older;
        if (nowMs - newer.atMs >= WINDOW_MS) {
            // After a pause the time in which nothing came must not make the rate small.
            older = nowMs - newer.atMs < 2 * WINDOW_MS ? newer : Mark.of(before, nowMs);
            newer = Mark.of(before, nowMs);
        }
        flows.put(queueId, new Flow(place, now, nowMs, older, newer));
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

    private List<Meters.Row> busiest(int most) {
        long nowMs = steadyMs.getAsLong();
        List<Map.Entry<Long, Flow>> busiest = flows.entrySet().stream()
                .filter(entry -> !LocalQueueIds.isLocal(entry.getKey())
                        && entry.getValue().place.hasTenant())
                .sorted(Comparator.comparingDouble((Map.Entry<Long, Flow> entry) ->
                                entry.getValue().perSecond(nowMs) * (shown.contains(entry.getKey()) ? STAYS : 1))
                        .reversed())
                .limit(most)
                .toList();
        Set<Long> ids = new HashSet<>();
        List<Meters.Row> rows = new ArrayList<>();
        busiest.forEach(entry -> {
            ids.add(entry.getKey());
            rows.add(row(entry.getValue(), nowMs));
        });
        shown = ids;
        return rows;
    }

    private static Meters.Row row(Flow flow, long nowMs) {
        QueueStats stats = flow.stats;
        long waiting = stats.ready() + stats.delayed();
        double oldestMs = waiting + stats.unacked() == 0 ? 0 : stats.oldestAgeMs() + nowMs - flow.seenMs;
        return new Meters.Row(
                flow.place.labels(),
                List.of(
                        (double) stats.accepted(),
                        (double) stats.left(),
                        (double) waiting,
                        (double) stats.unacked(),
                        (double) stats.consumers(),
                        oldestMs / MS_PER_SECOND));
    }
}
