package io.sluice.client;

import io.sluice.protocol.Decision;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Receive;
import io.sluice.vertxaccess.VertxRuntime;
import io.sluice.vertxaccess.VertxVersion;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A connection to Sluice, and the entry point of this library. It creates publishers, consumers, receivers and
 * transactions.
 *
 * <p>A client has one connection and one event loop. When the connection is lost, the client reconnects until it
 * succeeds, or until the server refuses the credentials. Safe for any thread, but the blocking methods throw if they
 * are called on the client's event loop.
 */
public final class SluiceClient implements AutoCloseable {

    private static final long CLOSE_WAIT_MS = 5_000;

    private final ClientOptions options;
    private final Vertx vertx;
    private final boolean ownVertx;
    private final Callbacks callbacks;
    private final ClientSession session;
    private final ReceiptChannel receipts;
    private final PullChannel pulls;
    private final DeferralChannel deferrals;
    private final TransactionPublishers committers = new TransactionPublishers(
            group -> openPublisher(group, PublisherOptions.DEFAULT, OpenProducer.TRANSACTION_PREFIX));
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile boolean consumersClosed;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Reads the files for TLS, and does not connect yet. */
    SluiceClient(ClientOptions options, ClientListener listener, Vertx vertx, boolean ownVertx) {
        this(options, listener, vertx, ownVertx, new WaitTimer(System::nanoTime));
    }

    SluiceClient(ClientOptions options, ClientListener listener, Vertx vertx, boolean ownVertx, WaitTimer waitTimer) {
        this.options = options;
        this.vertx = vertx;
        this.ownVertx = ownVertx;
        this.callbacks = new Callbacks(options.name(), listener);
        Context loop = VertxRuntime.newDetachedContext(vertx);
        this.session = new ClientSession(options, vertx, loop, callbacks, waitTimer);
        this.receipts = session.receipts();
        this.pulls = new PullChannel(session, receipts);
        this.deferrals = new DeferralChannel(session);
        session.onLoop(() -> {
            session.register(receipts);
            session.register(pulls);
            session.register(deferrals);
        });
    }

    /**
     * Connects to one of the seeds.
     *
     * @throws SluiceException if no seed responds ({@code UNAVAILABLE}), or a seed refuses the client
     *     ({@code UNAUTHENTICATED}, {@code FORBIDDEN}, …)
     */
    public static SluiceClient connect(ClientOptions options) {
        VertxVersion.require();
        VertxOptions small = new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1);
        small.setInternalBlockingPoolSize(1).setPreferNativeTransport(true);
        small.setAddressResolverOptions(SeedLookup.options());
        return new SluiceClient(options, options.listener(), Vertx.vertx(small), true).start();
    }

    /** Connects to a {@link SluiceUrl}, with default options. */
    public static SluiceClient connect(String url) {
        return connect(ClientOptions.builder().url(url).build());
    }

    SluiceClient start() {
        try {
            await(connecting());
            return this;
        } catch (RuntimeException e) {
            abandon();
            throw e;
        }
    }

    /** Starts to connect, without blocking. After a failure, the caller must {@link #abandon} the client. */
    CompletableFuture<Void> connecting() {
        CompletableFuture<Void> connected = new CompletableFuture<>();
        session.start().future().onComplete(connected::complete, connected::completeExceptionally);
        return within(connected, (options.seeds().size() + 1L) * options.connectTimeoutMs(), "no seed responded");
    }

    /** Ends a client that never connected. Does not block. */
    void abandon() {
        if (closing.compareAndSet(false, true)) {
            session.close().future().onComplete(ended -> release());
        }
    }

    ClientSession session() {
        return session;
    }

    /** As {@link #publisher(String, PublisherOptions)}, with default options. */
    public Publisher publisher(String group) {
        return publisher(group, PublisherOptions.DEFAULT);
    }

    /**
     * Opens a publisher for a group, and waits until the server has opened its producer.
     *
     * @throws SluiceException if the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not respond
     */
    public Publisher publisher(String group, PublisherOptions publisherOptions) {
        Publisher publisher = openPublisher(group, publisherOptions, "auto-");
        open.add(publisher);
        return publisher;
    }

    /** @param prefix the prefix of the producer name, if the name is generated */
    private Publisher openPublisher(String group, PublisherOptions publisherOptions, String prefix) {
        requireOtherThread();
        CompletableFuture<Publisher> opening = opening(group, publisherOptions, prefix);
        try {
            return await(opening);
        } catch (SluiceException e) {
            // The caller may have been interrupted.
            var unused = opening.thenAccept(late -> session.onLoop(late::close));
            throw e;
        }
    }

    /** Starts to open a publisher, without blocking. */
    CompletableFuture<Publisher> opening(String group, PublisherOptions publisherOptions, String prefix) {
        String problem = Partitions.problem(group);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        String given = publisherOptions.producerName();
        String name = given.isEmpty() ? prefix + randomHex() : given;
        // Leave space in the frame for its own fields and for many section headers.
        int batchBytes = Math.min(publisherOptions.batchBytes(), Math.max(1, session.maxMessageBytes() / 2));
        PublisherOptions fitting = publisherOptions.withBatch(publisherOptions.batchMessages(), batchBytes);
        ProducerChannel channel = new ProducerChannel(session, group, name, fitting);
        session.onLoop(() -> session.register(channel));
        return within(channel.opened(), options.connectTimeoutMs(), "the server did not open a publisher for " + group)
                .whenComplete((opened, failure) -> {
                    if (failure != null) {
                        session.onLoop(() -> channel.end(ErrorCode.UNAVAILABLE, "the publisher was never opened"));
                    }
                })
                .thenApply(opened -> new Publisher(session, channel, publisherOptions, open::remove));
    }

    /**
     * Begins a transaction over any queues of the tenant. It is committed in the group of its first ack, or else of its
     * first message. The first commit in a group waits for the server, so it must not run on the client's event loop.
     */
    public Transaction transaction() {
        return new Transaction(session, PublisherOptions.DEFAULT, committers::of, false);
    }

    /**
     * Subscribes to a queue, and calls the handler for each message.
     *
     * @param queue {@code group/queue}
     * @throws SluiceException if the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not respond
     */
    public Consumer consumer(String queue, ConsumerOptions consumerOptions, DeliveryHandler handler) {
        return subscribe(queue, consumerOptions, HandlerRunner.Handlers.of(handler));
    }

    /** As {@link #consumer}, but calls the handler once for each batch that arrives, which is cheaper. */
    public Consumer batchConsumer(String queue, ConsumerOptions consumerOptions, BatchHandler handler) {
        return subscribe(queue, consumerOptions, HandlerRunner.Handlers.of(handler));
    }

    /**
     * As {@link #consumer}, but passes the handler a list of the messages that arrived while it was busy, regardless of
     * the batches in which they were published. The client never waits for a list to fill up.
     *
     * @param maxCount the maximum number of messages in a list; the prefetch also limits it
     */
    public Consumer listConsumer(String queue, ConsumerOptions consumerOptions, int maxCount, ListHandler handler) {
        if (maxCount < 1) {
            throw new IllegalArgumentException("maxCount: must be at least 1, is " + maxCount);
        }
        return subscribe(queue, consumerOptions, HandlerRunner.Handlers.of(handler, maxCount));
    }

    private Consumer subscribe(String queue, ConsumerOptions consumerOptions, HandlerRunner.Handlers handlers) {
        String address = QueueAddress.of(queue).toString();
        requireOtherThread();
        if (consumersClosed) {
            throw CallerContext.ended();
        }
        Consumer consumer = new Consumer(session, address, consumerOptions, handlers, null);
        try {
            await(subscribing(consumer));
        } catch (SluiceException e) {
            // The caller may have been interrupted.
            session.onLoop(consumer.channel()::abandon);
            throw e;
        }
        open.add(consumer);
        consumer.whenEnded(() -> open.remove(consumer));
        return consumer;
    }

    /** Starts to subscribe, without blocking. After a failure, the caller must abandon the consumer's channel. */
    CompletableFuture<Void> subscribing(Consumer consumer) {
        ConsumerChannel channel = consumer.channel();
        session.onLoop(() -> session.register(channel));
        return within(
                channel.subscribed(),
                options.connectTimeoutMs(),
                "the server did not subscribe to " + consumer.queue());
    }

    /**
     * Returns a receiver, which pulls messages from a queue when the application requests them.
     *
     * @param queue {@code group/queue}; the first receive fails if the queue does not exist
     */
    public Receiver receiver(String queue) {
        return new Receiver(pulls, QueueAddress.of(queue).toString(), SubscriptionSpec.NONE, Receive.DEFAULT_LEASE_MS);
    }

    /**
     * Parses the receipt of a message that a receiver of this tenant has received, possibly in another process.
     *
     * @param text the result of {@link Receipt#toString()}, or a receipt of the JSON protocol
     * @throws IllegalArgumentException if the text is not Base64
     */
    public Receipt receipt(String text) {
        return new Receipt(
                receipts, Base64.getUrlDecoder().decode(text.replace('+', '-').replace('/', '_')), "");
    }

    /**
     * Cancels a message of {@link Publisher#schedule}, or a schedule of {@link Publisher#repeat}. Wait for its confirm
     * first. The client retries the request after lost connections and elections. Dependent stages run on the client's
     * event loop, and must not block.
     *
     * @param queue {@code group/queue}
     * @return {@code CANCELLED}, {@code TOO_LATE}, or {@code UNKNOWN} if the server has no record of the message. Fails
     *     with {@link SluiceException}
     */
    public CompletableFuture<DeferralOutcome> cancel(String queue, String id) {
        return deferrals.decide(queue, id, Decision.CANCEL);
    }

    /**
     * Lets a scheduled message enter its queue now, or a repeating schedule send one more occurrence. Retries and
     * threads are as for {@link #cancel}.
     *
     * @return {@code MADE_DUE}, {@code TOO_LATE}, {@code CANCELLED} or {@code UNKNOWN}
     */
    public CompletableFuture<ScheduleOutcome> makeDue(String queue, String id) {
        return deferrals.change(queue, id, Decision.MAKE_DUE);
    }

    /** Stops the occurrences of a repeating schedule. The outcome is {@code PAUSED} or {@code UNKNOWN}. */
    public CompletableFuture<ScheduleOutcome> pauseSchedule(String queue, String id) {
        return deferrals.change(queue, id, Decision.PAUSE);
    }

    /** Continues a schedule with its next due time from now on. The outcome is {@code RESUMED} or {@code UNKNOWN}. */
    public CompletableFuture<ScheduleOutcome> resumeSchedule(String queue, String id) {
        return deferrals.change(queue, id, Decision.RESUME);
    }

    /** As {@link #listScheduled}, for the repeating schedules, oldest first. */
    public CompletableFuture<Schedule.Page> listSchedules(String queue, String after, int maxCount) {
        return deferrals.listSchedules(queue, after, maxCount);
    }

    /**
     * Commits a message of {@link Publisher#prepare}, so that it enters its queue. Retries and threads are as for
     * {@link #cancel}.
     *
     * @return {@code COMMITTED}, {@code ROLLED_BACK} if that decision came first, or {@code UNKNOWN}
     */
    public CompletableFuture<DeferralOutcome> commit(String queue, String id) {
        return deferrals.decide(queue, id, Decision.COMMIT);
    }

    /**
     * Drops a message of {@link Publisher#prepare}. Retries and threads are as for {@link #cancel}.
     *
     * @return {@code ROLLED_BACK}, {@code COMMITTED} if that decision came first, or {@code UNKNOWN}
     */
    public CompletableFuture<DeferralOutcome> rollBack(String queue, String id) {
        return deferrals.decide(queue, id, Decision.ROLL_BACK);
    }

    /**
     * Lists the scheduled messages of a queue by their due times. Needs the permission to consume the queue.
     *
     * @param after empty for the first page, then {@link DeferredMessage.Page#next}
     */
    public CompletableFuture<DeferredMessage.Page> listScheduled(String queue, String after, int maxCount) {
        return deferrals.list(queue, false, after, maxCount);
    }

    /** As {@link #listScheduled}, for the prepared messages, oldest first. */
    public CompletableFuture<DeferredMessage.Page> listPrepared(String queue, String after, int maxCount) {
        return deferrals.list(queue, true, after, maxCount);
    }

    /**
     * Starts a checker, which commits or rolls back the overdue prepared messages of an owner in a group.
     *
     * @throws SluiceException if the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not respond
     */
    public PreparedChecker checker(String group, String owner, PreparedChecker.Callback callback) {
        requireOtherThread();
        CompletableFuture<PreparedChecker> starting =
                checking(group, owner, PreparedChecker.onThread(callbacks, callback));
        try {
            return await(starting);
        } catch (SluiceException e) {
            // The caller may have been interrupted.
            var unused = starting.thenAccept(PreparedChecker::close);
            throw e;
        }
    }

    /** Starts a checker, without blocking. */
    CompletableFuture<PreparedChecker> checking(
            String group,
            String owner,
            Function<DeferredMessage, CompletableFuture<PreparedChecker.Verdict>> callback) {
        PreparedChecker checker = new PreparedChecker(session, deferrals, group, owner, callback);
        if (closing.get()) {
            throw ClientSession.closed();
        }
        open.add(checker);
        var unused = checker.closed().thenRun(() -> open.remove(checker));
        return within(checker.start(), options.connectTimeoutMs(), "the server did not respond to a check in " + group)
                .whenComplete((started, failure) -> {
                    if (failure != null) {
                        checker.close();
                    }
                })
                .thenApply(started -> checker);
    }

    /**
     * Switches to the new secret of the same API key, after the key was rotated. Publishers and consumers move to a new
     * connection, with all messages that have no outcome yet.
     *
     * @throws SluiceException if the server refuses the API key or does not respond; the client then keeps the old
     *     secret
     */
    public void useKey(String key) {
        CompletableFuture<Void> used = new CompletableFuture<>();
        session.useKey(key).future().onComplete(used::complete, used::completeExceptionally);
        await(used, 2 * options.connectTimeoutMs(), "no connection with the new API key");
    }

    /**
     * Returns what a confirm guarantees in a group that this client publishes to or consumes. The result follows
     * changes of the group's storage. It is {@link Durability#UNKNOWN} for other groups.
     */
    public Durability durability(String group) {
        return session.durability(group);
    }

    /**
     * As {@link Delivery#reply}, for a request that was pulled by a receiver or forwarded by another program.
     *
     * @param address the request's header {@code reply-to}
     */
    public void reply(String address, Message reply) {
        session.replies().reply(address, reply);
    }

    /**
     * Adds a timeout to a wait for a confirm, as the client does for its own waits. The timeout restarts while the
     * server delays this client's publishes, for up to an hour. Dependent stages must not block.
     *
     * @return a future that completes as the given one does, or fails with a {@link TimeoutException}; the given future
     *     is not changed
     */
    public <T> CompletableFuture<T> orTimeoutUnlessHeld(CompletableFuture<T> future, long timeoutMs) {
        return session.waitTimer().limit(future, timeoutMs);
    }

    /**
     * As {@link BlockingQueue#poll(long, TimeUnit)}, for a queue that a consumer of this client fills. The timeout
     * restarts while the server delays this client's publishes or deliveries, for up to an hour.
     */
    public <T> @Nullable T pollUnlessHeld(BlockingQueue<T> arrivals, long timeoutMs) throws InterruptedException {
        WaitTimer.Wait wait = session.waitTimer().begin(timeoutMs, WaitTimer.Awaited.DELIVERY);
        T next = arrivals.poll();
        while (next == null && wait.stepMs() > 0) {
            next = arrivals.poll(wait.stepMs(), TimeUnit.MILLISECONDS);
        }
        return next;
    }

    /** Returns whether the server confirmed all these {@link io.sluice.protocol.frame.Features} at the last login. */
    public boolean hasFeatures(long features) {
        return session.has(features);
    }

    /** Returns whether the server is delaying this client's publishes or deliveries, for example for a rate limit. */
    public boolean isHeldBack() {
        return session.waitTimer().isHeld() || session.waitTimer().areDeliveriesHeld();
    }

    private CompletableFuture<Void> within(CompletableFuture<Void> future, long timeoutMs, String late) {
        return session.waitTimer()
                .limit(future, timeoutMs)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new SluiceException(ErrorCode.UNAVAILABLE, late + " " + failure.getMessage())
                                : failure));
    }

    private void await(CompletableFuture<Void> future, long timeoutMs, String late) {
        await(within(future, timeoutMs, late));
    }

    private <T> T await(CompletableFuture<T> future) {
        requireOtherThread();
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SluiceException(ErrorCode.UNAVAILABLE, "interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SluiceException refusal) {
                throw refusal.again();
            }
            throw new SluiceException(ErrorCode.INTERNAL, String.valueOf(e.getCause()));
        }
    }

    private void requireOtherThread() {
        if (session.isLoop()) {
            throw new IllegalStateException("this would block the client's event loop: call it on another thread");
        }
    }

    private static String randomHex() {
        byte[] bytes = new byte[16];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Closes the consumers and publishers, waits for the outcomes of published messages, and closes the connection. */
    @Override
    public void close() {
        if (callbacks.isClosed()) {
            return;
        }
        requireOtherThread();
        if (!closing.compareAndSet(false, true)) {
            // Wait only briefly, because the first caller may be waiting for the handler that made this call.
            session.waitTimer()
                    .begin(CLOSE_WAIT_MS, WaitTimer.Awaited.OTHER)
                    .limit(released)
                    .exceptionally(late -> null)
                    .join();
            return;
        }
        try {
            closeAll();
        } finally {
            release();
        }
    }

    /** As {@link #close}, on a thread of its own. Never fails. */
    CompletableFuture<Void> closeInBackground() {
        if (!closing.get()) {
            callbacks.serial(false).execute(this::close);
        }
        return released();
    }

    /** Closes the consumers on another thread, and refuses new consumers. Publishers stay usable. Never fails. */
    CompletableFuture<Void> closeConsumersInBackground() {
        consumersClosed = true;
        CompletableFuture<Void> closed = released();
        if (!closing.get()) {
            callbacks.serial(false).execute(() -> {
                try {
                    beginClosingConsumers().forEach(Consumer::close);
                } finally {
                    closed.complete(null);
                }
            });
        }
        return closed;
    }

    /**
     * Starts to close all consumers at once. Without a connection, each of them waits for a reconnect, and those waits
     * must overlap.
     */
    private List<Consumer> beginClosingConsumers() {
        List<Consumer> consumers = new ArrayList<>();
        for (AutoCloseable each : open) {
            if (each instanceof Consumer consumer) {
                var unused = consumer.beginClose();
                consumers.add(consumer);
            }
        }
        return consumers;
    }

    /** Returns a future that completes when the client is closed. */
    CompletableFuture<Void> released() {
        return released.copy();
    }

    private void closeAll() {
        beginClosingConsumers();
        for (AutoCloseable each : open) {
            try {
                each.close();
            } catch (Exception e) {
                callbacks.error(e);
            }
        }
        open.clear();
        committers.close();
        try {
            await(receipts.settled(), CLOSE_WAIT_MS, "the server did not respond to settlements");
            await(deferrals.decided(), CLOSE_WAIT_MS, "the server did not respond to decisions");
        } catch (SluiceException e) {
            callbacks.error(e);
        }
        CompletableFuture<Void> closed = new CompletableFuture<>();
        session.close().future().onComplete(nothing -> closed.complete(null));
        await(closed, CLOSE_WAIT_MS, "the connection did not close");
    }

    /** Returns the number of publishers, consumers and checkers that {@link #close} would close. */
    int openCount() {
        return open.size();
    }

    private void release() {
        callbacks.close();
        if (ownVertx) {
            vertx.close();
        }
        released.complete(null);
    }
}
