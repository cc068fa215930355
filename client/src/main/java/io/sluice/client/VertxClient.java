package io.sluice.client;

import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link SluiceClient} for verticles, which {@link VertxSluice#connectAsync} creates. No method blocks, and each
 * future completes on its caller's context.
 *
 * <p>Verticles may share a client. Undeploying a verticle closes the publishers, consumers and addresses that it
 * opened. It also closes the client, if that verticle connected it. Safe for any thread.
 */
public final class VertxClient {
    private final Vertx vertx;
    private final SluiceClient client;
    private final OpenStreams streams = new OpenStreams();

    private VertxClient(Vertx vertx, SluiceClient client) {
        this.vertx = vertx;
        this.client = client;
    }

    static Future<VertxClient> connect(Vertx vertx, ClientOptions options) {
        CallerContext caller = CallerContext.of(vertx);
        return caller.call(() -> {
            CompletableFuture<VertxClient> made = new CompletableFuture<>();
            Runnable removeHook = caller.atEnd(
                    () -> made.thenCompose(VertxClient::closingSources).exceptionally(never -> null),
                    () -> made.thenCompose(VertxClient::closing).exceptionally(never -> null));
            if (removeHook == null) {
                throw CallerContext.ended();
            }
            var unused =
                    made.thenCompose(each -> each.client.released()).whenComplete((done, failure) -> removeHook.run());
            ClientListener listener = caller.root().bind(options.listener());
            // The constructor reads files. The caller's context may be busy, or may end meanwhile.
            VertxRuntime.newDetachedContext(vertx)
                    .executeBlocking(
                            () -> new VertxClient(vertx, new SluiceClient(options, listener, vertx, false)), false)
                    .onComplete(made::complete, made::completeExceptionally);
            return made.thenCompose(VertxClient::connecting);
        });
    }

    private CompletableFuture<VertxClient> connecting() {
        return client.connecting()
                .whenComplete((connected, failure) -> {
                    if (failure != null) {
                        client.abandon();
                    }
                })
                .thenApply(connected -> this);
    }

    /** As {@link #publisher(String, PublisherOptions)}, with default options. */
    public <T> Future<VertxPublisher<T>> publisher(String queue) {
        return publisher(queue, PublisherOptions.DEFAULT);
    }

    /**
     * Opens a publisher for one queue.
     *
     * @param queue {@code group/queue}; the first write fails if the group has no such queue
     * @param options the publisher's options; {@code blockWhenFull} and {@code callbacksOnEventLoop} have no effect
     * @param <T> the type of the bodies, see {@link VertxPublisher#write}
     */
    public <T> Future<VertxPublisher<T>> publisher(String queue, PublisherOptions options) {
        CallerContext caller = CallerContext.of(vertx);
        return caller.call(() -> streams.open(
                caller,
                OpenStreams.Kind.PUBLISHER,
                () -> this.<T>openPublisher(queue, options),
                VertxPublisher::closer));
    }

    private <T> CompletableFuture<VertxPublisher<T>> openPublisher(String queue, PublisherOptions options) {
        QueueAddress address = QueueAddress.of(queue);
        return client.opening(address.group(), options.withBlockWhenFull(false).withCallbacksOnEventLoop(true), "auto-")
                .thenApply(opened -> new VertxPublisher<>(client.session().loop(), opened, address, options));
    }

    /** As {@link #consumer(String, ConsumerOptions)}, with default options. */
    public Future<VertxConsumer> consumer(String queue) {
        return consumer(queue, ConsumerOptions.DEFAULT);
    }

    /**
     * Subscribes to a queue. Messages wait until the consumer has a handler, which runs on the caller's context.
     *
     * @param queue {@code group/queue}
     * @param options {@code callbacksOnEventLoop} has no effect
     */
    public Future<VertxConsumer> consumer(String queue, ConsumerOptions options) {
        CallerContext caller = CallerContext.of(vertx);
        return caller.call(() -> streams.open(
                caller,
                OpenStreams.Kind.SOURCE,
                () -> subscribe(caller.root(), queue, options),
                VertxConsumer::closer));
    }

    private CompletableFuture<VertxConsumer> subscribe(CallerContext owner, String queue, ConsumerOptions options) {
        ClientSession session = client.session();
        DeliveryFlow flow =
                new DeliveryFlow(owner, session, QueueAddress.of(queue).toString(), options);
        return client.subscribing(flow.consumer())
                .whenComplete((subscribed, failure) -> {
                    if (failure != null) {
                        session.onLoop(flow.consumer().channel()::abandon);
                    }
                })
                .thenApply(subscribed -> new VertxConsumer(owner, flow, options.autoAck()));
    }

    /** As {@link #addressToQueue(String, String, AddressOptions)}, with default options. */
    public Future<DurableAddress> addressToQueue(String address, String queue) {
        return addressToQueue(address, queue, AddressOptions.DEFAULT);
    }

    /**
     * Publishes the messages that are sent to an event bus address to a queue. The sender of a request receives the
     * confirm as its reply. The failure code of a rejected request is the {@linkplain ErrorCode#wire() number} of the
     * error code.
     */
    public Future<DurableAddress> addressToQueue(String address, String queue, AddressOptions options) {
        CallerContext caller = CallerContext.of(vertx);
        CallerContext loop = new CallerContext(client.session().loop());
        Supplier<CompletableFuture<DurableAddress>> opening = () -> openPublisher(queue, options.publisher())
                .thenCompose(
                        publisher -> new AddressToQueue(caller.root(), loop, address, publisher).register(options));
        return caller.call(() -> {
            Objects.requireNonNull(address, "address");
            // It is closed with the publishers, because a consumer's last handlers may still send to the address.
            return streams.open(caller, OpenStreams.Kind.PUBLISHER, opening, DurableAddress::closer);
        });
    }

    /** As {@link #queueToAddress(String, String, AddressOptions)}, with default options. */
    public Future<DurableAddress> queueToAddress(String queue, String address) {
        return queueToAddress(queue, address, AddressOptions.DEFAULT);
    }

    /**
     * Sends the messages of a queue to an event bus address, as requests. A reply acks the message. After a failure or
     * a timeout, the message has failed and is redelivered. While the address has no handler, messages stay in the
     * queue. Later messages overtake a failed one, except those with the same message key in a queue with
     * {@code orderByKey}.
     *
     * <p>If the message is a request itself, its sender receives the reply. The sender also receives a failure, if it
     * has {@linkplain io.sluice.protocol.Interchange#OUTCOME_TO asked for failures}.
     */
    public Future<DurableAddress> queueToAddress(String queue, String address, AddressOptions options) {
        CallerContext caller = CallerContext.of(vertx);
        CallerContext loop = new CallerContext(client.session().loop());
        Supplier<CompletableFuture<DurableAddress>> opening = () -> subscribe(caller.root(), queue, options.consumer())
                .thenApply(consumer -> new QueueToAddress(caller.root(), loop, consumer, address, options).start());
        return caller.call(() -> {
            Objects.requireNonNull(address, "address");
            return streams.open(caller, OpenStreams.Kind.SOURCE, opening, DurableAddress::closer);
        });
    }

    /** As {@link SluiceClient#cancel}. */
    public Future<DeferralOutcome> cancel(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.cancel(queue, id));
    }

    /** As {@link SluiceClient#makeDue}. */
    public Future<ScheduleOutcome> makeDue(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.makeDue(queue, id));
    }

    /** As {@link SluiceClient#pauseSchedule}. */
    public Future<ScheduleOutcome> pauseSchedule(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.pauseSchedule(queue, id));
    }

    /** As {@link SluiceClient#resumeSchedule}. */
    public Future<ScheduleOutcome> resumeSchedule(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.resumeSchedule(queue, id));
    }

    /** As {@link SluiceClient#listSchedules}. */
    public Future<Schedule.Page> listSchedules(String queue, String after, int maxCount) {
        return CallerContext.of(vertx).call(() -> client.listSchedules(queue, after, maxCount));
    }

    /** As {@link SluiceClient#commit}. */
    public Future<DeferralOutcome> commit(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.commit(queue, id));
    }

    /** As {@link SluiceClient#rollBack}. */
    public Future<DeferralOutcome> rollBack(String queue, String id) {
        return CallerContext.of(vertx).call(() -> client.rollBack(queue, id));
    }

    /** As {@link SluiceClient#listScheduled}. */
    public Future<DeferredMessage.Page> listScheduled(String queue, String after, int maxCount) {
        return CallerContext.of(vertx).call(() -> client.listScheduled(queue, after, maxCount));
    }

    /** As {@link SluiceClient#listPrepared}. */
    public Future<DeferredMessage.Page> listPrepared(String queue, String after, int maxCount) {
        return CallerContext.of(vertx).call(() -> client.listPrepared(queue, after, maxCount));
    }

    /**
     * As {@link SluiceClient#checker}. The callback runs on the caller's context, and must not block. A failed future
     * counts as {@code UNKNOWN}.
     */
    public Future<PreparedChecker> checker(
            String group, String owner, Function<DeferredMessage, Future<PreparedChecker.Verdict>> callback) {
        CallerContext caller = CallerContext.of(vertx);
        CallerContext root = caller.root();
        return caller.call(() -> {
            Objects.requireNonNull(callback, "callback");
            return streams.open(
                    caller,
                    OpenStreams.Kind.SOURCE,
                    () -> client.checking(
                            group, owner, message -> root.duplicate().submit(() -> callback.apply(message))),
                    PreparedChecker::closer);
        });
    }

    /**
     * Returns the blocking client on the same connection, for transactions, pull receives and rotated API keys. Do not
     * call its blocking methods on an event loop.
     */
    public SluiceClient unwrap() {
        return client;
    }

    /** Closes consumers, then publishers, each as its own {@code close} does, and then the connection. */
    public Future<Void> close() {
        return CallerContext.of(vertx).call(this::closing);
    }

    private CompletableFuture<Void> closing() {
        return streams.close().thenCompose(closed -> client.closeInBackground());
    }

    private CompletableFuture<Void> closingSources() {
        return CompletableFuture.allOf(streams.closeSources(), client.closeConsumersInBackground());
    }
}
