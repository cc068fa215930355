package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.frame.Nack.Outcome;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message that was delivered to a {@link VertxConsumer}. It stays unacked until the application settles it with an
 * ack, a nack or a release. Only the first settlement takes effect.
 *
 * <p>The future of a settlement completes when the server has applied it, and fails as that of
 * {@link Delivery#ackConfirmed} does. Safe for any thread.
 */
public final class VertxDelivery implements VertxMessage {
    private final CallerContext context;
    private final Vertx vertx;
    private final Delivery delivery;
    private final DeliveryFlow flow;
    private final @Nullable VertxSpan span;
    private @Nullable String decision;
    private java.util.function.Consumer<Runnable> onReturn = Runnable::run;

    VertxDelivery(CallerContext context, Delivery delivery, DeliveryFlow flow, @Nullable VertxSpan span) {
        this.span = span;
        this.context = context;
        this.vertx = context.context().owner();
        this.delivery = delivery;
        this.flow = flow;
    }

    @Override
    public String key() {
        return delivery.key();
    }

    @Override
    public Map<String, String> headers() {
        return delivery.headers();
    }

    @Override
    public Buffer bodyAsBuffer() {
        return Buffer.buffer(delivery.body());
    }

    /** As {@link Delivery#deliveryCount}. */
    public int deliveryCount() {
        return delivery.deliveryCount();
    }

    /** As {@link Delivery#timestampMs}. */
    public long timestampMs() {
        return delivery.timestampMs();
    }

    /** As {@link Delivery#offset}. */
    public long offset() {
        return delivery.offset();
    }

    /** As {@link Delivery#partition}. */
    public int partition() {
        return delivery.partition();
    }

    /** As {@link Delivery#priority}. */
    public int priority() {
        return delivery.priority();
    }

    /** As {@link Delivery#deadLetter}. */
    public @Nullable DeadLetter deadLetter() {
        return delivery.deadLetter();
    }

    /** As {@link Delivery#lastFailure}. */
    public @Nullable LastFailure lastFailure() {
        return delivery.lastFailure();
    }

    /** Acks the message, which marks it as processed. */
    public Future<Void> ack() {
        return settle("acked", Delivery::ack);
    }

    /** Reports that the message has failed. It is redelivered after the queue's back-off. */
    public Future<Void> nack() {
        return settle("nacked", Delivery::nack);
    }

    /** As {@link Delivery#nack(boolean, long)}. */
    public Future<Void> nack(boolean requeue, long delayMs) {
        return settle("nacked", each -> each.nack(requeue, delayMs));
    }

    /** As {@link Delivery#nack(String)}. */
    public Future<Void> nack(String reason) {
        return settle("nacked", each -> each.nack(reason));
    }

    /** As {@link Delivery#nack(Throwable)}. */
    public Future<Void> nack(Throwable cause) {
        return settle("nacked", cause, each -> each.nack(cause));
    }

    /** As {@link Delivery#nack(boolean, long, String)}. */
    public Future<Void> nack(boolean requeue, long delayMs, String reason) {
        return settle("nacked", each -> each.nack(requeue, delayMs, reason));
    }

    /** As {@link Delivery#discard}. */
    public Future<Void> discard(String reason) {
        return settle("nacked", each -> each.discard(reason));
    }

    /** Returns the message unprocessed to the queue, at once. This does not count as a failure. */
    public Future<Void> release() {
        return settle("released", Delivery::release);
    }

    /**
     * Sends a reply to this request. The reply is delivered at most once. This does not ack the request.
     *
     * @param body as for {@link VertxPublisher#write}. A {@link ReplyException} fails the request, if its sender
     *     {@linkplain Interchange#OUTCOME_TO has asked for failures}; another sender receives nothing
     * @return a future that completes when the client has accepted the reply, or fails if this message is not a request
     */
    public Future<Void> reply(Object body) {
        return CallerContext.of(vertx).call(() -> {
            if (!(body instanceof ReplyException failure)) {
                delivery.reply(VertxBodies.encode(body));
            } else if (Interchange.wantsOutcome(headers()) || !headers().containsKey(Interchange.REPLY_TO)) {
                // This throws if the message is not a request.
                delivery.reply(VertxFailures.encode(failure));
            }
            return CompletableFuture.<Void>completedFuture(null);
        });
    }

    private Future<Void> settle(String wanted, java.util.function.Consumer<Delivery> action) {
        return settle(wanted, null, action);
    }

    private Future<Void> settle(
            String wanted, @Nullable Throwable cause, java.util.function.Consumer<Delivery> action) {
        return CallerContext.of(vertx).call(() -> {
            CompletableFuture<Void> applied;
            synchronized (this) {
                if (decision != null && !decision.equals(wanted)) {
                    throw new IllegalStateException("the message was " + decision + " already");
                }
                decide(wanted, cause, action);
                applied = delivery.applied();
            }
            return applied;
        });
    }

    /** Settles the message by the outcome of its work, unless the application has settled it. Null means success. */
    void finish(@Nullable Throwable failure) {
        if (failure == null) {
            decide("acked", null, Delivery::ack);
        } else if (flow.isStopped()) {
            // Undeploying also closes the timers and clients that the work needs, which is not the message's fault.
            decide("released", failure, Delivery::release);
        } else {
            decide("nacked", failure, each -> each.nack(failure));
        }
    }

    /** @param cause the exception that the span of the message records */
    private synchronized void decide(
            String wanted, @Nullable Throwable cause, java.util.function.Consumer<Delivery> action) {
        if (decision == null) {
            decision = wanted;
            if (wanted.equals("acked")) {
                action.accept(delivery);
            } else {
                onReturn.accept(() -> action.accept(delivery));
            }
            flow.settled(delivery);
            if (span != null) {
                span.end(cause);
            }
        }
    }

    /** @param runner receives the task that nacks or releases the message, and must run it at once */
    synchronized void onReturn(java.util.function.Consumer<Runnable> runner) {
        onReturn = runner;
    }

    /** Returns whether the server has requeued this message together with an earlier message of its message key. */
    boolean wasRequeuedWithKey() {
        return flow.consumer().requeuedKeys().isStale(delivery);
    }

    /**
     * Releases a message that the application never saw, and that the server may have requeued already. Unlike
     * {@link #release}, this does not mark the later deliveries of its message key as requeued.
     */
    synchronized void releaseUnseen() {
        markReleased();
        flow.consumer().nack(delivery.generation(), delivery.tag(), delivery.tag(), Outcome.RELEASE, 0);
        flow.settled(delivery);
    }

    /** Records that the message goes back without its handler, which ends its span. */
    synchronized void markReleased() {
        if (decision == null && span != null) {
            span.end(null);
        }
        decision = "released";
    }

    /** Returns the consumer's context, with the locals of this message. */
    CallerContext context() {
        return context;
    }

    Delivery delivery() {
        return delivery;
    }

    int sizeBytes() {
        return delivery.sizeBytes();
    }

    boolean isCheckedOut() {
        return delivery.isCheckedOut();
    }
}
