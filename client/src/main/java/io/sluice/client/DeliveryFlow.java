package io.sluice.client;

import io.sluice.protocol.frame.Nack.Outcome;
import io.vertx.core.Handler;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the prefetched messages of a {@link VertxConsumer}, and passes them to its handler one by one, on the
 * application's Vert.x context. It implements the stream's flow control: <em>demand</em> is the number of messages that
 * the application has requested with {@code fetch} or {@code resume}. To <em>release</em> a message is to return it to
 * its queue with {@code Outcome.RELEASE}, which does not count as a failure.
 *
 * <p>A message goes through the {@link HandlerRunner} only when it leaves this buffer. So the runner can still
 * determine which messages no handler has started. It can also skip a buffered message that the server has taken back,
 * which happens when an earlier message with the same message key is requeued.
 *
 * <p><em>Invariants:</em> deliveries are stopped once twice the prefetch is buffered, so the buffer stays within about
 * three times the prefetch. One handler call runs at a time, even if a virtual thread suspends it. Safe for any thread.
 */
final class DeliveryFlow implements Inbox {
    /** After dispatching for this long, the flow yields to the other tasks of the context. */
    private static final long SLICE_NS = 1_000_000;

    private final CallerContext owner;
    private final ClientSession session;
    private final Consumer consumer;
    private final ArrayDeque<DeliveredRun> waiting = new ArrayDeque<>();
    private final CompletableFuture<Void> idle = new CompletableFuture<>();
    private @Nullable Handler<VertxDelivery> handler;
    /** The handler of the message that is being dispatched, because the application may remove it meanwhile. */
    private Handler<VertxDelivery> dispatchHandler = delivery -> {};

    private volatile TracingPolicy tracingPolicy = TracingPolicy.PROPAGATE;
    private long demand = Long.MAX_VALUE;
    private int busyCount;
    private int maxBusyCount = Integer.MAX_VALUE;
    /**
     * The {@link Delivery#generation} of the last message that the handler received. That number increases whenever the
     * consumer subscribes again.
     */
    private long generation;
    /** The messages of {@link #generation} that the handler has received and not settled. */
    private int unsettledCount;

    /** True from {@link #pause} until the application requests messages again, or the flow stops. */
    private boolean pausedByApplication;

    private final List<Runnable> afterPause = new ArrayList<>();
    private int waitingCount;
    private long waitingBytes;
    /**
     * Whether the buffer has reached twice the prefetch. This happens with a server older than format version 6, which
     * requeues messages without notice and sends others in their place.
     */
    private boolean overfull;
    /**
     * Whether the server's deliveries are stopped, from {@link #pauseIfBusy} until the handler can accept a message.
     */
    private boolean waitingForHandler;

    private int limit = Integer.MAX_VALUE;
    private boolean draining;
    private boolean stopped;
    /**
     * True once the context has finished any dispatch that was running at {@link #stop}, so that
     * {@link #unsettledCount} can only fall.
     */
    private boolean lastDispatchDone;

    DeliveryFlow(CallerContext owner, ClientSession session, String queue, ConsumerOptions options) {
        this.owner = owner;
        this.session = session;
        ConsumerOptions plain = options.withAutoAck(false).withCallbacksOnEventLoop(true);
        this.consumer = new Consumer(session, queue, plain, HandlerRunner.Handlers.of(this::handle), this);
    }

    Consumer consumer() {
        return consumer;
    }

    void tracingPolicy(TracingPolicy policy) {
        tracingPolicy = policy;
    }

    @Override
    public synchronized void add(DeliveredRun run) {
        while (!waiting.isEmpty() && !consumer.isCheckedOut(waiting.getFirst())) {
            take();
        }
        if (limit == 0) {
            release(run);
        } else if (!stopped) {
            if (!overfull && consumer.channel().exceedsPrefetchTwice(waitingCount, waitingBytes)) {
                overfull = true;
                applyLimit();
            }
            waiting.add(run);
            count(run.count(), run.messages().limit());
            wake();
        }
    }

    @Override
    public synchronized void attached() {
        if (waitingForHandler) {
            waitingForHandler = false;
            applyLimit();
        }
        runDeferred();
        wake();
    }

    @Override
    public synchronized void pauseIfBusy() {
        if (draining || !hasCapacity()) {
            waitingForHandler = true;
            consumer.channel().limit(0);
        }
    }

    @Override
    public synchronized void releaseBuffered() {
        while (!waiting.isEmpty()) {
            DeliveredRun run = take();
            if (consumer.isCheckedOut(run)) {
                consumer.nackUnsettled(new DeliveryBatch(consumer, run), Outcome.RELEASE, 0);
            }
        }
    }

    /** Limits the prefetch. With 0, the buffered messages and those that still arrive are returned to the queue. */
    synchronized void limit(int count) {
        limit = count;
        applyLimit();
        while (limit == 0 && !waiting.isEmpty()) {
            release(take());
        }
    }

    /**
     * Unsubscribes until the limit is raised, so that another consumer can take over. Call {@link #limit(int)} with 0
     * first. Does nothing if the limit is not 0, if the consumer is not subscribed, or if the subscription could lose
     * messages while it has no consumer.
     *
     * @param placeTaken is called once if this consumer, on subscribing again, must wait for an exclusive consumer to
     *     end
     */
    void stepAside(Handler<SluiceException> placeTaken) {
        session.onLoop(() -> consumer.channel().stepAside(placeTaken::handle));
    }

    private void applyLimit() {
        int count = overfull || waitingForHandler ? 0 : limit;
        session.onLoop(() -> consumer.channel().limit(count));
    }

    private DeliveredRun take() {
        DeliveredRun run = waiting.removeFirst();
        count(-run.count(), -run.messages().limit());
        return run;
    }

    private void count(int messages, int bytes) {
        waitingCount += messages;
        waitingBytes += bytes;
        if (overfull && waitingCount == 0) {
            overfull = false;
            applyLimit();
        }
    }

    /** Runs the task on the context, when the flow is neither paused nor disconnected, or has stopped. */
    synchronized void unlessPaused(Runnable task) {
        afterPause.add(task);
        runDeferred();
    }

    private void endPause() {
        pausedByApplication = false;
        runDeferred();
    }

    private void runDeferred() {
        if (stopped || (!pausedByApplication && consumer.channel().isAttached())) {
            afterPause.forEach(owner::run);
            afterPause.clear();
        }
    }

    private void release(DeliveredRun run) {
        consumer.nack(run.generation(), run.firstTag(), run.firstTag() + run.count() - 1, Outcome.RELEASE, 0);
    }

    /**
     * Sets the handler.
     *
     * @param maxBusy the maximum number of messages in progress, as {@link #busy} counts them
     */
    synchronized void handler(@Nullable Handler<VertxDelivery> value, int maxBusy) {
        handler = value;
        maxBusyCount = maxBusy;
        wake();
    }

    /** Changes the number of messages whose asynchronous work is in progress. */
    synchronized void busy(int change) {
        busyCount += change;
        wake();
    }

    synchronized void pause() {
        demand = 0;
        pausedByApplication = true;
    }

    synchronized void fetch(long amount) {
        demand = demand + amount < 0 ? Long.MAX_VALUE : demand + amount;
        if (amount > 0) {
            endPause();
        }
        wake();
    }

    private boolean mayDispatch() {
        return hasCapacity() && !waiting.isEmpty() && consumer.channel().isAttached();
    }

    private boolean hasCapacity() {
        return handler != null && demand > 0 && busyCount < maxBusyCount;
    }

    private void wake() {
        if (waitingForHandler && !draining && hasCapacity()) {
            waitingForHandler = false;
            applyLimit();
        }
        if (!draining && mayDispatch()) {
            draining = owner.run(this::drain);
        }
    }

    private void drain() {
        try {
            long beganNs = System.nanoTime();
            do {
                DeliveredRun next = next();
                if (next == null) {
                    break;
                }
                if (!consumer.dispatch(next)) {
                    putBack(next);
                }
            } while (System.nanoTime() - beganNs < SLICE_NS);
        } finally {
            synchronized (this) {
                draining = false;
                wake();
            }
        }
    }

    private synchronized @Nullable DeliveredRun next() {
        if (handler == null || !mayDispatch()) {
            return null;
        }
        dispatchHandler = handler;
        DeliveredRun run = take();
        if (run.count() > 1) {
            putBack(run.tail());
        }
        return run.head();
    }

    private synchronized void putBack(DeliveredRun run) {
        waiting.addFirst(run);
        count(run.count(), run.messages().limit());
    }

    private void handle(Delivery delivery) {
        Handler<VertxDelivery> target;
        synchronized (this) {
            if (demand > 0 && demand != Long.MAX_VALUE) {
                demand--;
            }
            unsettledCount = generation == delivery.generation() ? unsettledCount + 1 : 1;
            generation = delivery.generation();
            target = dispatchHandler;
        }
        VertxSpan span = beginSpan(delivery);
        VertxDelivery message =
                new VertxDelivery(span == null ? owner.duplicate() : span.handlerContext(), delivery, this, span);
        message.context().dispatch(() -> {
            try {
                target.handle(message);
            } catch (Throwable thrown) {
                message.finish(thrown);
                message.context().report(thrown);
            }
        });
    }

    /** Any publisher chooses the headers, so a tracer that fails on them must not keep a message from its handler. */
    private @Nullable VertxSpan beginSpan(Delivery delivery) {
        try {
            return VertxSpan.receive(owner, tracingPolicy, consumer.queue(), delivery);
        } catch (RuntimeException e) {
            owner.report(e);
            return null;
        }
    }

    /** As {@link Consumer#releaseTogether}, for messages that reached the handler, but not the application's code. */
    void releaseTogether(List<Delivery> deliveries) {
        consumer.releaseTogether(deliveries);
        deliveries.forEach(this::settled);
    }

    synchronized void settled(Delivery delivery) {
        if (delivery.generation() == generation && --unsettledCount == 0 && lastDispatchDone) {
            owner.run(() -> idle.complete(null));
        }
    }

    synchronized boolean isStopped() {
        return stopped;
    }

    /**
     * Stops the consumer, and returns the buffered messages to the queue. The future completes when the handler has
     * settled the messages that it has received.
     */
    CompletableFuture<Void> stop() {
        synchronized (this) {
            stopped = true;
            waiting.clear();
            endPause();
        }
        consumer.stop();
        // Check on the context, so that a message that is being dispatched now has been counted.
        var unused = owner.passed().thenRun(() -> {
            boolean done;
            synchronized (this) {
                lastDispatchDone = true;
                done = unsettledCount == 0 || !consumer.settlements().isCurrent(generation);
            }
            if (done) {
                idle.complete(null);
            }
        });
        return idle.copy();
    }
}
