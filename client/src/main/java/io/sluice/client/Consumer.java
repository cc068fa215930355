package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Consumes one queue until it is closed, and continues after reconnects. The server pushes messages up to the prefetch,
 * and the consumer passes them to the application's handler. Create it with {@link SluiceClient#consumer}.
 *
 * <p>After a short loss of the connection, the consumer keeps its unacked messages. After a longer loss it subscribes
 * again, and the server redelivers those messages to any consumer, with a higher delivery count. Safe for any thread.
 */
public final class Consumer implements AutoCloseable {
    private static final long CLOSE_WAIT_MS = 10_000;
    /** How long a close waits for transactions in flight. This is longer than an election. */
    private static final long COMMIT_WAIT_MS = 8_000;

    private final ClientSession session;
    private final String queue;
    private final Settlements settlements;
    private final ConsumerChannel channel;
    private final HandlerRunner dispatcher;
    private final SerialExecutor executor;
    private final RequeuedKeys requeuedKeys;
    private final OpenDeliveries open = new OpenDeliveries();
    private final boolean autoAck;
    private final Map<Object, CompletableFuture<?>> commits = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Void> ended;

    /** @param inbox buffers the prefetched messages; null to call the handler on this consumer's own executor */
    Consumer(
            ClientSession session,
            String queue,
            ConsumerOptions options,
            HandlerRunner.Handlers handlers,
            @Nullable Inbox inbox) {
        this.session = session;
        this.queue = queue;
        this.autoAck = options.autoAck();
        this.settlements = new Settlements();
        this.executor = session.callbacks().serial(options.callbacksOnEventLoop());
        this.dispatcher = new HandlerRunner(
                this,
                handlers,
                session.callbacks(),
                options.autoAck(),
                session.options().maxFrameBytes());
        Inbox used = inbox == null ? new SerialInbox(this, session, dispatcher, executor) : inbox;
        this.channel = new ConsumerChannel(session, queue, options, settlements, new Events(used));
        this.requeuedKeys = new RequeuedKeys();
        this.ended = channel.ended();
    }

    ConsumerChannel channel() {
        return channel;
    }

    /** Returns whether this consumer can still settle these messages. If not, the server redelivers them. */
    boolean isCheckedOut(DeliveredRun run) {
        return settlements.isCurrent(run.generation());
    }

    /** Calls {@link HandlerRunner#dispatch} on this thread. The caller must pass runs one at a time, in order. */
    boolean dispatch(DeliveredRun run) {
        return dispatcher.dispatch(run);
    }

    /** Records that a message has been passed to the handler. Only queues with order by key need this record. */
    void opened(Delivery delivery) {
        if (channel.ordersByKey()) {
            open.add(delivery, count -> channel.exceedsPrefetchTwice(count - 1, 0));
        }
    }

    void opened(DeliveryBatch batch) {
        if (channel.ordersByKey()) {
            batch.forEach(this::opened);
        }
    }

    Settlements settlements() {
        return settlements;
    }

    /** Runs a task on the handler's thread, after the messages that have arrived so far. */
    void afterWaitingRuns(Runnable task) {
        executor.execute(task);
    }

    /** Changes the prefetch: how many unacked messages, and how many bytes of them, this consumer may have. */
    public void prefetch(int count, int bytes) {
        ConsumerOptions checked = ConsumerOptions.DEFAULT.withPrefetch(count, bytes);
        session.onLoop(() -> channel.prefetch(checked.prefetchCount(), checked.prefetchBytes()));
    }

    /**
     * Returns the maximum number of unacked messages that the server granted when this consumer subscribed. This is the
     * requested prefetch, reduced to the server's own limit.
     */
    public int grantedCount() {
        return channel.grantedCount();
    }

    /** As {@link #grantedCount}, for the bytes of the messages. */
    public int grantedBytes() {
        return channel.grantedBytes();
    }

    /**
     * Returns the limits on what the queue retains while this consumer does not read. For a topic, these are the limits
     * of the consumer's subscription.
     */
    public QueueBounds bounds() {
        return channel.bounds();
    }

    /** Returns whether later messages of a message key may have to wait until the earlier ones are settled. */
    public boolean ordersByKey() {
        return channel.ordersByKey();
    }

    /**
     * Sets a listener for whether this consumer is the active one of a subscription in the mode {@code single}. The
     * listener receives the present value first, and then each change. A consumer is not active while it stands by, has
     * no connection, or has ended. With partitions, it is active if it is active in any partition. In other modes the
     * listener is never called.
     *
     * <p>The listener replaces an earlier one. It runs on the handler's thread, between two messages.
     */
    public void whenActiveChanges(java.util.function.Consumer<Boolean> listener) {
        Objects.requireNonNull(listener, "listener");
        session.onLoop(() -> channel.whenActiveChanges(active -> executor.execute(() -> listener.accept(active))));
    }

    /**
     * Returns a future that completes when this consumer has ended. It completes normally after {@link #close}.
     * Otherwise it fails with a {@link SluiceException}, for example when the queue was deleted.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Runs a task when this consumer ends. The task has finished when {@link #close} returns. */
    void whenEnded(Runnable task) {
        ended = channel.ended().whenComplete((done, failure) -> task.run());
    }

    /**
     * Stops deliveries, and releases the messages that no handler has started. The application may still settle the
     * other messages until {@link #close}. So first stop the consumer, then let your own threads finish, and then close
     * it.
     */
    public void stop() {
        HandlerRunner.Begun begun = dispatcher.stop();
        session.onLoop(() -> channel.stop(begun));
    }

    /**
     * Stops deliveries, lets the handler finish its current message, sends the buffered acks and unsubscribes. Messages
     * that are still unacked return to the queue, which does not count as a failure.
     *
     * <p>Waits up to 10 s for the handler, or up to 100 s while the server delays a publish of this client. If the
     * connection is lost and is not restored in time, the acks are lost. The client's listener then receives an error,
     * and {@link #ended} fails.
     *
     * <p>When it is called by the handler or on the event loop, this method does not wait. It then takes effect when
     * the handler returns.
     */
    @Override
    public void close() {
        if (session.callbacks().isClosed()) {
            return;
        }
        boolean mayWait = !executor.isCurrent() && !session.isLoop();
        CompletableFuture<Void> handled = beginClose();
        if (mayWait) {
            await(handled, WaitTimer.Awaited.HANDLER);
            await(closeAfterCommits(), WaitTimer.Awaited.RESPONSE);
            await(ended, WaitTimer.Awaited.RESPONSE);
        }
    }

    /**
     * As {@link #close}, and deletes the durable subscription with its messages. The handler must not call this.
     *
     * @throws SluiceException if the subscription was not deleted because it is declared or has other consumers, or if
     *     the server did not respond
     */
    public void closeAndDelete() {
        if (executor.isCurrent() || session.isLoop()) {
            throw new IllegalStateException("closeAndDelete waits for the handler: call it from another thread");
        }
        if (!session.has(Features.SUBSCRIPTION_OPTIONS)) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, ClientSession.unsupported("closeAndDelete"));
        }
        channel.deleteOnClose();
        close();
        channel.checkDeleted();
    }

    /** Starts {@link #close} without waiting. The future completes when the handler has finished. */
    CompletableFuture<Void> beginClose() {
        stop();
        CompletableFuture<Void> handled = new CompletableFuture<>();
        executor.execute(() -> {
            dispatcher.finish();
            var unused = closeAfterCommits();
            handled.complete(null);
        });
        return handled;
    }

    /** Unsubscribes after the transactions in flight, because UNSUBSCRIBE would overtake them and make them fail. */
    private CompletableFuture<Void> closeAfterCommits() {
        return session.waitTimer()
                .limit(CompletableFuture.allOf(commits.values().toArray(new CompletableFuture<?>[0])), COMMIT_WAIT_MS)
                .exceptionally(reportedElsewhere -> null)
                .whenComplete((done, failure) -> session.onLoop(channel::close));
    }

    WaitTimer waitTimer() {
        return session.waitTimer();
    }

    String queue() {
        return queue;
    }

    /**
     * Returns whether a transaction of that session may ack this consumer's messages. With auto-ack it may not: the ack
     * would overtake the transaction, and the message could be removed although its results are not stored.
     */
    boolean mayTransactOn(ClientSession other) {
        return other == session && !autoAck;
    }

    /**
     * Tracks a transaction that acks the batch. After a conflict, releases those messages of the batch that this
     * consumer still has.
     */
    void committing(DeliveryBatch batch, CompletableFuture<?> outcome) {
        Object token = new Object();
        commits.put(token, outcome);
        var unused = outcome.whenComplete((done, failure) -> {
            commits.remove(token);
            if (failure == null) {
                open.settled(
                        batch.run().generation(),
                        batch.run().firstTag(),
                        batch.run().lastTag());
            }
            if (failure instanceof PublishRejectedException rejected
                    && rejected.code() == ErrorCode.CONFLICT
                    && isCheckedOut(batch.run())) {
                batch.releaseUndecided();
            }
        });
    }

    private void await(CompletableFuture<Void> future, WaitTimer.Awaited awaited) {
        try {
            session.waitTimer().begin(CLOSE_WAIT_MS, awaited).limit(future).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            // Any other reason why the consumer ended has been reported to the listener.
            if (e.getCause() instanceof TimeoutException late) {
                session.callbacks().error(new IllegalStateException(this + " did not end in time", late));
            }
        }
    }

    void ack(long generation, long firstTag, long lastTag) {
        open.settled(generation, firstTag, lastTag);
        if (settlements.ack(generation, firstTag, lastTag)) {
            session.onLoop(channel::settle);
        }
    }

    CompletableFuture<Void> ackConfirmed(long generation, long tag) {
        CompletableFuture<Void> receipt = new CompletableFuture<>();
        open.settled(generation, tag, tag);
        if (settlements.ack(generation, tag, receipt)) {
            session.onLoop(channel::settle);
        }
        return receipt;
    }

    /**
     * Returns a future that completes when the server has applied all settlements so far, and asks the server to apply
     * them without delay.
     */
    CompletableFuture<Void> applied(long generation) {
        CompletableFuture<Void> receipt = settlements.applied(generation);
        if (settlements.awaitsOnlySentAcks()) {
            session.onLoop(channel::settle);
        }
        return receipt;
    }

    /** Nacks, releases or discards a message. Has no effect if the application has settled the message already. */
    void nackMessage(Delivery delivery, Outcome outcome, long delayMs, String reason) {
        nackMessage(
                delivery,
                outcome,
                delayMs,
                LastFailure.clean(reason),
                outcome != Outcome.DISCARD && delivery.isCheckedOut());
    }

    /**
     * @param withFollowers whether the later messages of the same message key are requeued too, if the queue has order
     *     by key
     */
    private void nackMessage(Delivery delivery, Outcome outcome, long delayMs, String reason, boolean withFollowers) {
        long generation = delivery.generation();
        open.settled(generation, delivery.tag(), delivery.tag());
        LongConsumer applied = withFollowers ? returned(List.of(delivery)) : frame -> {};
        Settlements.NackTerms terms = new Settlements.NackTerms(outcome, delayMs, reason);
        if (settlements.nackUndecided(generation, delivery.tag(), delivery.tag(), terms, applied)) {
            session.onLoop(channel::settle);
        }
    }

    /**
     * Releases messages of one message key in one frame. With several frames, the server would redeliver the first
     * messages before the others are released.
     */
    void releaseTogether(List<Delivery> deliveries) {
        int last = deliveries.size() - 1;
        synchronized (settlements) {
            for (Delivery each : deliveries.subList(0, last)) {
                nack(each.generation(), each.tag(), each.tag(), Outcome.RELEASE, 0);
            }
            nackMessage(deliveries.get(last), Outcome.RELEASE, 0, "");
        }
    }

    /** Nacks or releases those messages of the batch that the application has not settled. */
    void nackUnsettled(DeliveryBatch batch, Outcome outcome, long delayMs) {
        DeliveredRun run = batch.run();
        long lastTag = run.lastTag();
        open.settled(run.generation(), run.firstTag(), lastTag);
        LongConsumer applied = returned(batch);
        if (settlements.nackUndecided(run.generation(), run.firstTag(), lastTag, outcome, delayMs, applied)) {
            session.onLoop(channel::settle);
        }
    }

    private LongConsumer returned(Iterable<Delivery> deliveries) {
        return channel.ordersByKey() ? requeuedKeys.returned(deliveries) : frame -> {};
    }

    RequeuedKeys requeuedKeys() {
        return requeuedKeys;
    }

    /** Nacks or releases messages that must not reach a handler, such as damaged messages. */
    void nack(long generation, long firstTag, long lastTag, Outcome outcome, long delayMs) {
        open.settled(generation, firstTag, lastTag);
        if (settlements.nack(generation, firstTag, lastTag, outcome, delayMs)) {
            session.onLoop(channel::settle);
        }
    }

    ReplyChannel replies() {
        return session.replies();
    }

    String reasonOf(Throwable thrown) {
        return ExceptionReasons.of(thrown, session.options());
    }

    int maxBodyBytes() {
        return session.options().maxBodyBytes();
    }

    @Override
    public String toString() {
        return "consumer of " + queue;
    }

    /** Passes the subscription's events to the inbox, and handles ack timeouts. */
    private final class Events implements ConsumerChannel.Listener {
        private final Inbox inbox;

        Events(Inbox inbox) {
            this.inbox = inbox;
        }

        @Override
        public void delivered(DeliveredRun run) {
            inbox.add(run);
        }

        @Override
        public void attached() {
            inbox.attached();
        }

        /** Handles an ack timeout. It counts as a failure only for a message that the application has started. */
        @Override
        public void overdue(long generation, long tag) {
            inbox.pauseIfBusy();
            if (!dispatcher.hasBegun(generation, tag)) {
                inbox.releaseBuffered();
            } else if (!channel.ordersByKey()) {
                settlements.nackUndecided(generation, tag, tag, Outcome.REQUEUE, Nack.QUEUE_BACKOFF, frame -> {});
            } else {
                Delivery late = open.takeOldest(generation, tag);
                if (late != null) {
                    nackMessage(
                            late, late.withdraw() ? Outcome.REQUEUE : Outcome.RELEASE, Nack.QUEUE_BACKOFF, "", true);
                }
            }
            channel.settle();
        }
    }
}
