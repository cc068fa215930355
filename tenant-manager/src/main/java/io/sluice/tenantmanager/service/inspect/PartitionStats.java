package io.sluice.tenantmanager.service.inspect;

import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Reads the statistics of partitions and of their subscriptions from the shards. Safe for any thread. */
public record PartitionStats(DataShards shards) {
    /** The maximum number of queues in one query, since each query blocks its shard briefly. */
    private static final int QUEUES_PER_QUERY = 100;

    /**
     * Returns the reports that the shards provide, by queue id. The future never fails, because one unavailable shard
     * must not hide the queues of the others.
     */
    public Future<Map<Long, Report>> available(List<QueuePart> parts) {
        Map<Long, Report> found = new ConcurrentHashMap<>();
        return collect(parts, found).transform(asked -> Future.succeededFuture(found));
    }

    /**
     * Returns the reports by queue id, without the queues that their shard does not have. Fails if a shard does not
     * respond.
     */
    public Future<Map<Long, Report>> known(List<QueuePart> parts) {
        Map<Long, Report> found = new ConcurrentHashMap<>();
        return collect(parts, found).map(found);
    }

    /** Returns the reports in the order of the parts. Fails if one is missing. */
    public Future<List<Report>> all(List<QueuePart> parts) {
        return known(parts)
                .map(found -> allOf(parts, found)
                        .orElseThrow(() -> new IllegalStateException("a shard does not have the queue")));
    }

    /** Returns the parts' reports, or nothing if one is missing, since a sum of the others would be too low. */
    public static Optional<List<Report>> allOf(List<QueuePart> parts, Map<Long, Report> found) {
        List<Report> reports = parts.stream()
                .map(part -> found.get(part.queue().id()))
                .filter(Objects::nonNull)
                .toList();
        return reports.size() == parts.size() ? Optional.of(reports) : Optional.empty();
    }

    private Future<?> collect(List<QueuePart> parts, Map<Long, Report> found) {
        List<List<QueuePart>> batches = new ArrayList<>();
        for (List<QueuePart> ofShard : parts.stream()
                .collect(Collectors.groupingBy(part -> part.group().shard()))
                .values()) {
            for (int from = 0; from < ofShard.size(); from += QUEUES_PER_QUERY) {
                batches.add(ofShard.subList(from, Math.min(ofShard.size(), from + QUEUES_PER_QUERY)));
            }
        }
        return PartitionCalls.each(
                batches,
                some -> some.get(0).group(),
                some -> ask(some).andThen(answer -> found.putAll(answer.succeeded() ? answer.result() : Map.of())));
    }

    private Future<Map<Long, Report>> ask(List<QueuePart> ofShard) {
        return shards.stats(
                ofShard.get(0).group().shard(),
                ofShard.stream()
                        .map(part -> new QueueId(part.group().id(), part.queue().id()))
                        .toList());
    }

    /** Lists subscriptions like {@link DataShards#subscriptions}, with their statistics summed over these parts. */
    public Future<List<SubscriptionStats>> subscriptions(List<QueuePart> parts, String after, int max) {
        NavigableMap<String, SubscriptionStats> first = new TreeMap<>();
        return PartitionCalls.each(
                        parts,
                        part -> shards.subscriptions(
                                        part.group().shard(),
                                        part.group().id(),
                                        part.queue().id(),
                                        after,
                                        max)
                                .map(found -> {
                                    synchronized (first) {
                                        found.forEach(each -> first.merge(
                                                each.name(),
                                                parts.size() == 1 ? each : each.withOffset(0),
                                                PartitionSums::plus));
                                        while (first.size() > max) {
                                            first.pollLastEntry();
                                        }
                                    }
                                    return part;
                                }))
                .map(all -> List.copyOf(first.values()));
    }
}
