package io.sluice.tenantmanager.service;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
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
 * Asks the data shards what is past its time, and has them hold or release expiry. A queue id of 0 means all queues.
 * Safe for any thread.
 */
public final class ExpiryReports {
    public static final String TOO_EARLY =
            "holding expiry needs format " + FormatFeature.EXPIRY_HOLDS.since() + ": finish the upgrade of all nodes";

    private static final long WAIT_MS = 5_000;

    private final DataShards shards;
    private final ControlState state;

    public ExpiryReports(DataShards shards, ControlState state) {
        this.shards = shards;
        this.state = state;
    }

    /** For queues that are about to serve clients again. Fails only if a hold was not confirmed. */
    public Future<ExpiryReport> beforeReturn(
            long tenantId, Collection<GroupRecord> groups, long queueId, boolean hold) {
        Future<Void> held =
                hold ? set(tenantId, groups, new HoldExpiryCommand(queueId, true)) : Future.succeededFuture();
        return held.compose(done -> report(groups, queueId));
    }

    /** The same for the partitions of one queue. */
    public Future<ExpiryReport> beforeReturn(long tenantId, List<QueuePart> parts, boolean hold) {
        return PartitionCalls.each(
                        parts,
                        part -> beforeReturn(
                                tenantId, List.of(part.group()), part.queue().id(), hold))
                .map(ExpiryReport::join)
                .recover(failure -> hold
                        ? Future.failedFuture(failure)
                        : Future.succeededFuture(new ExpiryReport(List.of(), false)));
    }

    /** It may be repeated after a failure. */
    public Future<Void> set(long tenantId, Collection<GroupRecord> groups, HoldExpiryCommand command) {
        if (!state.has(FormatFeature.EXPIRY_HOLDS)) {
            return Future.failedFuture(TOO_EARLY);
        }
        return inTurn(
                groups.iterator(),
                group -> shards.tell(group.shard(), command.forGroup(tenantId, group.id()))
                        // A group that its shard does not know has no messages.
                        .map(refusal -> refusal.filter(failed -> failed.code() != ErrorCode.NOT_FOUND))
                        .compose(refusal -> refusal.isEmpty()
                                ? Future.succeededFuture()
                                : Future.failedFuture(refusal.get().message())));
    }

    /** Never fails: a silent shard must not keep a tenant out. */
    public Future<ExpiryReport> report(Collection<GroupRecord> groups, long queueId) {
        if (!state.has(FormatFeature.EXPIRY_HOLDS)) {
            return Future.succeededFuture(new ExpiryReport(List.of(), false));
        }
        Collection<ExpiryPage.Row> rows = new ConcurrentLinkedQueue<>();
        return inTurn(groups.iterator(), group -> collect(group, 0, rows).timeout(WAIT_MS, TimeUnit.MILLISECONDS))
                .transform(asked -> Future.succeededFuture(new ExpiryReport(
                        rows.stream()
                                .filter(row -> queueId == 0 || row.queueId() == queueId)
                                .toList(),
                        asked.succeeded())));
    }

    private Future<Void> collect(GroupRecord group, long afterQueueId, Collection<ExpiryPage.Row> rows) {
        return shards.expiry(group.shard(), new ExpiryPage.Query(group.id(), afterQueueId))
                .compose(page -> {
                    page.rows().forEach(row -> rows.add(row.in(group.name())));
                    return page.lastQueueId() == 0
                            ? Future.succeededFuture()
                            : collect(group, page.lastQueueId(), rows);
                });
    }

    private static Future<Void> inTurn(Iterator<GroupRecord> groups, Function<GroupRecord, Future<Void>> step) {
        return Future.future(done -> next(groups, step, done));
    }

    /** A chain of futures would take a stack as deep as the number of groups. */
    private static void next(
            Iterator<GroupRecord> groups, Function<GroupRecord, Future<Void>> step, Promise<Void> done) {
        if (groups.hasNext()) {
            step.apply(groups.next()).onFailure(done::fail).onSuccess(one -> next(groups, step, done));
        } else {
            done.complete();
        }
    }
}
