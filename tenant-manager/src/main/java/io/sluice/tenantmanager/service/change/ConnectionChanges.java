package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.permission.ApiKeyAccess;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/** Builds the {@link ChangeOrder} that closes the connection of a client. */
public final class ConnectionChanges {
    private ConnectionChanges() {}

    /**
     * @param close closes the connection with the given reason for the client, and completes with false if there is no
     *     such connection
     */
    public static ChangeOrder close(TenantRecord tenant, String id, Function<String, Future<Boolean>> close) {
        Refused unknown = Refused.notFound("tenant '" + tenant.name() + "' has no connection '" + id + "' now");
        return new ChangeOrder.Direct(
                new Note("close connection", tenant.name() + ":" + id, ""),
                key -> ApiKeyAccess.denied(key, List.of()),
                null,
                null,
                requester -> close.apply("the connection was closed by " + requester.auditName())
                        .map(closed -> closed ? DirectResult.CHANGED : DirectResult.of(unknown)));
    }
}
