package io.sluice.tenantmanager.rest.request;

import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Filters and sorts queues by their statistics, for one search of {@link QueueList}. It reads the statistics in batches
 * and keeps only the best {@code limit} rows, so it never has the statistics of all queues in memory.
 *
 * <p><em>Invariants:</em> equal rows stay in the given order. A shard that has not responded is <em>silent</em>, and
 * gets no further query. <em>Confined to:</em> one thread at a time.
 */
final class QueueRanking {
    private static final int BATCH_COUNT = 2_000;

    private final Request request;
    private final PartitionStats stats;
    private final Set<Integer> silentShards = ConcurrentHashMap.newKeySet();
    private final @Nullable String activity;
    private final String sort;
    private final int limit;
    private final List<JsonObject> first = new ArrayList<>();
    private int matchCount;

    QueueRanking(Request request, DataShards shards, int limit) {
        this.request = request;
        this.stats = new PartitionStats(shards);
        this.activity = request.parameter(QueueActivity.FIELD);
        this.sort = request.parameter("sort", "queue");
        this.limit = limit;
    }

    /** Returns whether the result depends on the statistics of all queues, and not only on their names. */
    boolean comparesAll() {
        return activity != null || !sort.equals("queue");
    }

    /**
     * Returns the best rows in the requested order.
     *
     * @param knownSilent the shards that have already failed to respond to this request
     */
    Future<List<JsonObject>> rank(List<QueuePath> queues, Set<Integer> knownSilent) {
        silentShards.addAll(knownSilent);
        Future<?> done = Future.succeededFuture();
        for (int from = 0; from < queues.size(); from += BATCH_COUNT) {
            List<QueuePath> batch = queues.subList(from, Math.min(queues.size(), from + BATCH_COUNT));
            done = done.compose(earlier -> request.offLoop(() -> partsByShard(batch)))
                    .compose(this::read)
                    .compose(reports -> request.offLoop(() -> add(batch, reports)));
        }
        return done.map(first);
    }

    /** Returns the number of queues that have passed the filter. */
    int matchCount() {
        return matchCount;
    }

    boolean hasAllStatistics() {
        return silentShards.isEmpty();
    }

    private Map<Integer, List<QueuePart>> partsByShard(List<QueuePath> batch) {
        return batch.stream()
                .flatMap(queue -> queue.parts().stream())
                .filter(part -> part.queue().ready()
                        && !silentShards.contains(part.group().shard()))
                .collect(Collectors.groupingBy(part -> part.group().shard()));
    }

    private Future<Map<Long, Report>> read(Map<Integer, List<QueuePart>> byShard) {
        Map<Long, Report> reports = new ConcurrentHashMap<>();
        List<Future<?>> queries = new ArrayList<>();
        byShard.forEach((shard, parts) -> queries.add(stats.known(parts).andThen(response -> {
            if (response.succeeded()) {
                reports.putAll(response.result());
            } else {
                silentShards.add(shard);
            }
        })));
        return Future.join(queries).transform(all -> Future.succeededFuture(reports));
    }

    private List<JsonObject> add(List<QueuePath> batch, Map<Long, Report> reports) {
        for (QueuePath queue : batch) {
            JsonObject row = QueueList.listedRow(queue, reports);
            if (activity == null || activity.equals(row.getString(QueueActivity.FIELD))) {
                first.add(row.put("tenant", queue.tenant().name()));
                matchCount++;
            }
        }
        if (sort.equals(QueueActivity.FIELD)) {
            first.sort(QueueActivity.ORDER);
        } else if (!sort.equals("queue")) {
            first.sort(Comparator.comparingDouble(row -> -row.getDouble(sort, 0.0)));
        }
        first.subList(Math.min(limit, first.size()), first.size()).clear();
        return first;
    }
}
