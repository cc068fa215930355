package io.sluice.gateway.testkit;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.frame.FrameType.Sender;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.vertx.core.Future;

/** Checks the permissions of a change, and records nothing. */
public final class FakeRoutingGuard implements RoutingGuard {
    @Override
    public Future<Answer> change(QueueAdmin.Caller caller, String group, RoutingChange change, Sender send) {
        String denied = RoutingAccess.denied(caller.key(), group, change);
        return denied == null
                ? send.sendUnless(RoutingAccess.deniedAnew(caller.key(), group, change))
                : Future.succeededFuture(Answer.refused(ErrorCode.FORBIDDEN, denied));
    }
}
