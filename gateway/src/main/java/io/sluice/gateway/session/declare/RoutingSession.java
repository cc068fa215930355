package io.sluice.gateway.session.declare;

import io.sluice.gateway.session.scope.OpenRequests;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardCall;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;

/**
 * Checks one session's changes of exchanges and bindings, and sends them to their shards.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class RoutingSession {
    private final SessionScope scope;
    private final OpenRequests requests;

    public RoutingSession(SessionScope scope) {
        this.scope = scope;
        this.requests = new OpenRequests(scope);
    }

    /**
     * Checks a change in the queue group {@code name}. When the tenant's rate of operations allows, passes it through
     * the {@link RoutingGuard}, which checks permissions and writes the audit log, to the group's shard. A refusal is
     * thrown or fails the future.
     *
     * @param group null if the tenant has no group of that name
     */
    public Future<Void> change(String name, RoutingChange change, @Nullable GroupView group) {
        scope.require(Features.EXCHANGES, "CHANGE_ROUTING");
        String problem = change.problem();
        if (change.feature() == FormatFeature.POLICIES) {
            throw Refusal.of(ErrorCode.FORBIDDEN, "a client cannot change policies: use the admin API");
        } else if (!scope.clusterAllows(change.feature())) {
            throw Refusal.of(
                    ErrorCode.CONFLICT, "not all nodes allow this type of exchange yet: " + FormatVersion.REMEDY);
        } else if (problem != null) {
            throw Refusal.of(ErrorCode.TOO_LARGE, problem);
        }
        QueueAdmin.Caller caller = new QueueAdmin.Caller(scope.principal, scope.peer.remoteHost());
        return requests.open(
                change.toBytes().length,
                done -> requests.chargeAndRun(() -> scope.loop
                        .node()
                        .routing()
                        .change(caller, name, change, onlyRepeats -> send(name, change, group, onlyRepeats))
                        .onSuccess(response -> done.complete(null, refusalOf(response)))));
    }

    /**
     * Sends a change that the node has admitted to the group's shard.
     *
     * @param onlyRepeats whether the shard must refuse the change if it would create an exchange or a binding
     */
    private Future<RoutingGuard.Answer> send(
            String name, RoutingChange change, @Nullable GroupView group, boolean onlyRepeats) {
        if (group == null) {
            return Future.succeededFuture(
                    RoutingGuard.Answer.refused(ErrorCode.NOT_FOUND, "there is no queue group " + name));
        }
        Route route = scope.route(group);
        Promise<RoutingGuard.Answer> response = Promise.promise();
        ShardCall.start(
                scope.shards,
                route,
                ChangeRoutingCommand.of(change, onlyRepeats),
                ShardCall.DEFAULT_MAX_REPEATS,
                event -> response.complete(
                        event instanceof ShardEvent.Failed failed
                                ? RoutingGuard.Answer.refused(failed.code(), failed.explanation())
                                : RoutingGuard.Answer.applied(event instanceof ShardEvent.RoutingApplied)));
        return response.future();
    }

    private static @Nullable Refusal refusalOf(RoutingGuard.Answer response) {
        ErrorCode code = response.refusal();
        return code == null ? null : Refusal.of(code, response.message());
    }

    public void end() {
        requests.end();
    }
}
