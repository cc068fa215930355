package io.sluice.gateway.session;

import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.RoutingRequest;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.ChangeRouting;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.RoutingChanged;
import io.sluice.protocol.routing.RoutingChange;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.RoutingAccess;
import org.jspecify.annotations.Nullable;

/** One client's changes of exchanges and bindings. <em>Confined to:</em> the connection's event loop. */
final class RoutingSession {
    /** One for each channel that AMQP allows. */
    private static final int MOST_OPEN = 2048;

    private static final int OVERHEAD_BYTES = 512;

    private final SessionScope scope;
    private int openCount;
    private boolean ended;

    RoutingSession(SessionScope scope) {
        this.scope = scope;
    }

    /** @param group null if the tenant has none of that name */
    void change(ChangeRouting request, @Nullable GroupView group) {
        int id = request.requestId();
        if (!scope.supports(id, request) || !scope.takeOperations(id, 1)) {
            return;
        }
        String problem = request.change().problem();
        String denied =
                problem == null ? RoutingAccess.denied(scope.principal, request.group(), request.change()) : null;
        if (problem != null) {
            scope.refuse(id, ErrorCode.TOO_LARGE, problem);
        } else if (denied != null) {
            scope.refuse(id, ErrorCode.FORBIDDEN, denied);
        } else if (group == null) {
            scope.refuse(id, ErrorCode.NOT_FOUND, "there is no queue group " + request.group());
        } else if (openCount >= MOST_OPEN) {
            scope.refuse(
                    id, ErrorCode.THROTTLED, MOST_OPEN + " changes of this connection are under way: wait for answers");
        } else {
            send(id, group, request.change());
        }
    }

    private void send(int id, GroupView group, RoutingChange change) {
        Route route =
                scope.shards.routes().of(scope.principal.tenantId(), group.name(), group.groupId(), group.shard());
        long bytes = OVERHEAD_BYTES + (long) change.toBytes().length;
        openCount++;
        scope.peer.memory().received().add(bytes);
        new RoutingRequest(scope.shards, route, change, refusal -> {
                    openCount--;
                    if (!ended) {
                        scope.peer.memory().received().add(-bytes);
                        scope.link.send(
                                refusal == null
                                        ? new RoutingChanged(id)
                                        : new Failure(id, refusal.code(), refusal.message()));
                    }
                })
                .start();
    }

    void end() {
        ended = true;
    }
}
