package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the queues of one connection, and holds its session state, which owns client id and temporary queues. */
final class Destinations {
    /**
     * Label of a work queue that was made for {@code ADDRESS::QUEUE}: it is that queue, and gets its address's sends.
     */
    private static final String MEMBER = "amqp.queue";

    /** Label of a work queue whose first client asked for no form. In Artemis it would be a topic. */
    private static final String GUESSED = "amqp.form";

    /** What a link does with its address. */
    enum Use {
        SEND,
        RECEIVE,
        /** Receives through a durable or shared subscription. */
        SUBSCRIBE
    }

    /** Of addresses that name none. */
    final String group;

    private final AmqpConnection connection;
    final QueueMaker maker;
    private final GatewayRequests requests;
    private final QueueAdmin.Caller caller;
    private boolean present;

    /** @param hostname of the client's open, in which RabbitMQ's clients name their vhost */
    Destinations(AmqpConnection connection, boolean isJms, String hostname) {
        this.connection = connection;
        this.maker = new QueueMaker(connection, isJms);
        this.requests = connection.gateway.requests;
        this.caller = connection.gateway.caller();
        String vhosts = "vhost:" + caller.key().tenant() + "/";
        this.group = hostname.startsWith(vhosts) ? hostname.substring(vhosts.length()) : AmqpAddress.DEFAULT_GROUP;
        if (!Names.isValid(group)) {
            throw new AmqpFault(AmqpFault.INVALID_FIELD, "the vhost names no valid group: use vhost:TENANT/GROUP");
        }
    }

    AmqpAddress parse(@Nullable String address, @Nullable GroupForm wanted) {
        return AmqpAddress.parse(
                omitsParameters(address) ? AddressParameters.of(address).plainAddress() : address, wanted, group);
    }

    /**
     * Whether the address has parameters that are not part of its name. Up to format version 6 they were. They still
     * are if a queue has that name, and in {@code ADDRESS::QUEUE}, since messages may wait under the whole name.
     */
    boolean omitsParameters(@Nullable String address) {
        if (!AddressParameters.of(address).hasKnown()
                || !FormatFeature.ADDRESS_PARAMETERS.isIn(
                        connection.node.directory().version())) {
            return false;
        }
        AmqpAddress whole = AmqpAddress.parse(address, null, group);
        return whole.member().isEmpty() && maker.defined(whole.queue()) == null;
    }

    /** Completes with false if the key has no access to the group of client ids, or the tenant no room for it. */
    Future<Boolean> claim(String clientId) {
        return maker.makeGroup(group)
                .compose(made -> requests.ask(
                        session -> session.claim(group, clientId, ClaimMode.REFUSE, /* expiryMs= */ 0, null)))
                .onSuccess(claimed -> present = true)
                .map(true)
                .recover(Refusal.on(ErrorCode.QUOTA_EXCEEDED, () -> Future.succeededFuture(false)))
                .recover(Refusal.on(ErrorCode.FORBIDDEN, () -> Future.succeededFuture(false)));
    }

    Future<Void> leave() {
        return present
                ? requests.ask(session -> session.changeSessionState(group, SessionStateChange.END))
                : Future.succeededFuture();
    }

    /** A missing queue is made, if the key may manage it. A sender also finds a temporary one that has ended. */
    Future<FoundQueue> find(AmqpAddress address, Use use) {
        Future<FoundQueue> found = findOrMake(address, use);
        return use == Use.SEND
                ? found.onFailure(cause -> connection.core.countRejected(AmqpFault.codeOf(cause), 1))
                : found;
    }

    private Future<FoundQueue> findOrMake(AmqpAddress address, Use use) {
        QueueAddress queue = address.queue();
        Permissions may = caller.key().permissions();
        boolean sends = use == Use.SEND;
        if (!(sends ? may.mayPublish(queue.group(), queue.queue()) : may.mayConsume(queue.group(), queue.queue()))) {
            return Future.failedFuture(AmqpFault.of(
                    ErrorCode.FORBIDDEN,
                    "API key " + caller.key().keyName() + " may not " + (sends ? "publish to " : "consume ") + queue));
        }
        QueueView defined = maker.defined(queue);
        if (defined != null) {
            return Future.succeededFuture(defined).compose(view -> resolve(address, use, view));
        }
        if (sends && address.isTemporary()) {
            return Future.succeededFuture(FoundQueue.ofOthers(address));
        }
        return inspect(queue)
                .recover(
                        Refusal.on(ErrorCode.NOT_FOUND, () -> make(address, use).compose(made -> inspect(queue))))
                .compose(declared -> declared.temporary()
                        ? Future.succeededFuture(FoundQueue.of(
                                address,
                                declared.spec().options(),
                                declared.spec().exclusive()))
                        : maker.awaitDefined(queue).compose(view -> resolve(address, use, view)))
                .recover(cause -> sends && Refusal.is(cause, ErrorCode.CONFLICT)
                        ? Future.succeededFuture(FoundQueue.ofOthers(address))
                        : Future.failedFuture(cause));
    }

    /** As they are now; the default ones for a temporary queue. */
    QueueOptions optionsOf(QueueAddress queue) {
        QueueView view = maker.defined(queue);
        return view == null ? QueueOptions.DEFAULT : view.options();
    }

    private Future<FoundQueue> resolve(AmqpAddress address, Use use, QueueView view) {
        FoundQueue found = FoundQueue.of(address, view.options(), false);
        if (!found.isWorkQueue()) {
            return Future.succeededFuture(found);
        }
        if (!address.member().isEmpty()) {
            boolean isSame = address.isOwnMember()
                    || MappedNames.queue(address.member()).equals(view.labels().get(MEMBER));
            return isSame ? Future.succeededFuture(found) : findOrMake(address.memberQueue(), use);
        } else if (use == Use.SUBSCRIBE
                && address.form() == null
                && view.labels().containsKey(GUESSED)) {
            throw new AmqpFault(
                    AmqpFault.NOT_ALLOWED,
                    found.queue() + " was created as a work queue, so subscriptions would share its messages:"
                            + " set its option form to topic, or receive from queue://" + found.queue());
        }
        return Future.succeededFuture(found);
    }

    private Future<Void> make(AmqpAddress address, Use use) {
        boolean plain = address.member().isEmpty();
        GroupForm form = address.form();
        if (form == null) {
            form = (plain ? use == Use.SUBSCRIBE : !address.isOwnMember()) ? GroupForm.TOPIC : GroupForm.WORK;
        }
        Map<String, @Nullable String> labels = new HashMap<>();
        if (form == GroupForm.WORK && !plain) {
            labels.put(MEMBER, MappedNames.queue(address.member()));
        } else if (form == GroupForm.WORK && address.form() == null) {
            labels.put(GUESSED, "guessed");
        }
        return maker.make(address, form, labels);
    }

    private Future<DeclareResult> inspect(QueueAddress queue) {
        return requests.ask(
                session -> session.declare(DeclareAction.INSPECT, queue.toString(), 0, LocalQueueSpec.NONE));
    }

    /** Never fails: in doubt, the queue exists. */
    Future<Boolean> hasEnded(QueueAddress queue) {
        return inspect(queue).map(false).otherwise(cause -> Refusal.is(cause, ErrorCode.NOT_FOUND));
    }

    /** Makes the subscription that a sender names, so that it keeps the messages for its first consumer. */
    Future<FoundQueue> prepare(FoundQueue target) {
        String name = target.subscription();
        if (name.isEmpty()
                || target.options().get(QueueOption.SUBSCRIPTIONS).entries().containsKey(name)) {
            return Future.succeededFuture(target);
        }
        return connection
                .gateway
                .subscribe(
                        target.queue().toString(),
                        new SubscriptionSpec(name, "", true),
                        /* prefetchCount= */ 0,
                        /* prefetchBytes= */ 1)
                .compose(consumer -> consumer.close(false))
                .map(target)
                .recover(Refusal.on(ErrorCode.ALREADY_EXISTS, () -> Future.succeededFuture(target)));
    }

    Future<?> findExchange(String name) {
        return maker.makeGroup(group)
                .compose(made ->
                        requests.ask(session -> session.changeRouting(group, new RoutingChange.FindExchange(name))));
    }

    Future<FoundQueue> makeTemporary(@Nullable GroupForm wanted) {
        GroupForm form = Objects.requireNonNullElse(wanted, GroupForm.WORK);
        AmqpAddress address = parse(MappedNames.generated(), form);
        LocalQueueSpec spec = new LocalQueueSpec(
                /* exclusive= */ true, /* autoDelete= */ false, /* idleMs= */ 0, maker.temporaryOptions(form), "");
        return maker.makeGroup(group)
                .compose(made -> requests.ask(session ->
                        session.declare(DeclareAction.MAKE, address.queue().toString(), 0, spec)))
                .onSuccess(made -> present = true)
                .map(FoundQueue.of(address, spec.options(), true));
    }

    /** Never fails: the queue ends with the connection at the latest. */
    Future<Void> deleteTemporary(QueueAddress queue) {
        return requests.ask(session -> session.declare(DeclareAction.DELETE, queue.toString(), 0, LocalQueueSpec.NONE))
                .<Void>mapEmpty()
                .otherwiseEmpty();
    }
}
