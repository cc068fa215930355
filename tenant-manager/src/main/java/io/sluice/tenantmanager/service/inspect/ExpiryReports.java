package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Queries the data shards for the messages that are past their expiry time but still stored, and builds an
 * {@link ExpiryReport}. Safe for any thread.
 */
public final class ExpiryReports {
    public static final String NEEDS_FORMAT =
            "an expiry hold needs format version " + FormatFeature.EXPIRY_HOLDS.since() + ": " + FormatVersion.REMEDY;

    private static final long WAIT_MS = 5_000;

    private final DataShards shards;
    private final ControlState state;

    public ExpiryReports(DataShards shards, ControlState state) {
        this.shards = shards;
        this.state = state;
    }

    /**
     * One queue of a group, or the whole group.
     *
     * @param queueId 0 for all queues of the group
     */
    public record Scope(GroupRecord group, long queueId) {
        public static List<Scope> of(TenantRecord tenant) {
            return tenant.groups().values().stream()
                    .map(group -> new Scope(group, 0))
                    .toList();
        }

        public static List<Scope> of(TenantRecord tenant, DeletedItem item) {
            return item.parts().stream()
                    .map(part -> new Scope(
                            tenant.present(part),
                            item.isGroup() ? 0 : item.queueIn(part).id()))
                    .toList();
        }
    }

    /**
     * Collects the report. The future never fails, because the request that resumes a suspended tenant includes a
     * report, and an unavailable shard must not fail that request.
     */
    public Future<ExpiryReport> report(List<Scope> scopes) {
        if (!state.has(FormatFeature.EXPIRY_HOLDS)) {
            return Future.succeededFuture(new ExpiryReport(List.of(), false));
        }
        Collection<ExpiryPage.Row> rows = new ConcurrentLinkedQueue<>();
        return sequentially(scopes, scope -> collect(scope, 0, rows).timeout(WAIT_MS, TimeUnit.MILLISECONDS))
                .transform(asked -> Future.succeededFuture(new ExpiryReport(List.copyOf(rows), asked.succeeded())));
    }

    private Future<Void> collect(Scope scope, long afterQueueId, Collection<ExpiryPage.Row> rows) {
        return shards.ask(
                        scope.group.shard(), ShardQuestion.EXPIRY, new ExpiryPage.Query(scope.group.id(), afterQueueId))
                .compose(page -> {
                    page.rows().stream()
                            .filter(row -> scope.queueId == 0 || row.queueId() == scope.queueId)
                            .forEach(row -> rows.add(row.withGroupName(scope.group.name())));
                    return page.lastQueueId() == 0
                            ? Future.succeededFuture()
                            : collect(scope, page.lastQueueId(), rows);
                });
    }

    /** Runs the step for one scope at a time, and stops at the first failure. */
    public static Future<Void> sequentially(List<Scope> scopes, Function<Scope, Future<Void>> step) {
        return Future.future(done -> next(scopes.iterator(), step, done));
    }

    /** Runs the step for the next scope. A chain of futures would need a stack as deep as the number of groups. */
    private static void next(Iterator<Scope> scopes, Function<Scope, Future<Void>> step, Promise<Void> done) {
        if (scopes.hasNext()) {
            step.apply(scopes.next()).onFailure(done::fail).onSuccess(one -> next(scopes, step, done));
        } else {
            done.complete();
        }
    }
}
