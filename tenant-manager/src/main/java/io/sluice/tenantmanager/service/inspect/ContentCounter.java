package io.sluice.tenantmanager.service.inspect;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Counts the messages, bytes and heap of a whole tenant in the data shards, for its deletion or purge. Queue groups in
 * memory are left out. Safe for any thread.
 */
public final class ContentCounter {
    private static final int QUEUES_PER_QUERY = 100;
    private static final long WAIT_MS = 3_000;

    private final ControlState state;
    private final DataShards shards;

    public ContentCounter(ControlState state, DataShards shards) {
        this.state = state;
        this.shards = shards;
    }

    /**
     * Counts the contents of the tenant's groups on disk. The result is empty if a shard does not respond in time,
     * which must not block a deletion.
     */
    public Future<Optional<TenantContents>> count(TenantRecord tenant) {
        Future<TenantContents> total =
                delayed(tenant).compose(count -> inOutboxes(tenant).map(sum -> sum.plus(count, 0)));
        for (GroupRecord group : tenant.groups().values()) {
            if (group.ready() && !ShardNumbers.isMemoryShard(group.shard())) {
                List<QueueId> ids = group.queues().values().stream()
                        .map(queue -> new QueueId(group.id(), queue.id()))
                        .toList();
                total = total.compose(sum -> addQueues(sum, group, ids)).compose(sum -> addLocals(sum, group, ""));
            }
        }
        return total.timeout(WAIT_MS, TimeUnit.MILLISECONDS).map(Optional::of).otherwise(Optional.empty());
    }

    /**
     * Returns the heap that the tenant's groups on disk use in their shards, or 0 if a shard does not respond in time.
     */
    public Future<Long> heapBytes(TenantRecord tenant) {
        Surveys surveys = new Surveys(state, shards);
        Future<Long> total = Future.succeededFuture(0L);
        for (GroupRecord group : tenant.groups().values()) {
            if (group.ready() && !ShardNumbers.isMemoryShard(group.shard())) {
                total = total.compose(sum -> surveys.all(group)
                        .map(survey -> sum
                                + survey.groupHeapBytes()
                                + survey.queues().stream()
                                        .mapToLong(QueueSurvey.Surveyed::heapBytes)
                                        .sum()));
            }
        }
        return total.timeout(WAIT_MS, TimeUnit.MILLISECONDS).otherwise(0L);
    }

    /**
     * Counts the messages of delayed exchanges. Messages move from there through outboxes into queues, and are counted
     * in that order, so that none is missed while it moves.
     */
    private Future<Long> delayed(TenantRecord tenant) {
        Surveys surveys = new Surveys(state, shards);
        Future<Long> total = Future.succeededFuture(0L);
        for (GroupRecord group : tenant.homeGroups().values()) {
            if (group.ready() && !ShardNumbers.isMemoryShard(group.shard())) {
                total = total.compose(
                        sum -> surveys.count(group, QueueSurvey.Subject.DELAYED).map(more -> sum + more));
            }
        }
        return total;
    }

    private Future<TenantContents> inOutboxes(TenantRecord tenant) {
        return !state.has(FormatFeature.KEPT_RESULTS)
                ? Future.succeededFuture(TenantContents.NONE)
                : OutboxedMessages.loads(tenant, List.of(), state, shards)
                        .map(loads -> new TenantContents(
                                loads.stream()
                                        .mapToLong(OutboxLoads.Load::messages)
                                        .sum(),
                                loads.stream()
                                        .mapToLong(OutboxLoads.Load::bytes)
                                        .sum()));
    }

    private Future<TenantContents> addQueues(TenantContents before, GroupRecord group, List<QueueId> ids) {
        if (ids.isEmpty()) {
            return Future.succeededFuture(before);
        }
        int end = Math.min(ids.size(), QUEUES_PER_QUERY);
        return shards.stats(group.shard(), ids.subList(0, end))
                .compose(reports -> addReports(before, group, reports))
                .compose(sum -> addQueues(sum, group, ids.subList(end, ids.size())));
    }

    /**
     * Adds the queues' statistics to the sum. For queues with scheduled or prepared messages it gets the bytes from a
     * survey, since only that includes them.
     */
    private Future<TenantContents> addReports(TenantContents before, GroupRecord group, Map<Long, Report> reports) {
        TenantContents sum = before;
        List<QueueSurvey.Proposed> deferring = new ArrayList<>();
        for (Map.Entry<Long, Report> each : reports.entrySet()) {
            QueueDetails details = each.getValue().details();
            long deferred = details.deferredMessages();
            long forwarding = state.has(FormatFeature.KEPT_RESULTS)
                    ? 0
                    : details.figures().getOrDefault("forwarding", 0L);
            sum = sum.plus(
                    messages(details) + forwarding + deferred,
                    deferred > 0 ? 0 : details.stats().bytes());
            if (deferred > 0) {
                deferring.add(QueueSurvey.Proposed.unchanged(each.getKey()));
            }
        }
        TenantContents counted = sum;
        return deferring.isEmpty()
                ? Future.succeededFuture(counted)
                : new Surveys(state, shards)
                        .some(group, deferring)
                        .map(survey -> counted.plus(
                                0,
                                survey.queues().stream()
                                        .mapToLong(QueueSurvey.Surveyed::bytes)
                                        .sum()));
    }

    private Future<TenantContents> addLocals(TenantContents before, GroupRecord group, String after) {
        LocalsPage.Query query =
                new LocalsPage.Query(group.id(), /* ofPresences= */ false, after, /* afterId= */ 0, QUEUES_PER_QUERY);
        return shards.ask(group.shard(), ShardQuestion.LOCALS, query)
                .map(LocalsPage::queues)
                .compose(rows -> {
                    TenantContents sum = before;
                    for (LocalsPage.TemporaryQueueRow row : rows) {
                        sum = sum.plus(row.waiting() + row.unacked(), row.bytes());
                    }
                    return rows.size() < QUEUES_PER_QUERY
                            ? Future.succeededFuture(sum)
                            : addLocals(sum, group, rows.get(rows.size() - 1).name());
                });
    }

    static long messages(QueueDetails queue) {
        QueueStats stats = queue.stats();
        return queue.figures().containsKey("nextOffset")
                ? queue.streamMessages()
                : stats.ready()
                        + stats.delayed()
                        + stats.unacked()
                        + queue.figures().getOrDefault("retained", 0L);
    }
}
