package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/** One registered address of a client, with its one or two consumers. */
final class BridgeHandler {
    private static final int REOPEN_MS = 200;

    /** How long the replies of an unregistered handler still ack. Programs often unregister first. */
    private static final int GRACE_MS = 2_000;

    final BridgeConnection client;
    final String address;
    final HandlerOptions options;

    private final QueueAddress queue;
    private final List<HandlerConsumer> consumers = new ArrayList<>(2);
    private GroupForm form = GroupForm.WORK;
    private boolean ended;

    BridgeHandler(BridgeConnection client, String address, HandlerOptions options) {
        this.client = client;
        this.address = address;
        this.options = options;
        this.queue = BridgeAddress.queueOf(address);
    }

    /** Completes when all its subscriptions exist, or one is refused. */
    Future<?> open() {
        QueueOptions settings = BridgeAddress.optionsOf(queue, client.core.tenant());
        form = settings.get(QueueOption.FORM);
        Future<?> opened = Future.succeededFuture();
        for (SubscriptionSpec spec : options.subscriptions(settings)) {
            opened = opened.compose(previous -> subscribe(spec));
        }
        return opened;
    }

    private Future<?> subscribe(SubscriptionSpec spec) {
        if (ended || client.hasHungUp()) {
            return Future.succeededFuture();
        }
        int prefetch =
                options.prefetchFor(BridgeAddress.optionsOf(queue, client.core.tenant()), client.core.firstPrefetch());
        return client.gateway.subscribe(queue.toString(), spec, prefetch, 0).andThen(result -> {
            if (result.cause() instanceof Refusal refusal) {
                fail(refusal);
            } else if (ended) {
                result.result().close(false);
            } else {
                consumers.add(new HandlerConsumer(this, spec, result.result()));
            }
        });
    }

    /** Whether one of the client's own handlers of this address is to get the message, and not all. */
    boolean isForOne(BridgeMessage message) {
        return form == GroupForm.WORK || message.sentToOne();
    }

    /** The client cannot know that it would have to register again, so a passing cause is not told. */
    void consumerEnded(HandlerConsumer consumer, SubscriptionSpec spec, Refusal why) {
        consumers.remove(consumer);
        if (!ended && why.code.retryable()) {
            client.gateway.after(REOPEN_MS, () -> subscribe(spec));
        } else if (!ended) {
            fail(why);
        }
    }

    private void fail(Refusal why) {
        close();
        client.parts().handlers().failed(this, why);
    }

    /** Completes when no further message is given to its consumers, or after a limited time. */
    Future<?> unregister() {
        Promise<Void> done = Promise.promise();
        client.gateway.finish(stop(), done::tryComplete);
        client.gateway.after(GRACE_MS, this::close);
        return done.future();
    }

    Future<?> stop() {
        ended = true;
        return Future.join(List.copyOf(consumers).stream()
                .map(HandlerConsumer::closeWhenSettled)
                .toList());
    }

    void close() {
        ended = true;
        List.copyOf(consumers).forEach(HandlerConsumer::close);
    }
}
