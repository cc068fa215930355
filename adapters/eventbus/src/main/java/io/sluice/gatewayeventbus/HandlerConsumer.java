package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.gateway.spi.session.AckTimer;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One consumer of a handler, and the messages that the client has not acked. It times the oldest of them. */
final class HandlerConsumer implements BridgeDeliveries.Recipient {
    final BridgeHandler handler;
    final SubscriptionSpec spec;

    private final BridgeConnection client;
    private final AdapterConsumer source;
    private final TreeMap<Long, String> unackedAddresses = new TreeMap<>();
    private final AckTimer timer;
    private final Promise<Void> stopped = Promise.promise();
    private boolean stopping;
    private boolean ended;

    HandlerConsumer(BridgeHandler handler, SubscriptionSpec spec, AdapterConsumer source) {
        this.handler = handler;
        this.spec = spec;
        this.client = handler.client;
        this.source = source;
        this.timer = new AckTimer(client.clock, client.core::msSinceHeldBack, this::expired);
        source.listen(run -> client.parts().deliveries().add(this, run), why -> {
            ended = true;
            stopping = true;
            forgetUnacked();
            stopped.tryComplete();
            handler.consumerEnded(this, why);
        });
    }

    /** Messages that are not written return when the consumer closes. */
    @Override
    public boolean takesMessages() {
        return !stopping;
    }

    @Override
    public void write(Delivery<?> delivery, BridgeMessage message) {
        OwedReplies owed = client.parts().owed();
        String replyAddress;
        if (handler.options.acks()) {
            replyAddress = owed.addressFor(message, this, delivery.tag());
            unackedAddresses.put(delivery.tag(), replyAddress);
            timeOldest();
            source.written(delivery, unackedAddresses.size());
        } else {
            replyAddress = owed.addressFor(message);
            source.ackSoon(delivery.tag());
        }
        client.out.message(handler.address, replyAddress, message, handler.isForOne(message));
    }

    /** Completes when the next settlement is in the log. */
    Future<Void> nextApplied() {
        return source.nextApplied()
                .compose(applied -> ended
                        ? Future.failedFuture(Refusal.of(
                                ErrorCode.UNAVAILABLE,
                                "the handler ended first, so the message may be delivered again"))
                        : Future.succeededFuture());
    }

    /** @param failure null for an ack; otherwise the reason of a nack with the queue's back-off */
    void settle(long tag, @Nullable String failure) {
        timer.settled(tag, tag);
        conclude(
                tag,
                () -> source.settle(
                        failure == null ? TagOutcome.ACK : TagOutcome.REQUEUE,
                        tag,
                        Objects.requireNonNullElse(failure, "")));
    }

    /** Lets the consumer recover after a reply to a message that has timed out. The ack has no other effect. */
    void repliedLate(long tag) {
        timer.settled(tag, tag);
        source.settle(TagOutcome.ACK, /* delayMs= */ 0, tag, tag);
    }

    private void expired(long tag) {
        boolean again = timer.isSilent() && !source.isRetry(tag);
        RequeueReason reason = again ? RequeueReason.TIMED_OUT_AGAIN : RequeueReason.TIMED_OUT;
        long graceMs = timer.isSilent() ? 0 : (long) AckTimer.GRACE_TIMEOUTS * handler.options.timeoutMs();
        timer.beginGrace(false);
        requeueLate(tag, reason);
        // A second timeout requeues all messages. If they expired one by one, each would stop the handler again.
        while (again && !unackedAddresses.isEmpty() && source.isTimedOut()) {
            requeueLate(unackedAddresses.firstKey(), reason);
        }
        // The timer of the queue's ackTimeoutMs takes that requeue for a sign of life.
        source.timedOut(handler.options.timeoutMs(), graceMs);
    }

    private void requeueLate(long tag, RequeueReason reason) {
        client.parts().owed().expire(Objects.requireNonNull(unackedAddresses.get(tag)));
        conclude(tag, () -> source.settle(TagOutcome.REQUEUE, reason, /* delayMs= */ 0, tag, tag));
    }

    private void timeOldest() {
        timer.watch(unackedAddresses.isEmpty() ? 0 : unackedAddresses.firstKey());
        timer.enforce(handler.options.timeoutMs());
    }

    private void conclude(long tag, Runnable settle) {
        unackedAddresses.remove(tag);
        timeOldest();
        settle.run();
        if (stopping && unackedAddresses.isEmpty()) {
            close();
        }
    }

    /** Closes with the last ack, or after a grace period. Completes when it gets no further message. */
    Future<?> closeWhenSettled() {
        if (unackedAddresses.isEmpty()) {
            close();
        } else if (!stopping) {
            stopping = true;
            client.parts().owed().beginGrace(this);
            source.stop().onComplete(done -> stopped.tryComplete());
        }
        return stopped.future();
    }

    void close() {
        stopping = true;
        forgetUnacked();
        source.close(false);
    }

    private void forgetUnacked() {
        unackedAddresses.values().forEach(client.parts().owed()::forget);
        unackedAddresses.clear();
        timer.watch(0);
        client.parts().owed().endGrace(this);
    }
}
