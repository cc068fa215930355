package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import io.vertx.core.tracing.TracingPolicy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReadStream} of the messages of a queue, which continues after reconnects.
 *
 * <p>A {@link #handler} must <em>settle</em> each message: ack, nack or release it. {@link #process} and the pipes
 * settle each message by the outcome of a future. While the stream is paused or has no handler, the prefetched messages
 * are buffered, and the server sends no more. All handlers run on the context that opened the consumer, where each
 * message has its own context locals. Safe for any thread.
 */
public final class VertxConsumer implements ReadStream<VertxDelivery> {
    private static final long SETTLE_WAIT_MS = 5_000;
    /**
     * Selects the default wait: {@link #SETTLE_WAIT_MS}, prolonged while the server delays a publish of this client.
     */
    private static final long DEFAULT_WAIT = Long.MIN_VALUE;

    private final CallerContext owner;
    private final DeliveryFlow flow;
    private final boolean autoAck;
    private final CompletableFuture<Void> ended;
    private volatile long closeWaitMs = DEFAULT_WAIT;
    private volatile boolean piped;
    private @Nullable Handler<Throwable> exceptionHandler;
    private @Nullable Handler<Void> endHandler;
    private boolean endReported;
    private @Nullable Throwable failure;

    VertxConsumer(CallerContext owner, DeliveryFlow flow, boolean autoAck) {
        this.owner = owner;
        this.flow = flow;
        this.autoAck = autoAck;
        this.ended = flow.consumer().ended().whenComplete((done, reason) -> {
            var unused = flow.stop();
            owner.run(() -> reportEnd(reason == null ? null : CallerContext.cause(reason)));
        });
    }

    /**
     * Sets the handler, which must settle each message, at once or later. With {@link ConsumerOptions#autoAck}, a
     * message is acked when the handler returns. If the handler throws, the message has failed, and the exception goes
     * to the context's exception handler.
     */
    @Override
    public VertxConsumer handler(@Nullable Handler<VertxDelivery> handler) {
        if (handler == null || !autoAck || piped) {
            flow.handler(handler, Integer.MAX_VALUE);
        } else {
            flow.handler(
                    message -> {
                        handler.handle(message);
                        message.finish(null);
                    },
                    Integer.MAX_VALUE);
        }
        return this;
    }

    /** As {@link #process(int, Function)}, one message after the other. */
    public VertxConsumer process(Function<VertxDelivery, Future<?>> work) {
        return process(1, work);
    }

    /**
     * Processes each message with an asynchronous function, in place of a handler. A message is acked when its future
     * succeeds. If the future fails, the message has failed, and the failure goes to the context's exception handler.
     * In a queue with order by key, the messages of one message key are processed one after the other.
     *
     * @param concurrency the maximum number of messages whose futures are incomplete; the prefetch also limits it
     */
    public VertxConsumer process(int concurrency, Function<VertxDelivery, Future<?>> work) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("concurrency: must be at least 1, is " + concurrency);
        }
        Objects.requireNonNull(work, "work");
        flow.handler(new ConcurrentWork(owner, flow, work), concurrency);
        return this;
    }

    @Override
    public VertxConsumer pause() {
        flow.pause();
        return this;
    }

    @Override
    public VertxConsumer resume() {
        return fetch(Long.MAX_VALUE);
    }

    @Override
    public VertxConsumer fetch(long amount) {
        if (amount < 0) {
            throw new IllegalArgumentException("amount: must not be negative, is " + amount);
        }
        flow.fetch(amount);
        return this;
    }

    /**
     * Sets the handler for the failure that ends the consumer, for example the deletion of its queue. A lost connection
     * is not a failure. Without this handler, the failure goes to the context's exception handler.
     */
    @Override
    public synchronized VertxConsumer exceptionHandler(@Nullable Handler<Throwable> handler) {
        exceptionHandler = handler;
        Throwable reason = failure;
        if (handler != null && reason != null) {
            owner.run(() -> handler.handle(reason));
        }
        return this;
    }

    /**
     * Sets the handler that is called when the consumer has ended: after {@link #close}, or after the exception
     * handler.
     */
    @Override
    public synchronized VertxConsumer endHandler(@Nullable Handler<Void> handler) {
        endHandler = handler;
        if (handler != null && endReported) {
            owner.run(() -> handler.handle(null));
        }
        return this;
    }

    private synchronized void reportEnd(@Nullable Throwable reason) {
        endReported = true;
        failure = reason;
        if (reason != null && exceptionHandler == null) {
            owner.report(reason);
        }
        exceptionHandler(exceptionHandler);
        endHandler(endHandler);
    }

    /** Returns a pipe that settles messages as {@link #pipeTo(WriteStream, Function)} does. */
    @Override
    public Pipe<VertxDelivery> pipe() {
        piped = true;
        return new SettlingPipe(this, ReadStream.super.pipe());
    }

    /** As {@link #pipeTo(WriteStream, Function)}, without converting the messages. */
    @Override
    public Future<Void> pipeTo(WriteStream<VertxDelivery> destination) {
        return pipe().to(destination);
    }

    /**
     * Writes each message to the destination, and acks it when that write has succeeded. If a write fails, its message
     * has failed, and so has the pipe. The consumer is closed when the pipe ends.
     *
     * @param convert for example {@code VertxDelivery::bodyAsBuffer}; if it throws, only that message has failed
     */
    public <T> Future<Void> pipeTo(WriteStream<T> destination, Function<VertxDelivery, T> convert) {
        piped = true;
        return new SettlingPipe(this, ReadStream.super.pipe()).to(destination, convert);
    }

    /**
     * Sets how long {@link #close()} and an undeployment wait for the handler to settle its messages. By default they
     * wait for 5 s, or up to 50 s while the server delays a publish of this client.
     */
    public VertxConsumer setCloseWaitMs(long waitMs) {
        if (waitMs < 0) {
            throw new IllegalArgumentException("waitMs: must not be negative, is " + waitMs);
        }
        closeWaitMs = waitMs;
        return this;
    }

    /**
     * Sets when the tracer of Vert.x gets a span for a message. The default, {@code PROPAGATE}, needs a trace in the
     * message's headers. Call it before you set the handler.
     */
    public VertxConsumer setTracingPolicy(TracingPolicy policy) {
        flow.tracingPolicy(Objects.requireNonNull(policy, "policy"));
        return this;
    }

    /** As {@link #close(long)}, with the time of {@link #setCloseWaitMs}. */
    public Future<Void> close() {
        return close(closeWaitMs);
    }

    /**
     * Stops deliveries, waits until the handler has settled the messages that it has received, and unsubscribes. All
     * other messages return to the queue, which does not count as a failure.
     *
     * @return a future that fails if the connection is lost, and the acks could not be sent within another 8 s
     */
    public Future<Void> close(long waitMs) {
        return CallerContext.of(owner.context().owner()).call(() -> closing(waitMs));
    }

    private CompletableFuture<Void> closing(long waitMs) {
        if (ended.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        var unused = drain(waitMs).thenCompose(waited -> flow.consumer().beginClose());
        // Complete only after the end handlers, which run two tasks later on the owner's context.
        return ended.thenCompose(done -> owner.passed());
    }

    /** Stops deliveries, and waits until the handler's messages are settled. Never fails. */
    private CompletableFuture<Void> drain(long waitMs) {
        Consumer consumer = flow.consumer();
        var settled = flow.stop()
                .thenCompose(idle -> consumer.applied(consumer.settlements().generation()));
        return (waitMs == DEFAULT_WAIT
                        ? consumer.waitTimer()
                                .begin(SETTLE_WAIT_MS, WaitTimer.Awaited.HANDLER)
                                .limit(settled)
                        : settled.orTimeout(waitMs, TimeUnit.MILLISECONDS))
                .exceptionally(late -> null);
    }

    OpenStreams.Closer closer() {
        return new OpenStreams.Closer(() -> closing(closeWaitMs), ended);
    }

    /** Limits the prefetch. With 0, the buffered messages and those that still arrive are released. */
    void limit(int count) {
        flow.limit(count);
    }

    /**
     * Unsubscribes until the limit is raised, so that another consumer can take over:
     * {@link ConsumerChannel#stepAside}.
     */
    void stepAside(Handler<SluiceException> placeTaken) {
        flow.stepAside(placeTaken);
    }

    void pipeClosed() {
        piped = false;
    }

    boolean isStopped() {
        return flow.isStopped();
    }
}
