package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewayamqp.message.ArrivedMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.frame.SendReply;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Publishes the messages of one link: to its target, or each to its own address if the link has none. */
final class MessageRelay {
    private static final String REPLY_PREFIX = "reply:";

    private final Container container;
    private @Nullable FoundQueue target;
    private @Nullable ExchangeAddress exchange;
    private @Nullable String replyAddress;

    /** Where the last message with an address of its own went. */
    private @Nullable FoundQueue prepared;

    MessageRelay(LinkEnd link) {
        this.container = link.container;
    }

    Future<?> bind(@Nullable String address, @Nullable GroupForm form) {
        if (address == null || address.isEmpty()) {
            return Future.succeededFuture();
        }
        if (isReply(address)) {
            replyAddress = address;
            return Future.succeededFuture();
        }
        exchange = ExchangeAddress.parse(address);
        return exchange == null
                ? find(container.destinations.parse(address, form)).onSuccess(this::bind)
                : container.destinations.findExchange(exchange.name());
    }

    private Future<FoundQueue> find(AmqpAddress address) {
        Destinations destinations = container.destinations;
        return destinations
                .find(address, Destinations.Use.SEND)
                .compose(found -> found.equals(prepared) ? Future.succeededFuture(found) : destinations.prepare(found))
                .onSuccess(found -> prepared = found);
    }

    void bind(FoundQueue found) {
        target = found;
    }

    /** Returns the queue or exchange to which the link is bound, as {@code group/name}, or an empty string. */
    String boundName() {
        if (target != null) {
            return target.queue().toString();
        }
        return exchange == null ? "" : container.destinations.group + "/" + exchange.name();
    }

    private static boolean isReply(String address) {
        return address.startsWith(REPLY_PREFIX) && address.length() <= SendReply.MAX_ADDRESS_CHARS;
    }

    void relay(IncomingLink.Arrival arrival, ArrivedMessage message) {
        if (target != null) {
            publish(arrival, target, message);
            return;
        }
        String to = replyAddress == null ? message.to() : replyAddress;
        ExchangeAddress through = exchange == null && to != null ? ExchangeAddress.parse(to) : exchange;
        if (through != null) {
            route(arrival, through, message);
        } else if (to != null && isReply(to)) {
            reply(arrival, to, message);
        } else {
            after(find(addressOf(message)), arrival, found -> {
                if (to != null && (to.indexOf('?') > 0 || AddressSyntax.ignored(to) != null)) {
                    new LinkSettings(container, found.queue().toString()).address(to);
                }
                publish(arrival, found, message);
            });
        }
    }

    /** The client's next frames wait for the step, so its messages keep their order. */
    private <T> void after(Future<T> step, IncomingLink.Arrival arrival, Consumer<T> then) {
        container.connection.await(step.map(result -> {
                    then.accept(result);
                    return result;
                })
                .onFailure(cause -> arrival.reject(AmqpFault.of(cause)))
                .otherwiseEmpty());
    }

    /** A message for a JMS queue is also taken by a topic of that name. */
    private AmqpAddress addressOf(ArrivedMessage message) {
        Destinations destinations = container.destinations;
        AmqpAddress address = destinations.parse(message.to(), message.destinationForm());
        boolean isTopic = destinations.optionsOf(address.queue()).get(QueueOption.FORM) != GroupForm.WORK;
        return isTopic ? destinations.parse(message.to(), null) : address;
    }

    private void publish(IncomingLink.Arrival arrival, FoundQueue to, ArrivedMessage message) {
        if (!to.subscription().isEmpty()) {
            message.restrictTo(to.subscription());
        }
        ByteBuffer stored = QueueSend.storedForm(container, to, message, arrival.transactionId != null);
        arrival.note(message, to.queue().group(), to.queue().queue());
        if (message.hasHeader(QueueMaker.DUPLICATE_ID)) {
            after(
                    container.destinations.maker.dropDuplicates(to.queue()),
                    arrival,
                    ready -> store(arrival, to, stored));
        } else {
            store(arrival, to, stored);
        }
    }

    private void store(IncomingLink.Arrival arrival, FoundQueue to, ByteBuffer stored) {
        if (arrival.transactionId == null) {
            arrival.toTemporary = to.queue().queue().startsWith(MappedNames.GENERATED_PREFIX);
            container.connection.publish(
                    to.queue().group(),
                    BufferedPublish.of(arrival, BufferedPublish.to(to.queue().queue()), 0, stored));
        } else {
            arrival.enlisted(container.transactions.find(arrival.transactionId).publish(to, stored));
        }
    }

    private void route(IncomingLink.Arrival arrival, ExchangeAddress through, ArrivedMessage message) {
        if (arrival.transactionId != null) {
            throw new AmqpFault(AmqpFault.NOT_IMPLEMENTED, "a transaction cannot send to an exchange: name the queues");
        }
        message.routeBy(through.key());
        arrival.note(message, container.destinations.group, through.name());
        container.connection.publish(
                container.destinations.group,
                BufferedPublish.of(arrival, through.section(), 0, message.stored(container.idHash)));
    }

    private void reply(IncomingLink.Arrival arrival, String address, ArrivedMessage message) {
        ByteBuffer stored = message.stored(container.idHash);
        if (message.delayMs() > 0) {
            message.settings().property("delay of a direct reply");
        }
        arrival.note(message, "", "");
        if (arrival.transactionId == null) {
            container
                    .connection
                    .gateway
                    .requests
                    .reply(address, stored)
                    .onComplete(sent -> arrival.answered((Refusal) sent.cause()));
        } else {
            arrival.enlisted(container.transactions.find(arrival.transactionId).reply(arrival.link(), address, stored));
        }
    }
}
