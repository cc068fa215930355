package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.TopicRules;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** One consumer of a session: that of its {@link SessionStream}, or that of a single filter. */
final class DeliverySource {
    private static final int PREFETCH_BYTES = 1 << 20;

    /** A takeover closes consumers too, and the client is to hear of the takeover. */
    private static final int CLOSE_DELAY_MS = 200;

    /** Null for the stream. */
    final @Nullable SessionFilter filter;

    /** Tells its copy of a message from those of the session's other consumers. */
    final String name;

    /** Null once it is closed. */
    @Nullable
    AdapterConsumer consumer;

    /** The last tag that has arrived for the client. */
    long lastTag;

    /** The deliveries up to this tag have timed out while they waited, and must not be written. */
    long expiredTag;

    /** Whether it reads from a {@link StreamPlace}, which no other session shares. */
    private boolean keepsPlace;

    DeliverySource(@Nullable SessionFilter filter) {
        this.filter = filter;
        this.name = filter == null ? "" : filter.name();
    }

    boolean isOwn() {
        return filter == null || filter.isOwn();
    }

    boolean isQueue() {
        return filter != null && filter.isQueue();
    }

    Future<?> open(SessionContext context, SubscriptionSpec spec, OutboundMessages outbound) {
        keepsPlace = isQueue() && spec.durable();
        int max = outbound.maxPrefetch(this);
        String queue = (filter == null ? TopicRules.QUEUE : filter.queue).toString();
        return context.gateway()
                .subscribe(queue, spec, context.link().core.firstPrefetch(max), PREFETCH_BYTES)
                .map(opened -> {
                    consumer = opened;
                    opened.listen(run -> outbound.add(this, run), end -> closed(context, end));
                    if (context.link().hasHungUp()) {
                        opened.stop();
                    } else {
                        opened.limitPrefetch(max);
                    }
                    if (!isOwn() && !keepsPlace) {
                        opened.failUnsettledAtEnd();
                    }
                    return opened;
                });
    }

    /** MQTT cannot tell a client that a subscription has ended. It reconnects, and gets what still exists. */
    private void closed(SessionContext context, Refusal end) {
        if (consumer != null) {
            context.gateway().after(CLOSE_DELAY_MS, () -> context.link().fail(end.code, end.reason));
        }
    }

    Future<?> close() {
        AdapterConsumer closing = consumer;
        consumer = null;
        return closing == null ? Future.succeededFuture() : closing.close(keepsPlace);
    }

    /** @param tag 0 for none */
    void ack(long tag) {
        if (consumer == null || tag == 0) {
            return;
        }
        if (!isOwn() && consumer.isTimedOut()) {
            // It must recover before the next delivery is looked at, which would otherwise count as expired.
            consumer.settle(TagOutcome.ACK, /* delayMs= */ 0, tag, tag);
        } else {
            consumer.ackSoon(tag);
        }
    }
}
