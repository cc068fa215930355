package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One registered address of a client, with its one or two consumers. */
final class BridgeHandler {
    private static final int REOPEN_MS = 200;

    final BridgeConnection client;
    final String address;
    final HandlerOptions options;

    private final QueueAddress queue;
    private final List<HandlerConsumer> consumers = new ArrayList<>(2);
    private GroupForm form = GroupForm.WORK;
    private SubscriptionSpec attempted = SubscriptionSpec.NONE;
    private boolean opening;
    private boolean ended;

    BridgeHandler(BridgeConnection client, String address, HandlerOptions options) {
        this.client = client;
        this.address = address;
        this.options = options;
        this.queue = BridgeAddress.queueOf(address);
    }

    /** Opens the consumers that it lacks, one by one. Completes when all exist, or one is refused. */
    Future<?> open() {
        if (ended || opening || client.hasHungUp() || lacking(settings()) == null) {
            return Future.succeededFuture();
        }
        opening = true;
        return client.gateway
                .subscribe(this::attempt)
                .andThen(result -> {
                    opening = false;
                    if (result.cause() instanceof Refusal refusal) {
                        fail(refusal);
                    } else if (ended) {
                        result.result().close(false);
                    } else {
                        consumers.add(new HandlerConsumer(this, attempted, result.result()));
                    }
                })
                .compose(opened -> open());
    }

    /** The queue may appear, or get another form, between two attempts. */
    private Future<Operations.SubscribeResult> attempt(Operations core) {
        QueueOptions settings = settings();
        if (options.acksInVain(settings)) {
            return Future.failedFuture(Refusal.of(
                    ErrorCode.BAD_FRAME,
                    "on a topic or stream, ack: reply needs the header subscription, which keeps unacked messages"
                            + " when the connection closes: add it"));
        }
        form = settings.get(QueueOption.FORM);
        for (HandlerConsumer consumer : List.copyOf(consumers)) {
            if (!options.subscriptions(settings).contains(consumer.spec)) {
                consumers.remove(consumer);
                consumer.close();
            }
        }
        attempted = Objects.requireNonNull(lacking(settings));
        int usual = client.core.firstPrefetch(HandlerOptions.USUAL_PREFETCH);
        return core.subscribe(queue.toString(), attempted, options.prefetchFor(settings, usual), 0);
    }

    /** Reports the headers of its {@code register} that have no effect. */
    void reportIgnored(BridgeFrame register) {
        if (!consumers.isEmpty()) {
            FrameSettings.ofRegister(register, options, form)
                    .forEach(setting -> client.core.reportIgnored(setting, queue.toString()));
        }
    }

    private QueueOptions settings() {
        return BridgeAddress.optionsOf(queue, client.core.tenant());
    }

    private @Nullable SubscriptionSpec lacking(QueueOptions settings) {
        return options.subscriptions(settings).stream()
                .filter(spec -> consumers.stream().noneMatch(consumer -> consumer.spec.equals(spec)))
                .findFirst()
                .orElse(null);
    }

    /** Whether one of the client's own handlers of this address is to get the message, and not all. */
    boolean isForOne(BridgeMessage message) {
        return form == GroupForm.WORK || form == GroupForm.TOPIC && message.sentToOne();
    }

    /** The client cannot know that it would have to register again, so a passing cause is not told. */
    void consumerEnded(HandlerConsumer consumer, Refusal why) {
        if (!consumers.remove(consumer) || ended) {
            return;
        }
        if (why.code.retryable()) {
            client.gateway.after(REOPEN_MS, this::open);
        } else {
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
