package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/** Declares, purges and deletes queues for one connection. */
final class QueueMethods {
    private static final DeclareResult REPLY_QUEUE = new DeclareResult(
            /* created= */ false, /* temporary= */ true, /* messages= */ 0, /* consumers= */ 1, LocalQueueSpec.NONE);
    private static final int MAX_REMEMBERED = 32;

    private final VirtualHost host;
    private final GatewayRequests requests;
    private final QueueAdmin admin;
    private final DirectReplies replies;

    /** The last temporary queues with a delivery limit that it has seen. Only their shard knows their options. */
    private final ArrayDeque<String> countingLocals = new ArrayDeque<>(1);

    private boolean hasSessionState;
    /** Clients bind a queue right after they declare it, so remembering one saves most checks of the owner. */
    private String lastOwned = "";

    QueueMethods(VirtualHost host, GatewayRequests requests, QueueAdmin admin, DirectReplies replies) {
        this.host = host;
        this.requests = requests;
        this.admin = admin;
        this.replies = replies;
    }

    private Future<DeclareResult> inspect(String queue) {
        return ask(DeclareAction.INSPECT, queue, 0, LocalQueueSpec.NONE);
    }

    private Future<DeclareResult> ask(DeclareAction action, String queue, int conditions, LocalQueueSpec spec) {
        return requests.ask(session -> session.declare(action, host.address(queue), conditions, spec));
    }

    Future<DeclareResult> find(String queue) {
        if (queue.startsWith(ReplyNames.PSEUDO_QUEUE)) {
            return replies.mayExist(queue)
                    ? Future.succeededFuture(REPLY_QUEUE)
                    : Future.failedFuture(host.missing(queue));
        }
        return host.about(queue, inspect(queue)).onSuccess(now -> remember(queue, now));
    }

    private void remember(String queue, DeclareResult now) {
        countingLocals.remove(queue);
        if (now.temporary() && VirtualHost.tellsCounts(now.spec().options())) {
            countingLocals.add(queue);
        }
        if (countingLocals.size() > MAX_REMEMBERED) {
            countingLocals.remove();
        }
    }

    /** Adds {@code x-delivery-count} where a quorum queue would. */
    RabbitMessage counted(RabbitMessage message, String queue, int deliveryCount) {
        if (deliveryCount <= 1) {
            return message;
        }
        QueueView view = host.defined(queue);
        boolean tells = view == null ? countingLocals.contains(queue) : VirtualHost.tellsCounts(view.options());
        return tells ? message.withHeader("x-delivery-count", deliveryCount - 1L) : message;
    }

    /** Fails if the queue is exclusive to another connection. */
    Future<?> checkOwner(String queue) {
        return queue.equals(lastOwned) || host.defined(queue) != null
                ? Future.succeededFuture()
                : host.about(queue, inspect(queue).recover(Refusal.on(ErrorCode.NOT_FOUND, Future::succeededFuture)));
    }

    Future<DeclareResult> declare(QueueDeclaration wanted) {
        String queue = wanted.name();
        boolean reserved = queue.startsWith("amq.") && !wanted.serverNamed();
        hasSessionState |= wanted.spec().exclusive();
        Future<DeclareResult> declared = wanted.isLocal() && !reserved
                ? ask(DeclareAction.MAKE, queue, 0, wanted.spec())
                : findOrMakeExpiring(wanted, reserved)
                        .recover(Refusal.on(ErrorCode.NOT_FOUND, () -> define(wanted, reserved)));
        return host.about(queue, declared)
                .onSuccess(now -> remember(queue, now))
                .map(now -> compared(wanted, now));
    }

    /**
     * A policy with {@code expires} makes a new queue local, as {@code x-expires} does. Only the shard knows policies.
     */
    private Future<DeclareResult> findOrMakeExpiring(QueueDeclaration wanted, boolean reserved) {
        String queue = wanted.name();
        boolean mayBeLocal = !reserved
                && host.defined(queue) == null
                && FormatFeature.POLICIES.isIn(host.directory().version())
                && wanted.spec().problem(MappedNames.queue(queue)) == null;
        return mayBeLocal
                ? ask(DeclareAction.INSPECT, queue, DeclareAction.MAKE_IF_EXPIRING, wanted.spec())
                : inspect(queue);
    }

    private Future<DeclareResult> define(QueueDeclaration wanted, boolean reserved) {
        if (reserved) {
            throw ReplyCode.ACCESS_REFUSED.because(
                    "queue name '" + wanted.name() + "' contains reserved prefix 'amq.*'");
        }
        Future<Void> created = create(wanted);
        if (wanted.hasTimeout()) {
            // A timeout can need further permissions, and earlier releases created the queue without one.
            created = created.recover(Refusal.on(ErrorCode.FORBIDDEN, () -> create(wanted.withoutTimeout())));
        }
        return created.recover(Refusal.on(ErrorCode.ALREADY_EXISTS, Future::succeededFuture))
                .compose(made -> inspect(wanted.name()));
    }

    private Future<Void> create(QueueDeclaration wanted) {
        return requests.administer(
                () -> admin.create(host.caller(), QueueAddress.of(host.address(wanted.name())), wanted.settings()));
    }

    private DeclareResult compared(QueueDeclaration wanted, DeclareResult now) {
        if (wanted.spec().exclusive() != now.spec().exclusive()) {
            throw host.locked(wanted.name());
        }
        if (!now.created()) {
            QueueView view = now.temporary() ? null : host.defined(wanted.name());
            wanted.compare(
                    view == null ? now.spec().note() : view.labels().getOrDefault(QueueDeclaration.LABEL, ""),
                    host.describe(wanted.name()));
        }
        // A name of the client's choice could be another connection's by the time of the binding.
        if (wanted.serverNamed()
                || wanted.spec().exclusive()
                        && !wanted.spec().autoDelete()
                        && wanted.spec().idleMs() == 0) {
            lastOwned = wanted.name();
        }
        return now;
    }

    Future<MethodResponse> purge(String queue, boolean noWait) {
        return host.about(queue, ask(DeclareAction.PURGE, queue, 0, LocalQueueSpec.NONE))
                .map(purged ->
                        new MethodResponse(MethodId.QUEUE_PURGE_OK, out -> out.u32(purged.messages())).unless(noWait));
    }

    Future<MethodResponse> delete(String queue, FieldReader.Bits flags) {
        boolean ifEmpty = flags.at(1);
        int conditions = (flags.at(0) ? DeclareAction.IF_UNUSED : 0) | (ifEmpty ? DeclareAction.IF_EMPTY : 0);
        String address = host.address(queue);
        lastOwned = queue.equals(lastOwned) ? "" : lastOwned;
        Supplier<Future<DeclareResult>> check = () -> ask(DeclareAction.DELETE, queue, conditions, LocalQueueSpec.NONE);
        // A check keeps the queue empty for a few seconds only, so each attempt has its own.
        Supplier<Future<Verdict>> attempt = () -> (ifEmpty ? check.get() : Future.succeededFuture())
                .compose(empty -> admin.delete(host.caller(), QueueAddress.of(address)));
        Future<Long> count = check.get()
                .compose(found -> found.temporary()
                        ? Future.succeededFuture(found.messages())
                        : requests.administer(attempt).map(found.messages()))
                .recover(Refusal.on(ErrorCode.NOT_FOUND, () -> Future.succeededFuture(0L)));
        return host.about(queue, count)
                .map(messages ->
                        new MethodResponse(MethodId.QUEUE_DELETE_OK, out -> out.u32(messages)).unless(flags.at(2)));
    }

    Future<Void> dropExclusive() {
        return hasSessionState
                ? requests.ask(session -> session.changeSessionState(host.group(), SessionStateChange.END))
                : Future.succeededFuture();
    }
}
