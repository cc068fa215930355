package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.ExpiryPage;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The admin API's report of the <em>overdue</em> messages in some queue groups, which are past their expiry time but
 * still stored. They accumulate while a queue is out of service, as in a suspended tenant, or while an operator has
 * paused its expiry with an <em>expiry hold</em>. The report also counts how many of them expire as soon as their queue
 * is in service. Immutable.
 *
 * @param rows one for each queue, named {@code group/queue}
 * @param complete false if a shard did not respond in time, or the cluster's format version has no expiry holds
 */
public record ExpiryReport(List<ExpiryPage.Row> rows, boolean complete) {
    private static final int MAX_ROWS = 1_000;

    /** Merges the rows of each queue's partitions into one row. */
    public ExpiryReport {
        Map<String, ExpiryPage.Row> byQueue = new LinkedHashMap<>();
        for (ExpiryPage.Row row : rows) {
            String name = Partitions.plain(row.queue());
            ExpiryPage.Row sum = byQueue.getOrDefault(
                    name,
                    new ExpiryPage.Row(
                            row.queueId(),
                            name,
                            /* overdue= */ 0,
                            /* expiring= */ 0,
                            /* held= */ false,
                            /* exact= */ true));
            byQueue.put(
                    name,
                    new ExpiryPage.Row(
                            sum.queueId(),
                            name,
                            sum.overdue() + row.overdue(),
                            sum.expiring() + row.expiring(),
                            sum.held() || row.held(),
                            sum.exact() && row.exact()));
        }
        rows = List.copyOf(byQueue.values());
    }

    public JsonObject toJson() {
        JsonArray queues = new JsonArray();
        rows.stream()
                .sorted(Comparator.comparingLong(ExpiryPage.Row::overdue).reversed())
                .limit(MAX_ROWS)
                .forEach(row -> queues.add(new JsonObject()
                        .put("queue", row.queue())
                        .put("overdue", row.overdue())
                        .put("expiring", row.expiring())
                        .put("held", row.held())
                        .put("exact", row.exact())));
        return new JsonObject()
                .put("overdue", rows.stream().mapToLong(ExpiryPage.Row::overdue).sum())
                .put(
                        "expiring",
                        rows.stream().mapToLong(ExpiryPage.Row::expiring).sum())
                .put("heldQueues", rows.stream().filter(ExpiryPage.Row::held).count())
                .put("complete", complete)
                .put("queues", queues);
    }
}
