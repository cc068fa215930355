package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * The seek of one consumer that is not durable, until it is sent a message. Only a message tells a client its
 * position, and its next SUBSCRIBE may reach any node. So the partition keeps the position, as a durable subscription
 * that expires. <em>Confined to:</em> the connection's event loop.
 */
final class KeptSeek {
    /** A client waits up to about a minute between two attempts to subscribe. */
    private static final int KEEP_MS = 300_000;

    private final PulsarLink link;
    private final Topic topic;
    private final SubscribeRequest request;

    /** The kept position at which the consumer has started; 0 if there is none, or it is deleted or replaced. */
    private long foundOffset;

    private Future<Void> deletion = Future.succeededFuture();

    KeptSeek(PulsarLink link, Topic topic, SubscribeRequest request) {
        this.link = link;
        this.topic = topic;
        this.request = request;
    }

    private SubscriptionSpec spec() {
        String name = "seek/" + SubscriptionOpening.nameOf(request.subscription()) + "/" + request.consumerNameHash()
                + "/" + request.consumerId();
        return new SubscriptionSpec(MappedNames.subscription(name), "", true).withExpireAfterMs(KEEP_MS);
    }

    /** Completes with the position of the consumer's last seek, or with null if none is kept. */
    Future<@Nullable StartPosition> find() {
        if (request.durable()) {
            return Future.succeededFuture();
        }
        String name = spec().name();
        return link.gateway
                .requests
                .ask(core -> core.subscriptionOffset(topic.address().toString(), name))
                .map(offset -> {
                    foundOffset = offset;
                    return offset > 0 ? StartPosition.offset(offset) : null;
                });
    }

    /** Replaces the kept position. It follows an open deletion, which would otherwise take the new position. */
    Future<Void> store(StartPosition to) {
        foundOffset = 0;
        return deletion.compose(done -> SubscriptionOpening.touch(
                link.gateway, topic, spec().withStart(to).withSeek(true)));
    }

    /**
     * Deletes the position at which the consumer has started, if any. The result never fails: a position that remains
     * expires, and until then can only cause a replay.
     */
    Future<Void> delete() {
        deletion = deletion.compose(done -> foundOffset == 0
                ? Future.succeededFuture()
                : deleteAt(foundOffset).otherwiseEmpty());
        return deletion;
    }

    /**
     * Deletes the subscription through a consumer, unless a later seek has moved it. If the subscription has expired,
     * that consumer creates it again. It starts at the old offset, so an interrupted deletion skips no message.
     */
    private Future<Void> deleteAt(long offset) {
        return link.gateway
                .subscribe(
                        topic.address().toString(),
                        spec().withStart(StartPosition.offset(offset)),
                        /* prefetchCount= */ 0,
                        /* prefetchBytes= */ 1)
                .compose(
                        consumer -> isUnmoved(offset, consumer.granted.offset()).compose(consumer::close))
                .onSuccess(end -> foundOffset = 0)
                .mapEmpty();
    }

    /** Retention moves a subscription too, but only to the partition's first offset. The result never fails. */
    private Future<Boolean> isUnmoved(long oldOffset, long offset) {
        return offset <= oldOffset
                ? Future.succeededFuture(offset == oldOffset)
                : new PartitionEnd(link, topic)
                        .firstOffset()
                        .map(first -> offset <= first)
                        .otherwise(false);
    }
}
