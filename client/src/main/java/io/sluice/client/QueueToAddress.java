package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of a queue to an address of the event bus as requests, and settles them by the replies.
 *
 * <p><em>Confined to:</em> the context that opened it.
 */
final class QueueToAddress {
    private static final Logger LOG = LoggerFactory.getLogger(SluiceClient.class);
    private static final long MIN_RETRY_MS = 10;
    private static final long MAX_RETRY_MS = 80;
    private static final long MIN_REST_MS = 100;
    private static final long MAX_REST_MS = 5_000;

    private final CallerContext owner;
    private final CallerContext loop;
    private final VertxConsumer consumer;
    private final String address;
    private final AddressOptions options;
    private final DurableAddress handle;
    private final JitteredBackoff rests = new JitteredBackoff(MIN_REST_MS, MAX_REST_MS, Math::random);
    private State state = State.FLOWING;
    private int requestCount;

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

    /** Any thread. */
    DurableAddress start() {
        consumer.exceptionHandler(handle::report).process(options.concurrency(), message -> {
            Promise<Void> settled = Promise.promise();
            send(message, MIN_RETRY_MS, settled);
            return settled.future();
        });
        return handle;
    }

    private void send(VertxDelivery message, long retryMs, Promise<Void> settled) {
        if (consumer.isStopped() || !message.isHeld()) {
            message.release();
            settled.complete();
            return;
        }
        requestCount++;
        Future.succeededFuture(message).compose(this::request).onComplete(result -> {
            requestCount--;
            if (result.cause() instanceof ReplyException failure && failure.failureType() == ReplyFailure.NO_HANDLERS) {
                noHandler(message, retryMs, settled);
                return;
            }
            if (state == State.TRYING) {
                state = State.FLOWING;
                rests.reset();
                consumer.limit(Integer.MAX_VALUE);
            }
            if (result.failed()) {
                handle.report(result.cause());
            } else {
                answer(message, result.result().body());
            }
            message.finish(result.succeeded());
            settled.complete();
        });
    }

    private Future<io.vertx.core.eventbus.Message<Object>> request(VertxDelivery message) {
        DeliveryOptions delivery =
                new DeliveryOptions().setSendTimeout(options.timeoutMs()).setLocalOnly(options.localOnly());
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().addAll(message.headers());
        headers.remove(DurableAddress.KEY)
                .set(DurableAddress.DELIVERY_COUNT, Integer.toString(message.deliveryCount()));
        if (!message.key().isEmpty()) {
            headers.set(DurableAddress.KEY, message.key());
        }
        delivery.setHeaders(headers);
        Object body = message.body();
        EventBus bus = owner.context().owner().eventBus();
        // From the client's event loop: undeploying drops the replies to a verticle's own requests.
        return owner.call(() -> CompletableFuture.supplyAsync(() -> bus.request(address, body, delivery), loop::run)
                .thenCompose(Future::toCompletionStage));
    }

    /** A verticle may be just about to register. After that moment, the queue's time for an ack must not run out. */
    private void noHandler(VertxDelivery message, long retryMs, Promise<Void> settled) {
        if (state == State.FLOWING && retryMs <= MAX_RETRY_MS) {
            later(retryMs, () -> send(message, 2 * retryMs, settled));
            return;
        }
        if (state == State.FLOWING) {
            LOG.warn("The address {} has no handler. Its messages stay in their queue until it has one.", address);
        }
        if (state == State.RESTING) {
            message.release();
        } else {
            state = State.RESTING;
            consumer.limit(0);
            // Once the server has applied it, no earlier delivery is on its way that could overtake the message.
            message.release().onComplete(applied -> rest());
        }
        settled.complete();
    }

    private void rest() {
        // A handler that has unregistered may still reply, and its ack needs the subscription.
        if (requestCount == 0) {
            consumer.stepAside();
        }
        later(rests.nextMs(), this::tryAgain);
    }

    private void tryAgain() {
        state = State.TRYING;
        consumer.limit(1);
    }

    /** Not a timer of the verticle, which undeploying would cancel. */
    private void later(long delayMs, Runnable task) {
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, owner::run)
                .execute(task);
    }

    private void answer(VertxDelivery message, @Nullable Object body) {
        if (body != null && message.headers().containsKey(Interchange.REPLY_TO)) {
            message.reply(body).onFailure(handle::report);
        }
    }
}
