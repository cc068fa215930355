package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.AckedOffsets;
import io.sluice.gateway.spi.ConsumerControl;
import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One open consumer as an adapter uses it. {@link AdapterSession#subscribe} creates it. It passes deliveries to the
 * adapter, settles (acks or nacks) them by their delivery tags, and changes the prefetch. A settlement is
 * <em>applied</em> once the shard has processed it. Once the consumer is closing, settlements of its messages are
 * ignored.
 */
public final class AdapterConsumer {
    public final Operations.SubscribeResult granted;

    private final AdapterSession session;
    private final int handle;
    private final UnackedBytes unackedBytes;
    private final ArrayDeque<Awaited> awaited = new ArrayDeque<>(0);
    Consumer<ConsumerListener.Run> delivered = run -> {};
    AckListener ackedElsewhere = (firstTag, firstOffset, count) -> {};
    private Consumer<Refusal> ended = end -> {};
    private @Nullable Promise<Refusal> closed;
    private Consumer<Boolean> activeChanged = active -> {};
    /** Null until the gateway has reported whether this consumer is active. */
    private @Nullable Boolean active;

    private long writtenTag;
    private long settleCount;
    private long appliedCount;
    private int prefetchChanges;
    /** The first tag of the consecutive acks that wait for the end of the event loop iteration; 0 if none wait. */
    private long firstAck;

    private long lastAck;

    private record Awaited(long settleCount, Promise<Void> applied) {}

    /** See {@link ConsumerListener#ackedElsewhere}. */
    public interface AckListener {
        void accept(long firstTag, long firstOffset, int count);
    }

    AdapterConsumer(AdapterSession session, Operations.SubscribeResult granted) {
        this.session = session;
        this.granted = granted;
        this.handle = granted.handle();
        this.unackedBytes = new UnackedBytes(
                granted.prefetchBytes(), bytes -> control().ifPresent(core -> core.widenPrefetch(bytes)));
        control().ifPresent(core -> core.ackTiming().written(0));
        control().ifPresent(ConsumerControl::widenForBursts);
    }

    /**
     * Sets the consumer's callbacks.
     *
     * @param onEnd is called when the consumer has ended, also after {@link #close}
     */
    public void listen(Consumer<ConsumerListener.Run> onDelivery, Consumer<Refusal> onEnd) {
        delivered = onDelivery;
        ended = onEnd;
    }

    /**
     * Sets the listener for {@link ConsumerListener#activeChanged}. If a value has already arrived, the listener
     * receives the latest one at once. Requires the feature {@code ACTIVE_CONSUMER}.
     */
    public void whenActiveChanges(Consumer<Boolean> listener) {
        activeChanged = listener;
        if (active != null) {
            listener.accept(active);
        }
    }

    public void whenAckedElsewhere(AckListener listener) {
        ackedElsewhere = listener;
    }

    void activeChanged(boolean value) {
        active = value;
        activeChanged.accept(value);
    }

    void closed(Refusal why) {
        session.consumers.remove(handle);
        prefetchChanges++;
        Promise<Refusal> closing = closed == null ? Promise.promise() : closed;
        closed = closing;
        completeUpTo(Long.MAX_VALUE);
        ended.accept(why);
        closing.complete(why);
    }

    /**
     * Records that the client was sent a message that it must settle. The prefetch in bytes grows with these messages,
     * so that only the prefetch count limits the consumer.
     *
     * @param unackedCount the number of unacked messages, including this one
     */
    public void written(DeliveryBuffer.Delivery<?> delivery, long unackedCount) {
        writtenTag = Math.max(writtenTag, delivery.tag());
        control().ifPresent(core -> core.ackTiming().written(delivery.tag()));
        unackedBytes.written(delivery.sizeBytes(), unackedCount);
    }

    /**
     * Makes each message that is {@link #written} and not settled count as failed when this consumer ends, whether or
     * not the end is orderly. No message fails if the node disconnects the client.
     */
    public void failUnsettledAtEnd() {
        control().ifPresent(core -> core.failUnsettledAtEnd(() -> session.isSentAway() ? 0 : writtenTag));
    }

    /** Reports that the adapter's own timeout has expired; see {@link ConsumerControl.AckTiming#timedOut}. */
    public void timedOut(long timeoutMs, long graceMs) {
        control().ifPresent(core -> core.ackTiming().timedOut(timeoutMs, graceMs));
    }

    /** See {@link ConsumerControl.AckTiming#isTimedOut}. */
    public boolean isTimedOut() {
        return control().map(core -> core.ackTiming().isTimedOut()).orElse(false);
    }

    /** See {@link ConsumerControl.AckTiming#hasEverTimedOut}. */
    public boolean hasEverTimedOut() {
        return control().map(core -> core.ackTiming().hasEverTimedOut()).orElse(false);
    }

    /** See {@link ConsumerControl.AckTiming#setBlocked}. */
    public void setBlocked(boolean blocked) {
        control().ifPresent(core -> core.ackTiming().setBlocked(blocked));
    }

    /** See {@link ConsumerControl.AckTiming#isRetry}. */
    public boolean isRetry(long tag) {
        return control().map(core -> core.ackTiming().isRetry(tag)).orElse(false);
    }

    /** Replaces the queue's ack timeout for this consumer; see {@link ConsumerControl.AckTiming#setTimeout}. */
    public void setAckTimeout(long ms) {
        control().ifPresent(core -> core.ackTiming().setTimeout(ms));
    }

    /**
     * Makes this consumer share a prefetch count with others, and returns the id of the shared prefetch; see
     * {@link ConsumerControl#sharePrefetch}.
     */
    public long sharePrefetch(long id, int count) {
        return control().map(core -> core.sharePrefetch(id, count)).orElse(id);
    }

    private Optional<ConsumerControl> control() {
        return session.core.consumer(handle);
    }

    /** Exempts the messages that were written so far from {@link #failUnsettledAtEnd}. */
    public void spareUnsettled() {
        writtenTag = 0;
    }

    /**
     * Settles a range of tags.
     *
     * @param delayMs the delay before a requeued message is delivered again, or {@link Nack#QUEUE_BACKOFF}
     */
    public void settle(TagOutcome outcome, long delayMs, long firstTag, long lastTag) {
        settle(outcome, RequeueReason.NONE, delayMs, firstTag, lastTag);
    }

    /**
     * Settles a range of tags.
     *
     * @param reason the reason for a requeue; any other than {@code NONE} replaces the delay
     */
    public void settle(TagOutcome outcome, RequeueReason reason, long delayMs, long firstTag, long lastTag) {
        if (closed == null) {
            settleCount++;
            session.core.run(
                    core -> core.settle(handle, outcome.pushed, reason, delayMs, Ranges.of(firstTag, lastTag)));
        }
    }

    /** Settles one tag, with the client's text for a failure. A requeued message gets the queue's back-off. */
    public void settle(TagOutcome outcome, long tag, String why) {
        if (closed == null) {
            settleCount++;
            session.core.run(core -> core.settle(
                    handle, outcome.pushed, RequeueReason.NONE, Nack.QUEUE_BACKOFF, Ranges.of(tag, tag), why));
        }
    }

    /** Acks a tag at the end of this iteration of the event loop, in one range with consecutive tags. */
    public void ackSoon(long tag) {
        if (firstAck == 0 || tag != lastAck + 1) {
            flushAcks();
            firstAck = tag;
            session.atEndOfTurn(this::flushAcks);
        }
        lastAck = tag;
    }

    /** See {@link Operations#ackOffsets}. */
    public Future<Void> ackOffsets(AckedOffsets acked) {
        return session.requests.askOnce(core -> core.ackOffsets(handle, acked));
    }

    void flushAcks() {
        long first = firstAck;
        firstAck = 0;
        if (first != 0) {
            settle(TagOutcome.ACK, 0, first, lastAck);
        }
    }

    /** Completes when the next settlement is applied, or the consumer has ended. Needs the feature SETTLED. */
    public Future<Void> nextApplied() {
        return awaitNext(Promise.promise());
    }

    /**
     * Like {@link #nextApplied}, but all calls share one future, which waits for the newest settlement. Use only one of
     * the two methods on a consumer.
     */
    public Future<Void> allApplied() {
        return awaitNext(awaited.isEmpty() ? Promise.promise() : awaited.removeLast().applied);
    }

    /**
     * Completes with true when all settlements so far are applied, or with false if the consumer ends first. Needs the
     * feature SETTLED.
     */
    public Future<Boolean> applied() {
        flushAcks();
        long count = settleCount;
        if (closed != null || appliedCount >= count) {
            return Future.succeededFuture(appliedCount >= count);
        }
        Promise<Void> applied = Promise.promise();
        awaited.add(new Awaited(count, applied));
        return applied.future().map(done -> appliedCount >= count);
    }

    private Future<Void> awaitNext(Promise<Void> applied) {
        awaited.add(new Awaited(settleCount + 1, applied));
        return applied.future();
    }

    void appliedUpTo(long count) {
        appliedCount = count;
        completeUpTo(count);
    }

    private void completeUpTo(long count) {
        while (!awaited.isEmpty() && awaited.element().settleCount <= count) {
            awaited.remove().applied.complete();
        }
    }

    /**
     * Sets the prefetch to this count, or to as much of it as the tenant's quota allows. {@link Integer#MAX_VALUE}
     * stands for no limit.
     */
    public void limitPrefetch(int count) {
        session.core.run(core ->
                core.setPrefetch(handle, new PrefetchRequest(count, granted.prefetchBytes(), true, false), null));
    }

    /**
     * Changes the prefetch. The future completes when the change is effective. It never completes if a later change
     * replaces this one, or the consumer ends.
     *
     * @param isCeiling see {@link PrefetchRequest}
     */
    public Future<?> setPrefetch(int count, int bytes, boolean isCeiling) {
        return changePrefetch(new PrefetchRequest(count, bytes, isCeiling, false));
    }

    /**
     * Stops the deliveries permanently. The consumer keeps its unacked messages. Completes like {@link #setPrefetch}.
     */
    public Future<?> stop() {
        return changePrefetch(
                new PrefetchRequest(/* count= */ 0, /* bytes= */ 1, /* isCeiling= */ false, /* stops= */ true));
    }

    private Future<?> changePrefetch(PrefetchRequest requested) {
        int number = ++prefetchChanges;
        Future<Long> never = Promise.<Long>promise().future();
        return session.requests.ask(core -> number == prefetchChanges && closed == null
                ? core.awaitPrefetch(handle, requested)
                        .compose(tag -> number == prefetchChanges ? Future.succeededFuture(tag) : never)
                : never);
    }

    /**
     * Closes the consumer, and completes with the reason for its end.
     *
     * @param delete whether its durable subscription is deleted too
     */
    public Future<Refusal> close(boolean delete) {
        flushAcks();
        if (closed == null) {
            closed = Promise.promise();
            session.core.run(core -> core.unsubscribe(handle, delete));
        }
        return closed.future();
    }
}
