package io.sluice.gateway.session.declare;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.OpenRequests;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardCall;
import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the queue declarations of one session, and sends them to their shards. A declaration inspects, creates, purges
 * or deletes a queue.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class DeclareSession {
    private final SessionScope scope;
    private final OpenRequests requests;

    /** The fields of one DECLARE request. */
    public record Declare(DeclareAction action, String queue, int conditions, LocalQueueSpec spec) {}

    public DeclareSession(SessionScope scope) {
        this.scope = scope;
        this.requests = new OpenRequests(scope);
    }

    /**
     * Checks a declaration, and sends it when the tenant's rate of operations allows. For an exclusive queue, first
     * claims a session state in the group if the connection has none. Refusals of the gateway's own checks are thrown.
     */
    public Future<DeclareResult> declare(Declare declare) {
        scope.require(Features.PRESENCES, "DECLARE");
        QueueAddress queue = QueueAddress.parse(declare.queue());
        if (queue == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, String.valueOf(QueueAddress.problem(declare.queue())));
        }
        TenantView tenant = scope.tenant();
        GroupView group = tenant == null ? null : tenant.group(queue.group());
        boolean whole = Partitions.numberIn(queue.group()) == Partitions.ALL;
        String problem = declare.spec().problem(queue.queue());
        problem = problem == null ? DeadLetterRoute.problem(declare.spec().options()) : problem;
        String denied = RoutingAccess.denied(
                scope.principal, queue.group(), declare.spec().options().toMap());
        if (!permits(declare.action(), queue)) {
            throw Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "API key " + scope.principal.keyName() + " needs the permission manage:" + queue + " for this");
        } else if (denied != null) {
            throw Refusal.of(ErrorCode.FORBIDDEN, denied);
        } else if (tenant == null || group == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "there is no queue group " + queue.group());
        } else if (!whole && !group.queues().containsKey(queue.queue())) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "there is no partition " + queue);
        } else if (!whole && (declare.action() == DeclareAction.DELETE || declare.action() == DeclareAction.PURGE)) {
            throw Refusal.of(
                    ErrorCode.FORBIDDEN, queue + " is one partition: purge or delete the queue by its plain name");
        } else if (problem != null) {
            throw Refusal.of(ErrorCode.BAD_FRAME, problem);
        }
        boolean mayCreate =
                declare.action() == DeclareAction.MAKE || declare.conditions() == DeclareAction.MAKE_IF_EXPIRING;
        int remainingQuota = mayCreate ? remainingQueueQuota(tenant) : 0;
        return requests.open(sizeBytes(declare), done -> {
            Runnable send = () -> send(declare, group, queue, remainingQuota, event -> respond(declare, event, done));
            Future<?> sessionState =
                    createsExclusive(declare) ? scope.sessionStates.claimIfAbsent(group) : Future.succeededFuture();
            sessionState.onComplete(claimed -> requests.chargeAndRun(send), done::fail);
        });
    }

    /** Returns whether the API key may attempt the action. The shard checks the rest, which depends on the queue. */
    private boolean permits(DeclareAction action, QueueAddress queue) {
        Permissions permissions = scope.principal.permissions();
        boolean inspects = action == DeclareAction.INSPECT || action == DeclareAction.MAKE;
        return permissions.mayManage(queue.group(), queue.queue())
                || permissions.mayConsume(queue.group(), queue.queue())
                || inspects && permissions.mayPublish(queue.group(), queue.queue());
    }

    /**
     * Returns how many temporary queues the tenant's quota of queues leaves beside its defined queues;
     * {@code Integer.MAX_VALUE} without a quota.
     */
    private static int remainingQueueQuota(TenantView tenant) {
        long quota = tenant.limits().queues();
        long defined = tenant.queueCount();
        return quota < 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, Math.max(0, quota - defined));
    }

    private static long sizeBytes(Declare declare) {
        return 2L
                * (TextHeap.bytes(declare.spec().note())
                        + declare.spec().options().toBytes().length);
    }

    private static boolean createsExclusive(Declare declare) {
        return declare.action() == DeclareAction.MAKE && declare.spec().exclusive();
    }

    private void send(
            Declare declare, GroupView group, QueueAddress queue, int remainingQuota, Consumer<ShardEvent> response) {
        String name = queue.queue();
        boolean whole = Partitions.numberIn(queue.group()) == Partitions.ALL;
        Permissions permissions = scope.principal.permissions();
        boolean manages = permissions.mayManage(group.name(), name)
                || createsExclusive(declare) && permissions.mayConsume(group.name(), name);
        DeclareCommand command = new DeclareCommand(
                declare.action(),
                name,
                declare.conditions(),
                manages && creationDenial(declare) == null,
                scope.sessionStates.senderIn(group.name()),
                remainingQuota,
                declare.spec());
        Route route = scope.shards.routes().find(scope.principal.tenantId(), group.groupId());
        if (route == null) {
            response.accept(new ShardEvent.Failed(
                    0, command.type(), ErrorCode.NOT_FOUND, "queue group " + group.name() + " was deleted"));
            return;
        }
        QueueView view = group.queues().get(name);
        PartitionedQueue partitioned = view == null
                ? null
                : PartitionedQueue.of(
                        scope, new QueueRef(group.name(), name, group.shard(), group.groupId(), view.queueId(), whole));
        if (partitioned == null) {
            ShardCall.start(scope.shards, route, command, ShardCall.DEFAULT_MAX_REPEATS, response);
        } else {
            new MergedDeclare(scope, response).send(partitioned, command);
        }
    }

    private void respond(Declare declare, ShardEvent event, Promise<DeclareResult> done) {
        if (event instanceof ShardEvent.Declared declared) {
            done.complete(new DeclareResult(
                    declared.created(), declared.local(), declared.messages(), declared.consumers(), declared.spec()));
        } else if (event instanceof ShardEvent.Failed failed) {
            String denial = failed.code() == ErrorCode.FORBIDDEN ? creationDenial(declare) : null;
            done.fail(denial == null ? Refusal.of(failed) : Refusal.of(failed.code(), denial));
        }
    }

    /** Returns why the API key may use an existing queue with these options, but not create one; or null. */
    private @Nullable String creationDenial(Declare declare) {
        QueueAddress queue = QueueAddress.of(declare.queue());
        return RoutingAccess.deniedAnew(
                scope.principal,
                queue.group(),
                queue.queue(),
                QueueOptions.DEFAULT,
                declare.spec().options());
    }

    public void end() {
        requests.end();
    }
}
