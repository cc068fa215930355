package io.sluice.gateway.testkit;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.api.RoutingDoor;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Checks the permissions of a change, and records nothing. */
public final class FakeRoutingDoor implements RoutingDoor {
    @Override
    public Future<Answer> change(
            QueueAdmin.Caller caller, String group, RoutingChange change, Supplier<Future<Answer>> send) {
        String denied = RoutingAccess.denied(caller.key(), group, change);
        return denied == null ? send.get() : Future.succeededFuture(Answer.refused(ErrorCode.FORBIDDEN, denied));
    }
}
