package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.CreditPrefetch;
import io.sluice.gateway.spi.session.DeliveryBuffer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp.message.LeavingMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** A link on which the client consumes. It holds what the shard gave out beyond the link's credit. */
final class ConsumerLink implements LinkRole, CreditPrefetch.Receiver {
    private static final int UNSETTLED_BYTES = 93;

    /** How long the messages for a link are kept. */
    enum Keeping {
        /** Only while it consumes: a subscription that is not durable. */
        WHILE_ATTACHED,
        /** Until the link is closed for good, which deletes its durable subscription. */
        UNTIL_CLOSED,
        ALWAYS
    }

    record Terms(SubscriptionSpec spec, Keeping keeping, boolean noLocal, boolean presettled) {}

    final LinkEnd link;
    final QueueAddress queue;
    final DeliveryState defaultOutcome;

    int unsettledCount;
    long unsettledBytes;

    /** Whether the client has settled a delivery in a transaction. */
    boolean transacted;

    private final Terms terms;
    /** The name of the subscription that it reads; null in a work queue. */
    private final @Nullable String subscription;

    private final HeapCharge unsettledHeap;
    private final AmqpConnection connection;
    private final DeliveryBuffer<AdapterConsumer> held;

    /** Null while the gateway has no consumer for the link, and once the link ends. */
    private @Nullable CreditPrefetch prefetch;

    private @Nullable AdapterConsumer source;
    private @Nullable LinkReturns returns;
    private int enlistedCount;
    private boolean closing;
    private boolean deleting;

    ConsumerLink(LinkEnd link, QueueAddress queue, Terms terms, DeliveryState defaultOutcome) {
        this.link = link;
        this.connection = link.connection;
        this.queue = queue;
        this.terms = terms;
        this.subscription = subscription(terms.spec, link.container.destinations.optionsOf(queue));
        this.held = new DeliveryBuffer<>(connection.wire);
        this.unsettledHeap = connection.core.unackedHeap().part(0);
        this.defaultOutcome = defaultOutcome;
    }

    private static @Nullable String subscription(SubscriptionSpec spec, QueueOptions options) {
        if (options.get(QueueOption.FORM) == GroupForm.WORK) {
            return null;
        }
        return spec.withoutRank().equals(SubscriptionSpec.NONE)
                ? options.get(QueueOption.DEFAULT_SUBSCRIPTION)
                : spec.name();
    }

    Future<AdapterConsumer> subscribe() {
        return connection
                .gateway
                .subscribe(queue.toString(), terms.spec, 0, CreditPrefetch.FIRST_BYTES)
                .onSuccess(opened -> {
                    source = opened;
                    opened.failUnsettledAtEnd();
                    opened.listen(run -> delivered(opened, run), this::ended);
                    if (closing) {
                        unsubscribe();
                    } else {
                        prefetch = new CreditPrefetch(
                                connection.gateway,
                                this,
                                opened,
                                !terms.spec.where().isEmpty());
                        prefetch.changed();
                    }
                });
    }

    private void delivered(AdapterConsumer from, Run run) {
        if (prefetch != null) {
            prefetch.changed();
            held.add(from, run, this::pump);
        }
    }

    @Override
    public void flowed() {
        if (prefetch != null) {
            prefetch.granted();
            pump();
        }
    }

    @Override
    public void pump() {
        CreditPrefetch current = prefetch;
        if (current == null) {
            return;
        }
        while (!held.isEmpty() && !current.isWithdrawing() && link.canSend()) {
            Delivery<AdapterConsumer> next = held.first();
            Reservation room = link.reserve(PlainBodies.decompressedBytes(next.messages(), next.at()));
            if (room == null) {
                break;
            }
            send(held.take(), room);
        }
        current.review();
    }

    private void send(Delivery<AdapterConsumer> next, Reservation room) {
        Run run = next.run();
        LeavingMessage message = new LeavingMessage(
                run.messages(), next.at(), run.timestampMs(), run.deliveryCount() == 1, run.failureCount());
        if (terms.noLocal && message.isFrom(link.container.idHash)
                || subscription != null && !message.isFor(subscription)) {
            room.close();
            settle(next.to(), next.tag(), TagOutcome.ACK);
        } else if (terms.presettled) {
            link.send(message, null, room);
            settle(next.to(), next.tag(), TagOutcome.ACK);
        } else {
            SentDelivery delivery = new SentDelivery(this, next.to(), next.tag(), run.partition(), message);
            unsettledCount++;
            unsettledHeap.add(UNSETTLED_BYTES);
            unsettledBytes += delivery.bytes;
            if (returns == null || message.first() || !returns.withhold(delivery)) {
                link.send(message, delivery, room);
                next.to().written(next, unsettledCount);
            } else {
                room.close();
            }
        }
    }

    LinkReturns returns() {
        returns = returns == null ? new LinkReturns(this) : returns;
        return returns;
    }

    /** What is returned in this turn goes to other consumers first. */
    void withdraw() {
        if (prefetch != null) {
            prefetch.withdraw();
        }
    }

    @Override
    public long credit() {
        return link.credit;
    }

    @Override
    public int unsettledCount() {
        return unsettledCount;
    }

    @Override
    public long unsettledBytes() {
        return unsettledBytes;
    }

    @Override
    public long sentCount() {
        return link.deliveryCount;
    }

    @Override
    public boolean drains() {
        return link.drain;
    }

    @Override
    public void drained() {
        link.drained();
    }

    @Override
    public void prefetchFailed(Throwable cause) {
        link.fail(AmqpFault.of(cause));
    }

    @Override
    public boolean hasBuffered() {
        return !held.isEmpty();
    }

    /** Gives the held messages back to the queue, without a failure. */
    @Override
    public void releaseBuffered() {
        if (!held.isEmpty()) {
            Delivery<AdapterConsumer> first = held.first();
            first.to().settle(TagOutcome.RELEASE, 0, first.tag(), held.clear());
        }
    }

    void settle(AdapterConsumer from, long tag, TagOutcome outcome) {
        settle(from, tag, outcome, "");
    }

    /** @param why the reason of a rejection, or empty */
    void settle(AdapterConsumer from, long tag, TagOutcome outcome, String why) {
        boolean comesAgain = outcome == TagOutcome.REQUEUE || outcome == TagOutcome.RELEASE;
        if (prefetch != null && comesAgain && (link.credit == 0 || from.granted.ordersByKey())) {
            // The message must come again before those that are held or on their way.
            prefetch.withdraw();
        }
        from.settle(outcome, tag, why);
    }

    void finished(SentDelivery delivery) {
        unsettledCount--;
        unsettledHeap.add(-UNSETTLED_BYTES);
        unsettledBytes -= delivery.bytes;
    }

    /** Counts the deliveries in open transactions. The consumer outlives its link until these are discharged. */
    void enlisted(int change) {
        transacted = true;
        enlistedCount += change;
        if (closing && enlistedCount == 0) {
            unsettledHeap.close();
            unsubscribe();
        }
    }

    private void ended(Refusal end) {
        source = null;
        abandon();
        if (!closing && end.code.retryable() && terms.keeping == Keeping.WHILE_ATTACHED) {
            // Clients recover from a lost connection. JMS failover would not replace a detached link.
            connection.dismiss(
                    "the subscription of " + queue + " has ended, and messages may be missing: " + end.reason);
        } else if (!closing && end.code.retryable()) {
            subscribe().onFailure(cause -> link.fail(AmqpFault.of(cause)));
        } else if (!closing) {
            link.fail(
                    end.code == ErrorCode.NOT_FOUND
                            ? new AmqpFault("amqp:resource-deleted", end.reason)
                            : AmqpFault.of(end.code, end.reason));
        }
    }

    @Override
    public Future<Void> close(boolean forGood) {
        closing = true;
        if (source != null) {
            source.spareUnsettled();
        }
        deleting = forGood && terms.keeping == Keeping.UNTIL_CLOSED;
        abandon();
        if (enlistedCount == 0) {
            unsettledHeap.close();
            return unsubscribe();
        }
        if (source != null) {
            source.stop();
        }
        return Future.succeededFuture();
    }

    private Future<Void> unsubscribe() {
        return source == null
                ? Future.succeededFuture()
                : source.close(deleting)
                        .compose(end -> deleting && end.code != ErrorCode.NOT_FOUND
                                ? Future.failedFuture(new AmqpFault(AmqpFault.LOCKED, end.reason))
                                : Future.succeededFuture());
    }

    @Override
    public void abandon() {
        held.clear();
        if (prefetch != null) {
            prefetch.end();
            prefetch = null;
        }
    }
}
