package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link VertxClient#queueToAddress}: it sends the messages of a queue to a Vert.x event bus address as
 * requests. A reply acks the message, and a failure or a timeout nacks it. If the queue's message is a request itself,
 * the reply is forwarded to its sender.
 *
 * <p>While the address has no handler, this class stops consuming, so that the messages stay in the queue. After each
 * back-off, it tries again with one message.
 *
 * <p><em>Confined to:</em> the context that opened it.
 */
final class QueueToAddress {
    private static final Logger LOG = LoggerFactory.getLogger(SluiceClient.class);
    private static final long MIN_RETRY_MS = 10;
    private static final long MAX_RETRY_MS = 80;
    private static final long MIN_REST_MS = 100;
    private static final long MAX_REST_MS = 5_000;
    /**
     * How long other consumers may take over a request while this address has no handler. After that, the request's
     * sender gets a failure.
     */
    private static final long NO_HANDLER_NS = TimeUnit.SECONDS.toNanos(5);

    private final CallerContext owner;
    private final CallerContext loop;
    private final VertxConsumer consumer;
    private final String address;
    private final AddressOptions options;
    private final DurableAddress handle;
    private final JitteredBackoff rests = new JitteredBackoff(MIN_REST_MS, MAX_REST_MS, Math::random);
    private State state = State.FLOWING;
    private int requestCount;
    /**
     * The reply address of the message in the last retry. Each retry gets the same message, until another consumer
     * takes it.
     */
    private @Nullable String unserved;

    private long unservedSinceNs;
    private boolean unservedReported;

    private enum State {
        FLOWING,
        /** The address has no handler, and the consumer takes no message. */
        RESTING,
        /** The consumer takes one message, to learn whether the address has a handler now. */
        TRYING
    }

    QueueToAddress(
            CallerContext owner, CallerContext loop, VertxConsumer consumer, String address, AddressOptions options) {
        this.owner = owner;
        this.loop = loop;
        this.consumer = consumer;
        this.address = address;
        this.options = options;
        this.handle = new DurableAddress(owner, consumer.closer());
    }

    /** Starts to forward messages. Any thread. */
    DurableAddress start() {
        consumer.exceptionHandler(handle::report).process(options.concurrency(), message -> {
            Promise<Void> settled = Promise.promise();
            send(message, MIN_RETRY_MS, settled);
            return settled.future();
        });
        return handle;
    }

    private void send(VertxDelivery message, long retryMs, Promise<Void> settled) {
        if (consumer.isStopped() || !message.isCheckedOut()) {
            message.release();
            settled.complete();
            return;
        }
        requestCount++;
        Future.succeededFuture(message).compose(this::request).onComplete(result -> {
            requestCount--;
            if (result.cause() instanceof ReplyException failure && failure.failureType() == ReplyFailure.NO_HANDLERS) {
                noHandler(message, failure, retryMs, settled);
                return;
            }
            if (state == State.TRYING) {
                state = State.FLOWING;
                unserved = null;
                rests.reset();
                consumer.limit(Integer.MAX_VALUE);
            }
            if (result.succeeded()) {
                forwardReply(message, result.result());
            } else {
                handle.report(result.cause());
                fail(message, result.cause());
            }
            message.finish(result.cause());
            settled.complete();
        });
    }

    private Future<io.vertx.core.eventbus.Message<Object>> request(VertxDelivery message) {
        DeliveryOptions delivery =
                new DeliveryOptions().setSendTimeout(options.timeoutMs()).setLocalOnly(options.localOnly());
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().addAll(message.headers());
        headers.remove(DurableAddress.KEY)
                .remove(Interchange.OUTCOME_TO)
                .set(DurableAddress.DELIVERY_COUNT, Integer.toString(message.deliveryCount()));
        if (!message.key().isEmpty()) {
            headers.set(DurableAddress.KEY, message.key());
        }
        delivery.setHeaders(headers);
        Object body = message.body();
        EventBus bus = owner.context().owner().eventBus();
        // Send from the client's event loop, because undeploying drops the replies to a verticle's own requests.
        return owner.call(() -> loop.duplicate().submit(() -> bus.request(address, body, delivery)));
    }

    /**
     * Handles a missing handler. It first retries briefly, because a verticle may be about to register. Then it
     * releases the message, because keeping it would run into the queue's ack timeout.
     */
    private void noHandler(VertxDelivery message, ReplyException failure, long retryMs, Promise<Void> settled) {
        if (state == State.FLOWING && retryMs <= MAX_RETRY_MS) {
            later(retryMs, () -> send(message, 2 * retryMs, settled));
            return;
        }
        if (state == State.FLOWING) {
            LOG.warn("The address {} has no handler. Its messages stay in their queue until it has one.", address);
        }
        if (state == State.TRYING) {
            failIfNobodyTakes(message, failure);
        }
        if (state == State.RESTING) {
            message.release();
        } else {
            state = State.RESTING;
            consumer.limit(0);
            // Once the server has applied the release, no earlier delivery is in transit that could overtake the
            // message.
            message.release().onComplete(applied -> rest());
        }
        settled.complete();
    }

    /**
     * Sends a failure to the sender of a request that has been redelivered to this address for 5 s, which shows that no
     * other consumer takes it. The delivery count cannot show that, because each retry here raises it too.
     */
    private void failIfNobodyTakes(VertxDelivery message, ReplyException failure) {
        String sender = message.headers().get(Interchange.REPLY_TO);
        if (!Objects.equals(sender, unserved)) {
            unserved = sender;
            unservedSinceNs = System.nanoTime();
            unservedReported = false;
        } else if (!unservedReported && System.nanoTime() - unservedSinceNs >= NO_HANDLER_NS) {
            unservedReported = true;
            fail(message, failure);
        }
    }

    private void rest() {
        // A handler that has unregistered may still reply, and its ack needs the subscription.
        if (requestCount == 0) {
            consumer.stepAside(this::placeTaken);
        }
        later(rests.nextMs(), this::tryAgain);
    }

    /** Reports that an exclusive consumer has taken over the subscription. Any thread. */
    private void placeTaken(SluiceException reason) {
        LOG.warn("The address {} gets no messages, because {}", address, reason.reason());
        handle.inform(reason);
    }

    private void tryAgain() {
        state = State.TRYING;
        consumer.limit(1);
    }

    /** Runs a task after a delay. It does not use a timer of the verticle, because undeploying would cancel that. */
    private void later(long delayMs, Runnable task) {
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, owner::run)
                .execute(task);
    }

    /** Forwards the handler's reply to the sender. If its type or size prevents that, the sender gets a failure. */
    private void forwardReply(VertxDelivery message, io.vertx.core.eventbus.Message<Object> reply) {
        // Unless the sender has asked for the outcome, an empty reply is only an ack. The sender may be waiting for the
        // reply of another subscription.
        if (reply.body() == null && !Interchange.wantsOutcome(message.headers())) {
            return;
        }
        try {
            try {
                reply(message, () -> VertxBodies.encodeReply(reply.body(), reply.headers()));
            } catch (IllegalArgumentException | SluiceException withHeaders) {
                // The body alone may be within the limits of a message.
                reply(message, () -> VertxBodies.encode(reply.body()));
            }
        } catch (RuntimeException refused) {
            handle.report(refused);
            fail(message, refused);
        }
    }

    /** Sends a failure to a sender that has asked for the outcome. Another sender would mistake it for the reply. */
    private void fail(VertxDelivery message, Throwable failure) {
        // During a close, the message is released without a failure, and another consumer may reply to it.
        if (!consumer.isStopped() && Interchange.wantsOutcome(message.headers())) {
            try {
                reply(message, () -> VertxFailures.encode(failure));
            } catch (RuntimeException refused) {
                handle.report(refused);
            }
        }
    }

    /** Sends a reply to the message's sender. Does nothing unless the message is a request. */
    private void reply(VertxDelivery message, Supplier<Message> reply) {
        Map<String, String> asked = message.headers();
        String sender = asked.get(Interchange.REPLY_TO);
        if (sender == null) {
            return;
        }
        String id = asked.get(Interchange.CORRELATION_ID);
        boolean wantsOutcome = Interchange.wantsOutcome(asked);
        ReplyChannel replies = message.delivery().replies();
        // The server may still refuse the reply, because the tenant's size limit can be below that of a frame.
        replies.reply(sender, correlated(reply.get(), id), refusal -> {
            handle.report(refusal);
            if (wantsOutcome) {
                replies.reply(sender, correlated(VertxFailures.encode(refusal), id));
            }
        });
    }

    private static Message correlated(Message reply, @Nullable String id) {
        return id == null || reply.headers().containsKey(Interchange.CORRELATION_ID)
                ? reply
                : reply.withHeader(Interchange.CORRELATION_ID, id);
    }
}
