package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The current statistics of some partitions, with their history over the last hour. The checks of {@code --safe}
 * compare new options and limits with it. Immutable.
 *
 * <p>The history has one <em>point</em> for each <em>step</em> of one minute. A point has the backlog at the end of its
 * step, and the numbers of messages that arrived and left during it. So a shorter peak of the backlog is not recorded.
 */
record QueueLoad(List<Partition> partitions) {
    static final QueueLoad NONE = new QueueLoad(List.of());

    /** After a node's start or a group's move, a history shorter than this is not enough to judge the use. */
    static final long MIN_RECORD_MS = 300_000;

    /** Up to this many messages that arrive within two steps are taken to arrive at once. */
    private static final long SMALL_BURST = 1_000;

    /** Of more arrivals than {@link #SMALL_BURST}, those of this period are taken to arrive at once. */
    private static final long BURST_MS = 10_000;

    record Partition(QueueReports.Report report, List<QueuePast.Point> points) {
        QueueStats stats() {
            return report.details().stats();
        }

        long messages() {
            return stats().ready() + stats().delayed() + stats().unacked();
        }

        /** Estimates the greatest number of messages that arrived at once. */
        long burst() {
            long arrivals = 0;
            for (int i = 0; i < points.size(); i++) {
                arrivals = Math.max(
                        arrivals,
                        points.get(i).in() + (i == 0 ? 0 : points.get(i - 1).in()));
            }
            return Math.min(arrivals, Math.max(SMALL_BURST, arrivals * BURST_MS / (2 * QueuePast.STEP_MS)));
        }

        /**
         * Returns the number of all messages that the partition has accepted, if its history is too short and lacks
         * some of them. Otherwise returns 0.
         */
        long unrecorded() {
            boolean isShort = points.stream().mapToLong(QueuePast.Point::spanMs).sum() < MIN_RECORD_MS;
            return isShort && points.stream().mapToLong(QueuePast.Point::in).sum() < stats().accepted()
                    ? stats().accepted()
                    : 0;
        }
    }

    /**
     * Reads the partitions from their shards. Omits a temporary queue that no longer exists, and fails if a shard does
     * not respond. It needs format version 5.
     */
    static Future<QueueLoad> read(DataShards shards, List<QueuePart> parts) {
        return PartitionCalls.each(
                        parts, part -> read(shards, part.group(), part.queue().id()))
                .map(all -> new QueueLoad(all.stream().flatMap(Optional::stream).toList()));
    }

    private static Future<Optional<Partition>> read(DataShards shards, GroupRecord group, long queueId) {
        return shards.stats(group.shard(), List.of(new QueueId(group.id(), queueId)))
                .compose(found -> {
                    QueueReports.Report report = found.get(queueId);
                    if (report == null) {
                        return LocalQueueIds.isLocal(queueId)
                                ? Future.succeededFuture(Optional.<Partition>empty())
                                : Future.failedFuture("the shard does not have queue " + queueId);
                    }
                    return shards.ask(group.shard(), ShardQuestion.QUEUE_PAST, new QueuePast.Query(group.id(), queueId))
                            .map(past -> Optional.of(new Partition(report, past.points())));
                });
    }

    /** Returns whether the queue has a consumer, or clients have probably pulled messages within the last hour. */
    boolean hasConsumer() {
        return sum(each -> each.stats().consumers()) > 0
                || (total(QueuePast.Point::out) > 0 && sum(each -> each.stats().consumed()) > 0);
    }

    boolean onlyForwards(Forwarding way, QueueOptions options) {
        return !partitions.isEmpty() && partitions.stream().allMatch(each -> way.isPurposeOf(options, each.stats()));
    }

    long max(ToLongFunction<Partition> value) {
        return partitions.stream().mapToLong(value).max().orElse(0);
    }

    long sum(ToLongFunction<Partition> value) {
        return partitions.stream().mapToLong(value).sum();
    }

    /** Returns the greatest value that any partition had at the end of a step, or has now. */
    long peak(ToLongFunction<QueuePast.Point> value) {
        return max(each -> each.points.stream().mapToLong(value).max().orElse(0));
    }

    /** Returns the sum of a count over all partitions and steps. */
    long total(ToLongFunction<QueuePast.Point> count) {
        return sum(each -> each.points.stream().mapToLong(count).sum());
    }

    /** Returns the rate per second of a count in the busiest step, over all partitions. */
    double peakRate(ToLongFunction<QueuePast.Point> count) {
        Map<Long, Double> byStep = new HashMap<>();
        for (Partition each : partitions) {
            each.points.forEach(point -> byStep.merge(
                    point.step(),
                    count.applyAsLong(point) * 1_000.0 / Math.max(BURST_MS, point.spanMs()),
                    Double::sum));
        }
        return byStep.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
    }

    /** Returns the average size of the stored messages, or {@code otherwise} if there are none. */
    long averageBytes(long otherwise) {
        long count = sum(Partition::messages);
        return count == 0 ? otherwise : sum(each -> each.stats().bytes()) / count;
    }
}
