package io.sluice.tenantmanager.rest.request;

import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the matching temporary queues in several queue groups, for {@link QueueList}. A <em>temporary queue</em> is
 * created by a client and stored only in its group's data shard, so the shards must be queried. It requests one page at
 * a time, since each query blocks a shard briefly. A shard that fails to respond is <em>silent</em>, and gets no
 * further query.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
public final class TemporaryQueueWalk {
    private static final int QUEUES_PER_QUERY = 100;
    private static final int MAX_EXAMINED = 100_000;
    private static final int EXAMINED_PER_OPERATION = 10;

    private final DataShards shards;
    private final Predicate<QueuePath> wanted;
    private final int maxCount;
    private final ArrayDeque<Start> waiting = new ArrayDeque<>();
    private final List<QueuePath> found = new ArrayList<>();
    private final Set<Integer> silent = new HashSet<>();
    private final Promise<List<QueuePath>> done = Promise.promise();
    private int examinedCount;
    private int queryCount;

    private record Start(TenantRecord tenant, GroupRecord group, String after) {}

    TemporaryQueueWalk(DataShards shards, Predicate<QueuePath> wanted, int maxCount) {
        this.shards = shards;
        this.wanted = wanted;
        this.maxCount = maxCount;
    }

    /**
     * Adds a group to search, from the first queue whose name follows {@code after}. A group that is not ready is
     * skipped.
     */
    void add(TenantRecord tenant, GroupRecord group, String after) {
        if (group.ready()) {
            waiting.add(new Start(tenant, group, after));
        }
    }

    /**
     * Returns the matches, in the order in which their groups were added. It stops after the page that reaches
     * {@code maxCount}, so there may be more than that. The future never fails.
     */
    Future<List<QueuePath>> run() {
        proceed();
        return done.future();
    }

    private void proceed() {
        while (!waiting.isEmpty() && found.size() < maxCount && examinedCount < MAX_EXAMINED) {
            Start start = waiting.remove();
            if (!isSilent(start.group)) {
                queryCount++;
                Future<List<LocalsPage.TemporaryQueueRow>> page =
                        TemporaryQueueLookup.page(shards, start.group, start.after, QUEUES_PER_QUERY);
                if (!page.isComplete()) {
                    page.onComplete(answer -> {
                        take(start, answer);
                        proceed();
                    });
                    return;
                }
                take(start, page);
            }
        }
        done.complete(found);
    }

    private void take(Start start, AsyncResult<List<LocalsPage.TemporaryQueueRow>> answer) {
        if (answer.failed()) {
            silent.add(start.group.shard());
            return;
        }
        List<LocalsPage.TemporaryQueueRow> rows = answer.result();
        examinedCount += rows.size();
        rows.stream()
                .filter(row -> !start.group.queues().containsKey(row.name()))
                .map(row -> QueuePath.ofTemporary(start.tenant, start.group, row))
                .filter(wanted)
                .forEach(found::add);
        if (rows.size() == QUEUES_PER_QUERY) {
            waiting.addFirst(new Start(
                    start.tenant, start.group, rows.get(QUEUES_PER_QUERY - 1).name()));
        }
    }

    boolean isSilent(GroupRecord group) {
        return silent.contains(group.shard());
    }

    Set<Integer> silentShards() {
        return Set.copyOf(silent);
    }

    /**
     * Returns whether all queried shards responded and the search stayed below {@link #MAX_EXAMINED}, so that it
     * skipped no match.
     */
    boolean isComplete() {
        return silent.isEmpty() && examinedCount < MAX_EXAMINED;
    }

    /** Returns how many tokens of the tenant's operations rate the search takes. */
    int operationCount() {
        return queryCount + examinedCount / EXAMINED_PER_OPERATION;
    }
}
