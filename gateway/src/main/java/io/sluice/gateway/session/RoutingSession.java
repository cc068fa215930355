package io.sluice.gateway.session;

import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardCall;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.ChangeRouting;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.RoutingChanged;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RoutingDoor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;

/** One client's changes of exchanges and bindings. <em>Confined to:</em> the connection's event loop. */
final class RoutingSession {
    private final SessionScope scope;
    private final OpenRequests requests;

    RoutingSession(SessionScope scope) {
        this.scope = scope;
        this.requests = new OpenRequests(scope);
    }

    /** @param group null if the tenant has none of that name */
    void change(ChangeRouting request, @Nullable GroupView group) {
        int id = request.requestId();
        if (!scope.supports(id, request)) {
            return;
        }
        FormatFeature feature = request.change().feature();
        if (feature == FormatFeature.POLICIES) {
            scope.refuse(id, ErrorCode.FORBIDDEN, "a client cannot change policies: use the admin API");
            return;
        }
        if (!feature.isIn(scope.loop.directory().version())) {
            scope.refuse(id, ErrorCode.CONFLICT, "not all nodes know this type of exchange yet: finish their upgrade");
            return;
        }
        String problem = request.change().problem();
        if (problem != null) {
            scope.refuse(id, ErrorCode.TOO_LARGE, problem);
            return;
        }
        long bytes = request.change().toBytes().length;
        if (requests.open(id, bytes)) {
            QueueAdmin.Caller caller = new QueueAdmin.Caller(scope.principal, scope.peer.remoteHost());
            requests.paced(() -> scope.loop
                    .routing()
                    .change(caller, request.group(), request.change(), onlyRepeats -> send(request, group, onlyRepeats))
                    .onSuccess(answer -> requests.answer(bytes, frame(id, answer))));
        }
    }

    private Future<RoutingDoor.Answer> send(ChangeRouting request, @Nullable GroupView group, boolean onlyRepeats) {
        if (group == null) {
            return Future.succeededFuture(
                    RoutingDoor.Answer.refused(ErrorCode.NOT_FOUND, "there is no queue group " + request.group()));
        }
        Route route =
                scope.shards.routes().of(scope.principal.tenantId(), group.name(), group.groupId(), group.shard());
        Promise<RoutingDoor.Answer> answer = Promise.promise();
        ShardCall.start(
                scope.shards,
                route,
                ChangeRoutingCommand.of(request.change(), onlyRepeats),
                ShardCall.FOR_A_WHILE,
                event -> answer.complete(
                        event instanceof ShardEvent.Failed failed
                                ? RoutingDoor.Answer.refused(failed.code(), failed.message())
                                : RoutingDoor.Answer.applied(event instanceof ShardEvent.RoutingApplied)));
        return answer.future();
    }

    private static Frame frame(int id, RoutingDoor.Answer answer) {
        ErrorCode refusal = answer.refusal();
        return refusal == null ? new RoutingChanged(id) : new Failure(id, refusal, answer.message());
    }

    void end() {
        requests.end();
    }
}
