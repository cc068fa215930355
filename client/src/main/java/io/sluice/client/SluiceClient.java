package io.sluice.client;

import io.sluice.protocol.Decision;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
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
 * A connection to Sluice that restores itself: the place to get publishers and consumers from.
 *
 * <p>One client has one connection and one event loop. When the connection is lost it reconnects until it succeeds, or
 * until the server refuses the credentials. Safe for any thread; its blocking methods refuse to run on its event loop.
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

    SluiceClient(ClientOptions options, ClientListener listener, Vertx vertx, boolean ownVertx, WaitTimer patience) {
        this.options = options;
        this.vertx = vertx;
        this.ownVertx = ownVertx;
        this.callbacks = new Callbacks(options.name(), listener);
        Context loop = VertxRuntime.newDetachedContext(vertx);
        this.session = new ClientSession(options, vertx, loop, callbacks, patience);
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
     * @throws SluiceException when none answers ({@code UNAVAILABLE}) or one refuses ({@code UNAUTHENTICATED},
     *     {@code FORBIDDEN}, …)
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

    /** Does not block. After a failure the caller must {@link #abandon} the client. */
    CompletableFuture<Void> connecting() {
        CompletableFuture<Void> connected = new CompletableFuture<>();
        session.start().future().onComplete(connected::complete, connected::completeExceptionally);
        return within(connected, (options.seeds().size() + 1L) * options.connectTimeoutMs(), "no seed answered");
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

    public Publisher publisher(String group) {
        return publisher(group, PublisherOptions.DEFAULT);
    }

    /**
     * Opens a publisher for a group and waits until the server did too.
     *
     * @throws SluiceException when the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not answer
     */
    public Publisher publisher(String group, PublisherOptions publisherOptions) {
        Publisher publisher = openPublisher(group, publisherOptions, "auto-");
        open.add(publisher);
        return publisher;
    }

    /** @param prefix of a generated producer name */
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

    /** Does not block. */
    CompletableFuture<Publisher> opening(String group, PublisherOptions publisherOptions, String prefix) {
        String problem = Partitions.problem(group);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        String given = publisherOptions.producerName();
        String name = given.isEmpty() ? prefix + randomHex() : given;
        // With room for the frame's own fields and many sections.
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
     * Consumes a queue, message by message.
     *
     * @param queue {@code group/queue}
     * @throws SluiceException when the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not answer
     */
    public Consumer consumer(String queue, ConsumerOptions consumerOptions, DeliveryHandler handler) {
        return subscribe(queue, consumerOptions, HandlerRunner.Handlers.of(handler));
    }

    /** As {@link #consumer}, with messages as they arrived together: cheaper. */
    public Consumer batchConsumer(String queue, ConsumerOptions consumerOptions, BatchHandler handler) {
        return subscribe(queue, consumerOptions, HandlerRunner.Handlers.of(handler));
    }

    /**
     * As {@link #consumer}, with the messages that have gathered while the handler was busy, however they were
     * published. No list waits to fill up.
     *
     * @param maxCount most messages in a list; the prefetch bounds it too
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

    /** Does not block. After a failure the caller must abandon the consumer's channel. */
    CompletableFuture<Void> subscribing(Consumer consumer) {
        ConsumerChannel channel = consumer.channel();
        session.onLoop(() -> session.register(channel));
        return within(
                channel.subscribed(),
                options.connectTimeoutMs(),
                "the server did not subscribe to " + consumer.queue());
    }

    /**
     * Takes messages of a queue when the application asks for them.
     *
     * @param queue {@code group/queue}; whether it exists shows with the first message that is asked for
     */
    public Receiver receiver(String queue) {
        return new Receiver(pulls, QueueAddress.of(queue).toString(), SubscriptionSpec.NONE, Receive.DEFAULT_LEASE_MS);
    }

    /**
     * The receipt of a message that a receiver of this tenant got, perhaps in another process.
     *
     * @param text {@link Receipt#toString()}, or as the JSON protocol has it
     * @throws IllegalArgumentException for what is no receipt
     */
    public Receipt receipt(String text) {
        return new Receipt(
                receipts, Base64.getUrlDecoder().decode(text.replace('+', '-').replace('/', '_')), "");
    }

    /**
     * Cancels a message of {@link Publisher#schedule}, whose confirm must have come. The client repeats the request
     * through lost connections and elections. Dependents run on the client's event loop, and must not block.
     *
     * @param queue {@code group/queue}
     * @return {@code CANCELLED}, {@code TOO_LATE}, or {@code UNKNOWN} if the server knows no such message. Fails with
     *     {@link SluiceException}
     */
    public CompletableFuture<DeferralOutcome> cancel(String queue, String id) {
        return deferrals.decide(queue, id, Decision.CANCEL);
    }

    /**
     * Lets a message of {@link Publisher#prepare} enter its queue. Otherwise as {@link #cancel}.
     *
     * @return {@code COMMITTED}, {@code ROLLED_BACK} if that decision came first, or {@code UNKNOWN}
     */
    public CompletableFuture<DeferralOutcome> commit(String queue, String id) {
        return deferrals.decide(queue, id, Decision.COMMIT);
    }

    /**
     * Drops a message of {@link Publisher#prepare}. Otherwise as {@link #cancel}.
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
     * Starts to decide the overdue prepared messages of an owner in a group.
     *
     * @throws SluiceException when the server refuses ({@code NOT_FOUND}, {@code FORBIDDEN}, …) or does not answer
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

    /** Does not block. */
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
        return within(checker.start(), options.connectTimeoutMs(), "the server did not answer a check in " + group)
                .whenComplete((started, failure) -> {
                    if (failure != null) {
                        checker.close();
                    }
                })
                .thenApply(started -> checker);
    }

    /**
     * Continues with another secret of the same key, after the key was rotated. Publishers and consumers move to a new
     * connection, with all messages that have no outcome yet.
     *
     * @throws SluiceException when the server refuses the key or does not answer; the client then keeps the old secret
     */
    public void useKey(String key) {
        CompletableFuture<Void> used = new CompletableFuture<>();
        session.useKey(key).future().onComplete(used::complete, used::completeExceptionally);
        await(used, 2 * options.connectTimeoutMs(), "no connection with the new key");
    }

    /**
     * What a confirm means in a group that this client publishes to or consumes. It follows changes of the group's
     * storage, and is {@link Durability#UNKNOWN} for other groups.
     */
    public Durability durability(String group) {
        return session.durability(group);
    }

    /**
     * As {@link Delivery#reply}, for a request that was pulled or passed on.
     *
     * @param address the request's header {@code reply-to}
     */
    public void reply(String address, Message reply) {
        session.replies().reply(address, reply);
    }

    /**
     * Limits a wait for a confirm, as the client limits its own waits. The timeout begins again as long as the server
     * holds this client's publishes back, for up to an hour. Dependents must not block.
     *
     * @return completes as the future does, or fails with a {@link TimeoutException}; the future stays as it is
     */
    public <T> CompletableFuture<T> orTimeoutUnlessHeld(CompletableFuture<T> future, long timeoutMs) {
        return session.patience().limit(future, timeoutMs);
    }

    /**
     * As {@link BlockingQueue#poll(long, TimeUnit)}, for what a consumer of this client puts into the queue.
     * The timeout begins again while the server holds publishes or deliveries back, for up to an hour.
     */
    public <T> @Nullable T pollUnlessHeld(BlockingQueue<T> arrivals, long timeoutMs) throws InterruptedException {
        WaitTimer.Wait wait = session.patience().begin(timeoutMs, WaitTimer.Awaited.DELIVERY);
        T next = arrivals.poll();
        while (next == null && wait.stepMs() > 0) {
            next = arrivals.poll(wait.stepMs(), TimeUnit.MILLISECONDS);
        }
        return next;
    }

    /** Whether the server holds this client's publishes or deliveries back now, for example for a rate. */
    public boolean isHeldBack() {
        return session.patience().isHeld() || session.patience().areDeliveriesHeld();
    }

    private CompletableFuture<Void> within(CompletableFuture<Void> future, long timeoutMs, String late) {
        return session.patience()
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

    /** Closes consumers and publishers (waiting for their outcomes), then the connection. */
    @Override
    public void close() {
        if (callbacks.isClosed()) {
            return;
        }
        requireOtherThread();
        if (!closing.compareAndSet(false, true)) {
            // Not for long: the other caller may wait for this one's handler.
            session.patience()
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

    /** Closes the consumers on a thread of its own, and refuses new ones. The rest stays usable. Never fails. */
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

    /** All at once: without a connection each waits for the next one. */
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

    /** Done when the client is closed. */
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
            await(receipts.settled(), CLOSE_WAIT_MS, "the server did not answer settlements");
            await(deferrals.decided(), CLOSE_WAIT_MS, "the server did not answer decisions");
        } catch (SluiceException e) {
            callbacks.error(e);
        }
        CompletableFuture<Void> closed = new CompletableFuture<>();
        session.close().future().onComplete(nothing -> closed.complete(null));
        await(closed, CLOSE_WAIT_MS, "the connection did not close");
    }

    /** Publishers and consumers that {@link #close} would close. */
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
