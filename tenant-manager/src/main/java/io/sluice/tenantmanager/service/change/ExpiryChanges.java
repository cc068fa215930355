package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.Direct;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.inspect.ExpiryReports;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;

/**
 * Builds the {@link ChangeOrder}s that set or release an <em>expiry hold</em>, during which no message of a queue or
 * group expires. Repeating one is harmless. Safe for any thread.
 */
public record ExpiryChanges(ControlState state, DataShards shards) {
    /**
     * Returns the order that pauses or resumes expiry. Only operators may request it.
     *
     * @param queue the address that the request names, or empty
     * @param hold true to pause, false to resume
     */
    public ChangeOrder set(TenantRecord tenant, List<ExpiryReports.Scope> scopes, String queue, boolean hold) {
        return new Direct(
                new Note(hold ? "hold expiry" : "release expiry", tenant.name(), queue),
                ChangePermissions::operatorsOnly,
                null,
                null,
                requester -> send(tenant.id(), scopes, hold)
                        .compose(made -> hold && made.refused() == null && !queue.isEmpty()
                                ? unlessMissing(scopes, queue)
                                : Future.succeededFuture(made)));
    }

    /**
     * Returns a refusal if the queue does not exist. It is called after the hold was sent. A report has a row for each
     * queue whose expiry is paused, so an empty report means that the shard has no such queue.
     */
    private Future<DirectResult> unlessMissing(List<ExpiryReports.Scope> scopes, String queue) {
        return new ExpiryReports(shards, state)
                .report(scopes)
                .map(report -> report.complete() && report.rows().isEmpty()
                        ? DirectResult.of(Refused.notFound("there is no queue " + queue))
                        : DirectResult.CHANGED);
    }

    /**
     * Returns the order that pauses expiry in a queue or group that is about to be undeleted.
     *
     * @param target the target of the audit record
     */
    public ChangeOrder holdDeleted(TenantRecord tenant, DeletedItem item, String target) {
        return new Direct(
                new Note("hold expiry", target, ""),
                key -> ChangePermissions.deniedItem(key, tenant, item),
                null,
                null,
                requester -> send(tenant.id(), ExpiryReports.Scope.of(tenant, item), true));
    }

    private Future<DirectResult> send(long tenantId, List<ExpiryReports.Scope> scopes, boolean hold) {
        return ExpiryReports.sequentially(
                        scopes,
                        scope -> shards.tell(
                                        scope.group().shard(),
                                        new HoldExpiryCommand(scope.queueId(), hold)
                                                .forGroup(
                                                        tenantId, scope.group().id()))
                                // A group that its shard does not have has no messages.
                                .map(refusal -> refusal.filter(failed -> failed.code() != ErrorCode.NOT_FOUND))
                                .compose(refusal -> refusal.isEmpty()
                                        ? Future.succeededFuture()
                                        : Future.failedFuture(refusal.get().message())))
                .map(DirectResult.CHANGED)
                .otherwise(DirectResult.of(new Refused(
                        Reason.UNAVAILABLE,
                        "",
                        "a shard did not confirm the change of expiry: send the request again")));
    }
}
