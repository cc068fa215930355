package io.sluice.client;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.ScheduleSection;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.streams.WriteStream;
import io.vertx.core.tracing.TracingPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link WriteStream} that publishes to one queue. The future of a write completes with the confirm, when the message
 * is on disk on a majority of its replicas.
 *
 * <p>This class has the guarantees of a {@link Publisher}, and never blocks. Its write queue contains the messages
 * without an outcome. A writer may ignore {@link #writeQueueFull} until 64 MiB are buffered in addition to the
 * publisher's window. Further writes fail with {@code THROTTLED}. Each handler runs on the context that set it. Safe
 * for any thread.
 *
 * @param <T> the type of the bodies, see {@link #write}
 */
public final class VertxPublisher<T> implements WriteStream<T> {

    private final CallerContext loop;
    private final Vertx vertx;
    private final Publisher publisher;
    private final String queue;
    private final String address;
    private final WriteQueue writes;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** The failed writes whose futures have not yet reported the failure on the writer's context. Guarded by itself. */
    private final IdentityHashMap<CompletableFuture<Confirmation>, Throwable> unreportedFailures =
            new IdentityHashMap<>();

    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile TracingPolicy tracingPolicy = TracingPolicy.PROPAGATE;
    private volatile @Nullable Bound<Throwable> exceptionHandler;
    private volatile @Nullable Bound<Void> drainHandler;
    /** Whether the application saw a full queue. It may have drained before the application sets its handler. */
    private boolean drainDue;

    private record Bound<E>(CallerContext context, Handler<E> handler) {}

    VertxPublisher(Context loop, Publisher publisher, QueueAddress address, PublisherOptions options) {
        this.loop = new CallerContext(loop);
        this.vertx = loop.owner();
        this.publisher = publisher;
        this.queue = address.queue();
        this.address = address.toString();
        this.writes = new WriteQueue(publisher, queue, options, this::drained);
    }

    /**
     * Publishes a message.
     *
     * @param body a {@code JsonObject}, a {@code JsonArray}, a number or a boolean (JSON), a {@code String} (text), a
     *     {@code Buffer} or bytes, a {@link VertxMessage} with its key and headers, or a whole {@link Message}
     * @return fails with {@link PublishRejectedException}, or {@link IllegalArgumentException} for another type
     */
    @Override
    public Future<Void> write(T body) {
        return confirmed(() -> VertxBodies.encode(Objects.requireNonNull(body, "body")))
                .mapEmpty();
    }

    /** As {@link #write}, for a message with a message key, headers or a delay. See {@link VertxSluice#message}. */
    public Future<Confirmation> publish(Message message) {
        return confirmed(() -> message);
    }

    /** As {@link Publisher#schedule(String, Message, Duration)}. */
    public Future<String> schedule(Message message, Duration delay) {
        return defer(message, Deferral.afterDelay(Publisher.newId(), delay.toMillis()));
    }

    /** As {@link Publisher#schedule(String, Message, Instant)}. */
    public Future<String> schedule(Message message, Instant time) {
        return defer(message, Deferral.atTime(Publisher.newId(), time.toEpochMilli()));
    }

    /** As {@link Publisher#prepare}. */
    public Future<String> prepare(Message message, String owner) {
        return defer(message, Deferral.prepared(Publisher.newId(), owner, Deferral.DEFAULT_CHECK_AFTER_MS));
    }

    /** As {@link Publisher#defer(String, Message, Deferral)}. */
    public Future<String> defer(Message message, Deferral deferral) {
        return confirmed(() -> message, new Deferring(deferral, null)).map(deferral.id());
    }

    /** As {@link Publisher#replace}. */
    public Future<ScheduleOutcome> replace(Message message, Deferral deferral) {
        return put(message, new Deferring(deferral, ScheduleSection.ONCE));
    }

    /** As {@link Publisher#repeat}. */
    public Future<ScheduleOutcome> repeat(Message message, String id, Repetition repetition) {
        return put(message, Deferring.repeating(id, repetition));
    }

    private Future<ScheduleOutcome> put(Message message, Deferring deferring) {
        return confirmed(() -> message, deferring).map(confirmed -> deferring.outcome());
    }

    private Future<Confirmation> confirmed(Supplier<Message> message) {
        return confirmed(message, null);
    }

    private Future<Confirmation> confirmed(Supplier<Message> message, @Nullable Deferring deferral) {
        CompletableFuture<Confirmation> outcome = new CompletableFuture<>();
        // Create the future before the write is queued, so that futures complete in the order of the outcomes.
        Future<Confirmation> future = CallerContext.of(vertx).call(() -> outcome);
        future.onFailure(reported -> {
            synchronized (unreportedFailures) {
                unreportedFailures.remove(outcome);
            }
        });
        try {
            // The occurrences of a repeating schedule would all join one trace, which never ends.
            Message ready = deferral != null && deferral.repeats()
                    ? message.get()
                    : traced(operation(deferral), SpanKind.MESSAGING, message.get(), outcome);
            writes.add(ready, deferral, (sequence, rejection) -> {
                if (rejection == null) {
                    outcome.complete(new Confirmation(sequence));
                } else {
                    fail(outcome, rejection);
                }
            });
        } catch (RuntimeException wrongBody) {
            fail(outcome, wrongBody);
        }
        return future;
    }

    private static String operation(@Nullable Deferring deferring) {
        return deferring == null ? "send" : deferring.isPrepared() ? "prepare" : "schedule";
    }

    private Message traced(String name, SpanKind kind, Message message, CompletableFuture<?> outcome) {
        return VertxSpan.send(vertx, tracingPolicy, new VertxSpan.Operation(name, address, kind), message, outcome);
    }

    private void fail(CompletableFuture<Confirmation> outcome, Throwable failure) {
        synchronized (unreportedFailures) {
            unreportedFailures.put(outcome, failure);
        }
        outcome.completeExceptionally(failure);
        Bound<Throwable> bound = exceptionHandler;
        if (bound != null) {
            bound.context().run(() -> bound.handler().handle(failure));
        }
    }

    /**
     * Publishes a request, and completes with the first reply. Fails as {@link Publisher#request} does, and with a
     * {@link io.vertx.core.eventbus.ReplyException} if the reply {@linkplain ReplyMessage#isFailure is a failure}.
     * Later writes may overtake it. {@link #close} waits until it is stored, but not for its reply.
     */
    public Future<VertxMessage> request(T body, long timeoutMs) {
        return CallerContext.of(vertx).call(() -> {
            Message message =
                    VertxBodies.encode(Objects.requireNonNull(body, "body")).withHeader(Interchange.OUTCOME_TO, "true");
            WriteQueue.Announced write = writes.announce();
            CompletableFuture<Message> begun = new CompletableFuture<>();
            CompletableFuture<VertxMessage> outcome = begun.thenCompose(
                            ready -> publisher.request(queue, ready, timeoutMs, write::add))
                    .whenComplete((reply, failure) -> write.end(failure == null ? null : CallerContext.cause(failure)))
                    .thenApply(VertxBodies::of);
            // This runs at once. If the tracer throws, the outcome fails and the announced write ends.
            var unused = begun.completeAsync(() -> traced("request", SpanKind.RPC, message, outcome), Runnable::run);
            return outcome;
        });
    }

    /**
     * Sets when the tracer of Vert.x gets a span for a message. The default, {@code PROPAGATE}, needs an active trace.
     */
    public VertxPublisher<T> setTracingPolicy(TracingPolicy policy) {
        tracingPolicy = Objects.requireNonNull(policy, "policy");
        return this;
    }

    /** Sets how many messages without an outcome make the write queue full. The default is the publisher's window. */
    @Override
    public VertxPublisher<T> setWriteQueueMaxSize(int maxSize) {
        if (maxSize < 1) {
            throw new IllegalArgumentException("maxSize: must be at least 1, is " + maxSize);
        }
        writes.maxCount(maxSize);
        return this;
    }

    /**
     * Returns whether the write queue is full. It becomes full when it reaches its maximum size or the bytes of the
     * window, and stays full until it has drained to half of both.
     */
    @Override
    public boolean writeQueueFull() {
        synchronized (writes) {
            drainDue = writes.isFull();
            return drainDue;
        }
    }

    @Override
    public VertxPublisher<T> drainHandler(@Nullable Handler<Void> handler) {
        synchronized (writes) {
            drainHandler = bind(handler);
            if (drainDue && !writes.isFull() && handler != null) {
                drainDue = false;
                drained();
            }
        }
        return this;
    }

    private void drained() {
        Bound<Void> bound = drainHandler;
        if (bound != null) {
            bound.context().run(() -> bound.handler().handle(null));
        }
    }

    /** Sets a handler that receives the failure of each write, in addition to the write's future. */
    @Override
    public VertxPublisher<T> exceptionHandler(@Nullable Handler<Throwable> handler) {
        exceptionHandler = bind(handler);
        return this;
    }

    private <E> @Nullable Bound<E> bind(@Nullable Handler<E> handler) {
        return handler == null ? null : new Bound<>(CallerContext.of(vertx).root(), handler);
    }

    /** The same as {@link #close}. */
    @Override
    public Future<Void> end() {
        return close();
    }

    /**
     * Rejects further messages, and waits for the outcomes of the earlier ones, as {@link Publisher#close} does.
     *
     * @return a future that fails if a write fails whose future was incomplete at this call. So a pipe succeeds only if
     *     all its messages were stored
     */
    public Future<Void> close() {
        return CallerContext.of(vertx).call(() -> {
            // Close first, so that each failure is either the write queue's late failure or in the map below.
            CompletableFuture<Void> closed = closing();
            synchronized (unreportedFailures) {
                return unreportedFailures.values().stream()
                        .findFirst()
                        .map(failure -> closed.thenCompose(done -> CompletableFuture.<Void>failedFuture(failure)))
                        .orElse(closed);
            }
        });
    }

    CompletableFuture<Void> closing() {
        if (closing.compareAndSet(false, true)) {
            var unused = publisher
                    .beginCloseWait()
                    .limit(writes.close())
                    .exceptionally(late -> null)
                    // On the event loop, Publisher.close does not wait, and finishes in a later task.
                    .thenRun(() -> loop.run(publisher::close))
                    .thenCompose(begun -> loop.passed())
                    .thenCompose(closed -> loop.passed())
                    .thenRun(this::finishClose);
        }
        return ended.copy();
    }

    private void finishClose() {
        Throwable failure = writes.lateFailure();
        if (failure == null) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(failure);
        }
    }

    WriteQueue writes() {
        return writes;
    }

    OpenStreams.Closer closer() {
        return new OpenStreams.Closer(this::closing, ended);
    }
}
