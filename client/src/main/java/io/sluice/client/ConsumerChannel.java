package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.AckOverdue;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.FlushAcks;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.protocol.frame.Unsubscribe;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The protocol side of a {@link Consumer}. It subscribes, receives deliveries, and sends acks and nacks. After a
 * reconnect it tries to <em>resume</em>, which keeps its unacked messages. If the server refuses that, it subscribes
 * again. That starts a new <em>generation</em>, in which the earlier delivery tags are invalid. The <em>handle</em> is
 * the number that names the consumer on the current connection.
 *
 * <p><em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class ConsumerChannel implements Channel {
    /** How long a close waits for the server. This is shorter than the wait of {@link Consumer#close}. */
    private static final long CLOSE_WAIT_MS = 8_000;

    private final ClientSession session;
    private final String queue;
    private SubscriptionSpec subscription;
    private final Settlements settlements;
    private final Listener listener;
    private final JitteredBackoff backoff = new JitteredBackoff(50, 5_000, Math::random);
    private final CompletableFuture<Void> subscribed = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private PrefetchCount prefetchCount;
    private int prefetchBytes;
    private @Nullable Link link;
    private int handle = -1;
    private boolean resumable;
    private long consumerId;
    private long lastTag;
    /** The tags of the latest deliveries under the current handle. Null unless the queue has several partitions. */
    private @Nullable ArrayDeque<PartitionTags> received;

    private long generation;
    private boolean stopped;
    /** A temporary limit below the prefetch, or -1 if none has ever been set. */
    private int limit = -1;
    /** Whether the subscription retains its messages while this consumer is not subscribed. */
    private boolean retainsMessages;
    /** True from {@link #stepAside} until the consumer has subscribed again. */
    private boolean aside;
    /** The callback of {@link #stepAside}, or null once it has been called. */
    private java.util.function.@Nullable Consumer<SluiceException> placeTaken;

    private volatile boolean attached;
    private volatile int grantedCount;
    private volatile int grantedBytes;
    private volatile boolean ordersByKey;
    private volatile QueueBounds bounds = QueueBounds.NONE;
    private boolean closing;
    /** Whether this consumer is the active one, or null if the server has not reported that. */
    private @Nullable Boolean active;

    private java.util.function.Consumer<Boolean> activeListener = value -> {};
    private volatile boolean deleting;
    private volatile @Nullable ConsumerClosed deleteResponse;

    /** Receives the subscription's events, on the event loop. */
    interface Listener {
        void delivered(DeliveredRun run);

        /** Called when the consumer has subscribed or resumed. */
        void attached();

        /** Called when the queue's {@code ackTimeoutMs} has passed for a message. */
        void overdue(long generation, long tag);
    }

    ConsumerChannel(
            ClientSession session, String queue, ConsumerOptions options, Settlements settlements, Listener listener) {
        this.session = session;
        this.queue = queue;
        this.subscription = options.subscription();
        this.settlements = settlements;
        this.listener = listener;
        this.prefetchCount = new PrefetchCount(options.prefetchCount());
        this.prefetchBytes = options.prefetchBytes();
    }

    /** Returns a future that completes when the consumer has subscribed for the first time. Any thread. */
    CompletableFuture<Void> subscribed() {
        return subscribed;
    }

    /** Any thread. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns the maximum number of unacked messages that the server has granted. Any thread. */
    int grantedCount() {
        return grantedCount;
    }

    /** Returns the maximum size of the unacked messages that the server has granted. Any thread. */
    int grantedBytes() {
        return grantedBytes;
    }

    /** Returns the limits on what the queue retains. Any thread. */
    QueueBounds bounds() {
        return bounds;
    }

    /** Returns whether the messages of one message key must be processed in order. Any thread. */
    boolean ordersByKey() {
        return ordersByKey;
    }

    /**
     * Returns whether the consumer is subscribed on a live connection. If not, its messages may go to other consumers
     * without notice. Any thread.
     */
    boolean isAttached() {
        return attached;
    }

    // Subscribing

    @Override
    public void connected(Link newLink) {
        link = newLink;
        if (resumable) {
            resume(newLink);
        } else {
            subscribe(newLink);
        }
    }

    private void resume(Link on) {
        session.request(
                on,
                new PendingRequest(frame -> resumed(on, (Subscribed) frame), refusal -> notResumed(on, refusal)),
                id -> new ResumeConsumer(
                        id,
                        consumerId,
                        lastTag,
                        stopped ? 1 : prefetchCount.value(),
                        prefetchBytes,
                        queue,
                        ordersByKey ? settlements.lastRepeatedReturn() : 0,
                        received == null ? null : List.copyOf(received)));
    }

    private void resumed(Link on, Subscribed frame) {
        if (link == on) {
            attach(frame);
            settlements.resumed(handle).forEach(on::send);
            unsubscribeOrContinue(on);
        }
    }

    /**
     * Handles a refused resume. A temporary refusal, such as for a shard without a leader, is retried. After any other
     * refusal the consumer subscribes again. The server then redelivers its messages, and settling the old deliveries
     * has no effect.
     */
    private void notResumed(Link on, Failure refusal) {
        if (link != on) {
            return;
        }
        if (closing && !refusal.code().retryable()) {
            end(undelivered());
        } else if (isTemporary(refusal)) {
            session.later(Math.max(backoff.nextMs(), refusal.retryAfterMs()), () -> resumeAgain(on));
        } else {
            resumable = false;
            subscribe(on);
        }
    }

    /**
     * Returns whether a refusal is temporary. That includes an exceeded quota, because for a while the quota still
     * counts this consumer on its previous node.
     */
    private boolean isTemporary(Failure refusal) {
        if (refusal.code() == ErrorCode.QUOTA_EXCEEDED) {
            session.callbacks().error(new SluiceException(refusal.code(), refusal.message()));
            return true;
        }
        return refusal.code().retryable();
    }

    private void resumeAgain(Link on) {
        if (link == on && handle < 0 && resumable && !ended.isDone()) {
            resume(on);
        }
    }

    private void subscribe(Link on) {
        if (aside && limit == 0) {
            return;
        }
        String problem = subscription.problem();
        if (problem != null) {
            end(new SluiceException(ErrorCode.FORBIDDEN, problem));
            return;
        }
        generation = settlements.restarted();
        lastTag = 0;
        int count = aside ? wantedCount() : prefetchCount.value();
        session.request(
                on,
                new PendingRequest(frame -> subscribed(on, (Subscribed) frame), refusal -> notSubscribed(on, refusal)),
                id -> new Subscribe(id, count, prefetchBytes, queue, subscription));
    }

    private void subscribed(Link on, Subscribed frame) {
        if (link == on) {
            retainsMessages = frame.lasting();
            aside = false;
            attach(frame);
            unsubscribeOrContinue(on);
            // Subscribing again after a failure must not move the subscription a second time.
            subscription = subscription.withSeek(false);
            subscribed.complete(null);
        }
    }

    private void attach(Subscribed frame) {
        handle = frame.handle();
        consumerId = frame.consumerId();
        grantedCount = frame.prefetchCount();
        grantedBytes = frame.prefetchBytes();
        ordersByKey = frame.ordersByKey();
        bounds = frame.bounds();
        resumable = true;
        received = received == null ? null : new ArrayDeque<>();
        backoff.reset();
        session.router().consumer(handle, this);
    }

    private void unsubscribeOrContinue(Link on) {
        settle();
        if (closing) {
            on.send(new Unsubscribe(handle, deleting));
        } else if (stopped || limit >= 0) {
            sendPrefetch();
        }
        attached = true;
        listener.attached();
    }

    private void notSubscribed(Link on, Failure refusal) {
        if (link == on) {
            // The first subscription is retried only when it is throttled, and only as long as its caller waits.
            if (awaitsPlace(refusal)
                    || refusal.code() == ErrorCode.THROTTLED
                    || subscribed.isDone() && isTemporary(refusal)) {
                session.later(Math.max(backoff.nextMs(), refusal.retryAfterMs()), () -> resubscribe(on));
            } else {
                end(new SluiceException(refusal.code(), refusal.message()));
            }
        }
    }

    /**
     * Returns whether an exclusive consumer has taken over during {@link #stepAside}, so that a later retry can
     * succeed. Returns false if the subscription exists with other options, because that lasts until it is deleted.
     */
    private boolean awaitsPlace(Failure refusal) {
        if (!aside
                || refusal.code() != ErrorCode.ALREADY_EXISTS
                || refusal.message().contains(": delete it")) {
            return false;
        }
        if (placeTaken != null) {
            SluiceException reason = new SluiceException(
                    refusal.code(), "the consumer of " + queue + " waits for its place: " + refusal.message());
            session.callbacks().error(reason);
            placeTaken.accept(reason);
            placeTaken = null;
        }
        return true;
    }

    private void resubscribe(Link on) {
        if (link == on && handle < 0 && !ended.isDone()) {
            subscribe(on);
        }
    }

    void prefetch(int count, int bytes) {
        prefetchCount = new PrefetchCount(count);
        prefetchBytes = bytes;
        sendPrefetch();
    }

    /** Limits the prefetch to at most {@code count} messages, without changing the configured prefetch. */
    void limit(int count) {
        if (count > 0) {
            // Requeued messages must be back in their positions before the server delivers again.
            settle();
        }
        boolean returns = aside && limit == 0;
        limit = count;
        sendPrefetch();
        if (returns && link != null) {
            resubscribe(link);
        }
    }

    /**
     * Unsubscribes while the limit is 0, so that another consumer can become the single or exclusive one. A higher
     * limit subscribes again. Does nothing if the subscription could lose messages meanwhile.
     *
     * @param onPlaceTaken is called once if this consumer then has to wait for an exclusive consumer to end
     */
    void stepAside(java.util.function.Consumer<SluiceException> onPlaceTaken) {
        if (retainsMessages && limit == 0 && link != null && handle >= 0 && !stopped && !closing) {
            settle();
            link.send(new Unsubscribe(handle));
            dropHandle();
            settlements.restarted();
            resumable = false;
            aside = true;
            placeTaken = onPlaceTaken;
        }
    }

    /**
     * Returns whether these messages reach twice the prefetch. A single message never does, because it may be larger
     * than the prefetch. Any thread that has received messages from the event loop may call it.
     */
    boolean exceedsPrefetchTwice(int count, long bytes) {
        return count > 1 && (count >= 2L * prefetchCount.value() || (grantedBytes > 0 && bytes >= 2L * grantedBytes));
    }

    private void sendPrefetch() {
        if (link != null && handle >= 0) {
            link.send(new SetPrefetch(handle, stopped ? 0 : wantedCount(), prefetchBytes));
        }
    }

    private int wantedCount() {
        return limit < 0 ? prefetchCount.value() : Math.min(limit, prefetchCount.value());
    }

    // Deliveries and settlements

    /** Returns the handle under which the tags of a generation are valid now, or 0 if there is none. */
    int handleOf(long tagGeneration) {
        return handle >= 0 && settlements.isCurrent(tagGeneration) ? handle : 0;
    }

    void delivered(Deliver frame) {
        // Use the count in this frame, because SETTLED may come later or not at all.
        long settledFrames = settlements.settled(frame.settledFrames());
        long last = frame.firstTag() + frame.count() - 1;
        if (last <= lastTag) {
            return;
        }
        if (frame.partitionTag() != 0) {
            note(new PartitionTags(frame.firstTag(), frame.count(), frame.partition(), frame.partitionTag()));
        }
        if (stopped) {
            long first = lastTag + 1;
            lastTag = last;
            release(first);
            return;
        }
        int seenCount = (int) Math.max(0, lastTag + 1 - frame.firstTag());
        ByteBuffer messages = frame.messages().slice();
        if (seenCount > 0) {
            messages =
                    messages.position(HandlerRunner.skip(messages, seenCount)).slice();
        }
        lastTag = last;
        long nowNs = System.nanoTime();
        prefetchCount.acked(settledFrames, nowNs);
        if (prefetchCount.received(frame.count() - seenCount, nowNs)) {
            sendPrefetch();
        }
        listener.delivered(new DeliveredRun(
                generation,
                frame.firstTag() + seenCount,
                frame.count() - seenCount,
                frame.deliveryCount(),
                frame.timestampMs(),
                settledFrames,
                frame.deadLetter(),
                messages,
                frame.offsetOf(frame.firstTag() + seenCount),
                frame.partition()));
    }

    /**
     * Stores which partition some delivery tags belong to. A resume sends this mapping, because the node may fail
     * before it has appended the mapping to the Raft log.
     */
    private void note(PartitionTags tags) {
        received = received == null ? new ArrayDeque<>() : received;
        if (received.size() == PartitionTags.MAX_COUNT) {
            received.removeFirst();
        }
        received.addLast(tags);
    }

    /** Sets the prefetch to 0, and releases the messages that no handler has started. */
    void stop(HandlerRunner.Begun begun) {
        if (!stopped && !ended.isDone()) {
            stopped = true;
            sendPrefetch();
            release(begun.generation() == generation ? begun.tag() + 1 : 1);
        }
    }

    private void release(long firstTag) {
        if (firstTag <= lastTag) {
            settlements.nackUndecided(generation, firstTag, lastTag, Outcome.RELEASE, 0, applied -> {});
            settle();
        }
    }

    /** Sends the settlements that the application has made since the last call. */
    void settle() {
        if (link != null && handle >= 0) {
            List<Frame> frames = settlements.drain(handle);
            frames.forEach(link::send);
            if (!frames.isEmpty()) {
                prefetchCount.acking(settlements.lastFrame(), System.nanoTime());
            }
            if (settlements.takeAwaited() && session.has(Features.DELAYED_ACKS)) {
                link.send(new FlushAcks(handle));
            }
        }
    }

    void overdue(AckOverdue frame) {
        listener.overdue(generation, frame.tag());
    }

    void setActive(boolean value) {
        if (active == null || active != value) {
            active = value;
            activeListener.accept(value);
        }
    }

    /** Replaces the listener, and passes it the present value if there is one. */
    void whenActiveChanges(java.util.function.Consumer<Boolean> newListener) {
        activeListener = newListener;
        if (active != null) {
            newListener.accept(active);
        }
    }

    void settled(Settled frame) {
        var unused = settlements.settled(frame.frames());
    }

    // Closing

    /** Unsubscribes. If there is no connection and settlements are pending, waits for the next connection first. */
    void close() {
        if (closing) {
            return;
        }
        closing = true;
        if (link != null && handle >= 0) {
            unsubscribeOrContinue(link);
        } else if (settlements.isEmpty()) {
            end(null);
        }
        var unused = session.waitTimer()
                .limit(ended, CLOSE_WAIT_MS)
                .whenComplete((done, late) -> session.onLoop(() -> end(undelivered())));
    }

    /** Returns the error for a close whose settlements may not have reached the server, or null if there are none. */
    private @Nullable SluiceException undelivered() {
        String lost =
                "the consumer of " + queue + " was closed while no server could be reached: messages that it acked"
                        + " or nacked last may be delivered again";
        return settlements.isEmpty() ? null : new SluiceException(ErrorCode.UNAVAILABLE, lost);
    }

    /** Makes {@link #close} delete the subscription. Any thread may call it, before the close. */
    void deleteOnClose() {
        deleting = true;
    }

    /**
     * Checks the result of {@link #deleteOnClose}. Any thread may call it, after the consumer has ended.
     *
     * @throws SluiceException unless the server has confirmed the deletion
     */
    void checkDeleted() {
        ConsumerClosed answer = deleteResponse;
        if (answer == null || answer.code().retryable()) {
            throw new SluiceException(
                    ErrorCode.UNAVAILABLE, "the subscription may still exist: subscribe and delete it again");
        } else if (answer.code() != ErrorCode.NOT_FOUND) {
            throw new SluiceException(answer.code(), answer.message());
        }
    }

    void closed(ConsumerClosed frame) {
        deleteResponse = deleting ? frame : null;
        Link on = link;
        dropHandle();
        resumable = false;
        if (closing) {
            end(null);
        } else if (frame.code().retryable() && on != null) {
            session.later(backoff.nextMs(), () -> resubscribe(on));
        } else {
            end(new SluiceException(frame.code(), frame.message()));
        }
    }

    @Override
    public boolean mayMove() {
        return !closing;
    }

    @Override
    public void disconnected() {
        dropHandle();
        link = null;
        if (closing && settlements.isEmpty()) {
            end(null);
        }
    }

    private void dropHandle() {
        session.router().forgetConsumer(handle);
        handle = -1;
        attached = false;
        if (active != null) {
            setActive(false);
        }
    }

    @Override
    public void ended(SluiceException reason) {
        end(reason);
    }

    /** @param reason the failure, or null if the application has closed the consumer */
    private void end(@Nullable SluiceException reason) {
        if (ended.isDone()) {
            return;
        }
        dropHandle();
        settlements.restarted();
        session.unregister(this);
        if (reason == null) {
            ended.complete(null);
        } else {
            // Report the error first. A caller that waits for the end may close the client, which drops later errors.
            if (subscribed.isDone()) {
                session.callbacks().error(reason);
            }
            ended.completeExceptionally(reason);
        }
        subscribed.completeExceptionally(
                reason != null ? reason : new SluiceException(ErrorCode.UNAVAILABLE, "the consumer was closed"));
    }

    /** Ends a consumer whose first subscription has failed or timed out. */
    void abandon() {
        stopped = true;
        closing = true;
        if (link != null && handle >= 0) {
            link.send(new Unsubscribe(handle));
        }
        end(null);
    }
}
