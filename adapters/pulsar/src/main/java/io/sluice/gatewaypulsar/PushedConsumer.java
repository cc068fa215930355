package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.CreditPrefetch;
import io.sluice.gateway.spi.session.DeliveryBuffer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewaypulsar.wire.AckRequest;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.MessageFrame;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.sluice.gatewaypulsar.wire.SubscribeRequest.Type;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of one partition. It sends deliveries as far as the client's permits allow, and settles them by offset.
 *
 * <p><em>Invariants:</em> from a request for all messages again, or from a release of held ones, nothing is sent until
 * the shard has applied the release. In the mode {@code single}, the client therefore gets each offset after all lower
 * ones that are not acked. Cumulative acks depend on that. <em>Confined to:</em> the connection's event loop.
 */
final class PushedConsumer implements CreditPrefetch.Receiver {
    /** The client would refuse the message again at once. */
    private static final int UNREADABLE_DELAY_MS = 1_000;

    private static final int SLOW_WITHDRAWAL_MS = 500;

    /** How long a consumer that has lost the active role may keep its messages without acking any. */
    private static final int HANDOVER_PATIENCE_MS = 10_000;

    final Topic topic;
    final SubscribeRequest request;
    final KeptSeek seek;

    private final Consumers owner;
    private final PulsarLink link;
    private final AdapterConsumer source;
    private final CreditPrefetch prefetch;
    private final DeliveryBuffer<AdapterConsumer> held;
    private final Unacked unacked;
    private final ConsumerAcks acks;
    private final Runnable pump = this::pump;

    private long permits;
    private long sentCount;
    private long epoch;

    /** How many releases the shard has not applied yet. */
    private int releaseCount;

    /** How often the client was told whether it is active. */
    private long roleCount;

    /** The offset of the last cumulative ack that no redelivery has followed; 0 if there is none. */
    private long coveredOffset;

    private long withdrawalCount;
    private boolean ended;
    private @Nullable Future<Refusal> closed;

    PushedConsumer(Consumers owner, Topic topic, SubscribeRequest request, AdapterConsumer source, KeptSeek seek) {
        this.owner = owner;
        this.link = owner.link;
        this.topic = topic;
        this.request = request;
        this.source = source;
        this.seek = seek;
        this.epoch = request.epoch();
        this.held = new DeliveryBuffer<>(link.wire);
        this.unacked = new Unacked(link.core.unackedHeap().part(0), source.granted.offset());
        this.acks = new ConsumerAcks(link, topic, source, unacked);
        this.prefetch = new CreditPrefetch(link.gateway, this, source, false);
        source.listen(this::delivered, end -> dismiss(null));
        source.whenAckedElsewhere(this::ackedElsewhere);
        if (request.type() == Type.FAILOVER) {
            // The first notice must follow the response to SUBSCRIBE.
            link.gateway.atEndOfTurn(() -> source.whenActiveChanges(active -> {
                if (!ended) {
                    link.send(Reply.active(request.consumerId(), active));
                    roleCount++;
                    acks.roleChanged(active);
                    if (!active) {
                        watchHandover(roleCount, unacked.count());
                    }
                }
            }));
        }
    }

    /**
     * Makes a consumer that has lost the active role subscribe again if it stops acking. Its successor waits for those
     * acks, but an application may ack only after further messages, which it would never get. A consumer that has timed
     * out stays: the core requeues its messages, and a new consumer would get the role back although it still hangs.
     */
    private void watchHandover(long role, int unackedBefore) {
        link.gateway.after(HANDOVER_PATIENCE_MS, () -> {
            if (!ended && role == roleCount && unacked.count() > 0) {
                if (unacked.count() == unackedBefore && !source.isTimedOut()) {
                    dismiss(null);
                } else {
                    watchHandover(role, unacked.count());
                }
            }
        });
    }

    private void delivered(Run run) {
        if (run.firstOffset() == 0) {
            dismiss(Declined.notAllowed("subscription " + request.subscription() + " of " + topic.name()
                    + " has messages without an offset, from another queue type: consume them with another client"));
        } else if (!ended) {
            reportDroppedReplay(run);
            prefetch.changed();
            held.add(source, run, pump);
        }
    }

    /** The Java client drops the messages that its last cumulative ack covers, even after it has reconnected. */
    private void reportDroppedReplay(Run run) {
        if (run.firstOffset() <= coveredOffset && run.failureCount() == 0 && link.library == ClientLibrary.JAVA) {
            coveredOffset = 0;
            link.report("a subscription of " + topic.name().address() + " was moved back, but a running Java consumer"
                    + " drops the messages up to its last cumulative ack: restart that consumer");
        }
    }

    void permit(long count) {
        permits = Math.min(Integer.MAX_VALUE, permits + count);
        prefetch.granted();
        pump();
    }

    /** Returns whether the client has ever asked for messages, and so knows that it is subscribed. */
    boolean hasGotPermits() {
        return permits > 0 || sentCount > 0;
    }

    private boolean isPaused() {
        return ended || releaseCount > 0;
    }

    void pump() {
        MessageFrame frame = null;
        while (!held.isEmpty() && !isPaused() && !prefetch.isWithdrawing()) {
            Delivery<AdapterConsumer> next = held.first();
            long offset = next.run().offsetOf(next.tag());
            if (unacked.takeAckedUnsent(next.tag())) {
                source.ackSoon(held.take().tag());
            } else if (permits == 0 || !owner.mayWrite(this)) {
                break;
            } else {
                frame = frame == null
                        ? new MessageFrame(request.consumerId(), topic.name().partition())
                        : frame;
                if (!send(next, offset, frame)) {
                    break;
                }
            }
        }
        prefetch.review();
    }

    /** Returns false if the message must wait. */
    private boolean send(Delivery<AdapterConsumer> next, long offset, MessageFrame frame) {
        Reservation room =
                Reservation.forOutput(link.wire, PlainBodies.decompressedBytes(next.messages(), next.at()), pump);
        if (room == null) {
            return false;
        }
        Run run = next.run();
        frame.setContent(next.messages(), next.at(), offset, run.timestampMs(), room);
        if (link.library == ClientLibrary.GO && frame.bodyBytes() == 0) {
            frame.wrapEmptyBodyInBatch();
        }
        if (!link.reads(frame)) {
            room.close();
            link.reconnectFor(frame.contentBytes());
            return false;
        }
        frame.setCommand(MessageId.of(topic.ledger(), offset), run.failureCount(), epoch);
        link.deliver(frame);
        room.sent();
        permits--;
        sentCount++;
        unacked.sent(offset, next.tag(), next.sizeBytes());
        source.written(held.take(), unacked.count());
        if (sentCount == 1) {
            link.gateway.atEndOfTurn(seek::delete);
        }
        return true;
    }

    /**
     * Serves an ACK. Throws {@link Declined}.
     *
     * @param awaitsAll whether the result waits for the acks by tag too, which fail only if the consumer ends
     */
    Future<?> ack(AckRequest ack, boolean awaitsAll) {
        Future<?> byOffset = Future.succeededFuture();
        if (ack.isTransactional()) {
            throw Declined.transactions();
        } else if (ack.isUnreadable()) {
            link.report(
                    "a consumer could not parse a message of " + topic.name().address() + ", which is redelivered");
            for (MessageId id : ack.ids()) {
                fail(id.ledger() == topic.ledger() ? unacked.takeUnreadable(id.offset()) : 0, UNREADABLE_DELAY_MS);
            }
        } else if (!ack.isCumulative()) {
            byOffset = acks.ackEach(ack.ids());
        } else if (request.isSingle()) {
            ack.ids().stream()
                    .filter(id -> id.ledger() == topic.ledger() && unacked.has(id.offset()))
                    .forEach(id -> coveredOffset = id.offset());
            byOffset = acks.ackThrough(ack.ids());
        } else {
            throw Declined.notAllowed("a cumulative ack needs an Exclusive or Failover subscription: ack each message");
        }
        pump();
        return awaitsAll ? Future.join(byOffset, settled()) : byOffset;
    }

    /** Settles the tags here too, so that they leave the prefetch and the tenant's quota. */
    private void ackedElsewhere(long firstTag, long firstOffset, int count) {
        if (!ended) {
            for (int i = 0; i < count; i++) {
                unacked.ackedElsewhere(firstOffset + i, firstTag + i, source::ackSoon);
            }
            pump();
        }
    }

    /** Completes when the shard has applied all acks so far. */
    Future<Void> applied() {
        return acks.whenDecided().compose(decided -> settled());
    }

    private Future<Void> settled() {
        return source.applied()
                .compose(applied -> applied
                        ? Future.succeededFuture()
                        : Future.failedFuture(Refusal.of(
                                ErrorCode.UNAVAILABLE, "the consumer has ended, so its last acks may not be stored")));
    }

    /** Serves a negative ack. */
    void requeue(MessageId id) {
        fail(id.ledger() == topic.ledger() ? unacked.take(id.offset()) : 0, 0);
    }

    private void fail(long tag, int delayMs) {
        if (tag != 0) {
            source.settle(TagOutcome.REQUEUE, delayMs, tag, tag);
        }
    }

    /**
     * Delivers all unacked messages again. The client has dropped those that its application had not got.
     *
     * @param newEpoch by which the client tells the new deliveries from the earlier ones; negative if it has none
     */
    void rewind(long newEpoch) {
        epoch = Math.max(epoch, newEpoch);
        coveredOffset = 0;
        prefetch.withdraw();
        long[] tags = unacked.takeAll();
        int first = 0;
        for (int i = 0; i < tags.length; i++) {
            if (i + 1 == tags.length || tags[i + 1] != tags[i] + 1) {
                source.settle(TagOutcome.RELEASE, 0, tags[first], tags[i]);
                first = i + 1;
            }
        }
        if (!prefetch.isWithdrawing()) {
            releaseBuffered();
        }
    }

    /**
     * The deliveries that a slow withdrawal waits for may need the room of held messages in the tenant's quota. Those
     * are not released as they come, since the shard would send them again at once while it has the old prefetch.
     */
    @Override
    public void withdrawing() {
        watchWithdrawal(++withdrawalCount, SLOW_WITHDRAWAL_MS);
    }

    /** The pauses grow, since the gateway repeats a lost change of the prefetch only while the consumer is quiet. */
    private void watchWithdrawal(long number, long pauseMs) {
        link.gateway.after(pauseMs, () -> {
            if (!ended && number == withdrawalCount && prefetch.isWithdrawing()) {
                releaseUnsent();
                watchWithdrawal(number, 2 * pauseMs);
            }
        });
    }

    private void releaseUnsent() {
        if (!held.isEmpty()) {
            long first = held.first().tag();
            source.settle(TagOutcome.RELEASE, 0, first, held.clear());
        }
    }

    @Override
    public void releaseBuffered() {
        releaseUnsent();
        releaseCount++;
        source.applied().onSuccess(applied -> {
            releaseCount--;
            prefetch.changed();
        });
    }

    long firstUnackedOffset() {
        return unacked.firstOffset();
    }

    /** A higher prefetch could overtake a release, so there is no credit until the shard has applied that. */
    @Override
    public long credit() {
        return isPaused() ? 0 : permits;
    }

    /** Messages beyond the permits count as delivered, and are released if the client is slow. So there are few. */
    @Override
    public long withHeadroom(long neededCount) {
        return neededCount + neededCount / 4;
    }

    @Override
    public int unsettledCount() {
        return unacked.count();
    }

    @Override
    public long unsettledBytes() {
        return unacked.bytes();
    }

    @Override
    public long sentCount() {
        return sentCount;
    }

    @Override
    public boolean hasBuffered() {
        return !held.isEmpty();
    }

    @Override
    public void prefetchFailed(Throwable cause) {
        dismiss(null);
    }

    private void dismiss(@Nullable Declined refusal) {
        if (!ended) {
            owner.dismiss(request.consumerId(), refusal);
        }
    }

    /**
     * Closes after the acks are applied, since the shard would ignore one that had to be sent again.
     *
     * @param delete whether its durable subscription ends too
     */
    Future<Refusal> close(boolean delete) {
        abandon();
        closed = closed == null ? applied().transform(applied -> source.close(delete)) : closed;
        return closed;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Sends and settles nothing more. */
    void abandon() {
        if (!ended) {
            ended = true;
            held.clear();
            prefetch.end();
            unacked.close();
            Reservation.cancelOutput(link.wire, pump);
        }
    }
}
