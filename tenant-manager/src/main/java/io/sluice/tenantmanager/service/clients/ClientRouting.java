package io.sluice.tenantmanager.service.clients;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.frame.FrameType.Sender;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Passes clients' changes of exchanges and bindings through {@link ChangeRequests}, which checks and audits them. Safe
 * for any thread.
 */
public record ClientRouting(ChangeRequests changes) implements RoutingGuard {
    @Override
    public Future<Answer> change(QueueAdmin.Caller caller, String group, RoutingChange change, Sender send) {
        Promise<Answer> ofShard = Promise.promise();
        ChangeOrder order = changes.shardChanges()
                .routing()
                .ofClient(caller.key().tenant(), group, change, send, ofShard::complete);
        return changes.perform(order, new Requester(caller.key(), caller.from()), PerformOptions.UNREPORTED)
                .compose(outcome -> outcome.result() instanceof ControlResult.Refused denied
                        ? Future.succeededFuture(Answer.refused(ErrorCode.FORBIDDEN, denied.message()))
                        : ofShard.future());
    }
}
