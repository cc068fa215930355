package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.FoundSubscription;
import io.sluice.gatewayamqp.ConsumerLink.Keeping;
import io.sluice.gatewayamqp.message.JmsSelector;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

/** Attaches a link on which the client receives: reads its source, and chooses queue and subscription. */
final class SourceSetup {
    private static final Symbol COPY = Symbol.valueOf("copy");
    private static final List<Object> SELECTOR =
            List.of(UnsignedLong.valueOf(0x468C00000004L), Symbol.valueOf("apache.org:selector-filter:string"));
    private static final List<Object> NO_LOCAL =
            List.of(UnsignedLong.valueOf(0x468C00000003L), Symbol.valueOf("apache.org:no-local-filter:list"));

    private final LinkEnd link;
    private final Attach asked;
    private final Source wanted;
    private final Source granted = new Source();
    private String where = "";
    private boolean noLocal;

    SourceSetup(LinkEnd link, Attach asked) {
        this.link = link;
        this.asked = asked;
        this.wanted = asked.getSource() != null
                ? asked.getSource()
                : new Source()
                        .setDurable(TerminusDurability.CONFIGURATION)
                        .setCapabilities(asked.getDesiredCapabilities());
    }

    /** Sets the source of the answer, unless it fails. */
    Future<LinkRole> open(Attach response) {
        if (wanted.getFilter() != null) {
            wanted.getFilter().forEach(this::readFilter);
        }
        link.heap.add(TextHeap.bytes(where));
        granted.setAddress(wanted.getAddress())
                .setDynamic(wanted.isDynamic())
                .setFilter(wanted.getFilter())
                .setCapabilities(Capabilities.granted(wanted.getCapabilities()))
                .setDefaultOutcome((Outcome) defaultOutcome())
                .setOutcomes(
                        Accepted.DESCRIPTOR_SYMBOL,
                        Rejected.DESCRIPTOR_SYMBOL,
                        Released.DESCRIPTOR_SYMBOL,
                        Modified.DESCRIPTOR_SYMBOL);
        return (asked.getSource() == null ? reattach() : find().compose(this::serveAndReport)).onSuccess(role -> {
            response.setSource(granted);
            if (role instanceof BrowserLink) {
                response.setSenderSettleMode(SenderSettleMode.SETTLED);
            }
        });
    }

    private DeliveryState defaultOutcome() {
        return wanted.getDefaultOutcome() instanceof DeliveryState state
                ? SentDelivery.plain(state)
                : new Modified(true, false);
    }

    /** Qpid JMS would not notice that a filter was left out, so an unknown one is refused. */
    private void readFilter(Symbol name, @Nullable Object value) {
        Object descriptor =
                value instanceof DescribedType filter ? Objects.requireNonNullElse(filter.getDescriptor(), "") : "";
        if (SELECTOR.contains(descriptor)
                && where.isEmpty()
                && value instanceof DescribedType filter
                && filter.getDescribed() instanceof String text) {
            where = JmsSelector.translate(text);
        } else if (NO_LOCAL.contains(descriptor)) {
            noLocal = true;
        } else if (value != null) {
            throw new AmqpFault(
                    AmqpFault.NOT_IMPLEMENTED,
                    "a source may have one selector and no-local, but not the filter " + name);
        }
    }

    private Future<FoundQueue> find() {
        if (wanted.isDynamic()) {
            return link.makeTemporary(wanted.getCapabilities())
                    .onSuccess(made -> granted.setAddress(made.queue().queue()));
        }
        boolean subscribes = (isDurable() || isShared()) && !AmqpAddress.namesQueue(wanted.getAddress());
        Destinations destinations = link.container.destinations;
        return destinations.find(
                destinations.parse(wanted.getAddress(), Capabilities.form(wanted.getCapabilities())),
                subscribes ? Destinations.Use.SUBSCRIBE : Destinations.Use.RECEIVE);
    }

    private Future<LinkRole> serveAndReport(FoundQueue found) {
        boolean wantsNoLocal = noLocal;
        link.setQueue(found.queue().toString());
        return serve(found).onSuccess(role -> link.settings().subscribed(wanted, found, wantsNoLocal));
    }

    private Future<LinkRole> serve(FoundQueue address) {
        SubscriptionSpec plain = SubscriptionSpec.NONE.withWhere(where);
        if (address.actsAsQueue()) {
            noLocal = false;
            if (COPY.equals(wanted.getDistributionMode())) {
                granted.setDistributionMode(COPY);
                return Future.succeededFuture(new BrowserLink(link, address.queue(), where));
            }
            return consume(address.queue(), plain, Keeping.ALWAYS);
        }
        if (!address.subscription().isEmpty()) {
            if (COPY.equals(wanted.getDistributionMode())) {
                throw new AmqpFault(
                        AmqpFault.NOT_IMPLEMENTED, "a subscription cannot be browsed: consume it as a queue");
            }
            return consume(
                    address.queue(), plain.withName(address.subscription()).withDurable(true), Keeping.ALWAYS);
        }
        granted.setDistributionMode(COPY);
        if (!isDurable()) {
            return consume(address.queue(), isShared() ? plain.withName(name()) : plain, Keeping.WHILE_ATTACHED);
        }
        return link.connection
                .core
                .ask(session -> session.findSubscription(name(), address.queue().toString()))
                .compose(found ->
                        found.map(old -> deleteIfChanged(old, address.queue())).orElseGet(Future::succeededFuture))
                .compose(done -> consume(address.queue(), durable().withWhere(where), Keeping.UNTIL_CLOSED));
    }

    private boolean isDurable() {
        return wanted.getDurable() != TerminusDurability.NONE;
    }

    private boolean isShared() {
        return Capabilities.has(wanted.getCapabilities(), "shared");
    }

    /** Durable and other subscriptions have names of their own, and so has each client id. */
    private String name() {
        String owner = Capabilities.has(wanted.getCapabilities(), "global") ? "" : "|" + link.container.id;
        return MappedNames.subscription(givenName() + (isDurable() ? "|" : "|volatile") + owner);
    }

    private String givenName() {
        return asked.getName().split("\\|", 2)[0];
    }

    private SubscriptionSpec durable() {
        return new SubscriptionSpec(name(), "", true).withExclusive(!isShared());
    }

    /**
     * In JMS, another topic or selector replaces a durable subscription that nobody uses. A declared subscription
     * stays, and its shard decides whether it admits the selector.
     */
    private Future<Void> deleteIfChanged(FoundSubscription old, QueueAddress topic) {
        if (old.topic().equals(topic)
                && (old.declared() || Selector.parse(old.where()).equals(Selector.parse(where)))) {
            return Future.succeededFuture();
        }
        if (old.consumerCount() > 0) {
            throw new AmqpFault(
                    AmqpFault.LOCKED,
                    "the subscription is in use on " + old.topic()
                            + " with another topic or selector: close its consumers first");
        }
        return consume(old.topic(), durable().withExclusive(true), Keeping.UNTIL_CLOSED)
                .compose(consumer -> consumer.close(true));
    }

    /** An attach without a source asks for the durable subscription of that name, mostly to delete it. */
    private Future<LinkRole> reattach() {
        return link.connection
                .core
                .ask(session -> session.findSubscription(name(), ""))
                .compose(found -> {
                    FoundSubscription place = found.orElseThrow(() ->
                            new AmqpFault(AmqpFault.NOT_FOUND, "there is no durable subscription " + givenName()));
                    granted.setAddress(place.topic().toString());
                    link.setQueue(place.topic().toString());
                    return consume(place.topic(), durable(), Keeping.UNTIL_CLOSED);
                });
    }

    private Future<LinkRole> consume(QueueAddress queue, SubscriptionSpec spec, Keeping keeping) {
        if (keeping == Keeping.UNTIL_CLOSED) {
            granted.setDurable(TerminusDurability.CONFIGURATION).setExpiryPolicy(TerminusExpiryPolicy.NEVER);
        }
        SubscriptionSpec ranked = spec.withPriority(ConsumerPriority.of(asked, wanted.getAddress()));
        ConsumerLink.Terms terms = new ConsumerLink.Terms(
                ranked, keeping, noLocal, asked.getSenderSettleMode() == SenderSettleMode.SETTLED);
        ConsumerLink consumer = new ConsumerLink(link, queue, terms, defaultOutcome());
        return consumer.subscribe().map(consumer);
    }
}
