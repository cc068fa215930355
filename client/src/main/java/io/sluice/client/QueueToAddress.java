package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryOptions;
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
    private static final long MAX_RETRY_MS = 500;

    private final CallerContext owner;
    private final VertxConsumer consumer;
    private final String address;
    private final AddressOptions options;
    private final DurableAddress handle;
    private boolean warned;

    QueueToAddress(CallerContext owner, VertxConsumer consumer, String address, AddressOptions options) {
        this.owner = owner;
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
        Future.succeededFuture(message).compose(this::request).onComplete(result -> {
            if (result.cause() instanceof ReplyException failure && failure.failureType() == ReplyFailure.NO_HANDLERS) {
                retry(message, retryMs, settled);
                return;
            }
            warned = false;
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
        return owner.context().owner().eventBus().request(address, message.body(), delivery.setHeaders(headers));
    }

    /** The message stays in hand: giving it back would count its deliveries up, and let later ones overtake it. */
    private void retry(VertxDelivery message, long retryMs, Promise<Void> settled) {
        if (retryMs == MAX_RETRY_MS && !warned) {
            warned = true;
            LOG.warn("The address {} has no handler. Its messages wait until a verticle registers one.", address);
        }
        // Not a timer of the verticle, which undeploying would cancel.
        CompletableFuture.delayedExecutor(retryMs, TimeUnit.MILLISECONDS, owner::run)
                .execute(() -> send(message, Math.min(MAX_RETRY_MS, 2 * retryMs), settled));
    }

    private void answer(VertxDelivery message, @Nullable Object body) {
        if (body != null && message.headers().containsKey(Interchange.REPLY_TO)) {
            message.reply(body).onFailure(handle::report);
        }
    }
}
