package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.CreditPrefetch;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.sluice.gatewaypulsar.wire.SubscribeRequest.Type;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens the subscription that one SUBSCRIBE asks for. <em>Confined to:</em> the connection's event loop. */
final class SubscriptionOpening {
    /** Longer than the consumers of a dead node remain by default, and shorter than a client's timeout. */
    private static final int BUSY_WAIT_MS = 15_000;

    private static final int RETRY_MS = 250;

    private final PulsarLink link;
    private final Topic topic;
    private final SubscribeRequest request;
    private final Neighbours neighbours;
    private final long sinceMs;

    /** What the opening needs to know of the other consumers on its connection. */
    interface Neighbours {
        /** Returns whether the client has closed the consumer meanwhile. */
        boolean isAbandoned();

        /** Returns whether the connection has an open consumer of the same subscription and partition. */
        boolean hasRival();
    }

    SubscriptionOpening(PulsarLink link, Topic topic, SubscribeRequest request, Neighbours neighbours) {
        this.link = link;
        this.topic = topic;
        this.request = request;
        this.neighbours = neighbours;
        this.sinceMs = link.gateway.nowMs();
    }

    /** Returns Sluice's name for a subscription, or throws {@link Declined}. */
    static String nameOf(String subscription) {
        return MappedNames.subscription(TopicName.valid("subscription's name", subscription));
    }

    /** Creates or moves a subscription with a consumer that takes no message. */
    static Future<Void> touch(AdapterSession session, Topic topic, SubscriptionSpec spec) {
        return session.subscribe(topic.address().toString(), spec, /* prefetchCount= */ 0, /* prefetchBytes= */ 1)
                .compose(consumer -> consumer.close(false))
                .mapEmpty();
    }

    /** @param sought where a seek has put a subscription that is not durable; null without one */
    Future<AdapterConsumer> open(@Nullable StartPosition sought) {
        // A reader must not wait for its earlier consumer on a dead node, nor take over that consumer's position.
        boolean isPrivate = !request.durable() && request.type() == Type.EXCLUSIVE;
        String name = isPrivate
                ? MappedNames.subscription(nameOf(request.subscription()) + "/" + UUID.randomUUID())
                : nameOf(request.subscription());
        SubscriptionSpec spec = new SubscriptionSpec(name, "", request.durable())
                .withMode(request.type().mode)
                .withExclusive(request.type() == Type.EXCLUSIVE)
                .withRank(request.rank())
                .withStart(sought == null ? start() : withinBatch(sought))
                .withSeek(sought != null);
        return attempt(spec);
    }

    /**
     * Java's SEEK to the id of a receipt names only the batch. The SUBSCRIBE of a reader then has the batch index. Go's
     * SEEK has the index, and its SUBSCRIBE may name an id from before the seek.
     */
    private StartPosition withinBatch(StartPosition sought) {
        MessageId id = request.start().id();
        if (id == null || link.library == ClientLibrary.GO || id.ledger() != topic.ledger() || id.offset() <= 0) {
            return sought;
        }
        return sought.equals(StartPosition.offset(id.offset())) ? id.startIn(topic.ledger()) : sought;
    }

    private StartPosition start() {
        SubscribeRequest.Start wish = request.start();
        MessageId id = wish.id();
        if (!request.durable() && wish.rollbackSeconds() > 0) {
            long nowMs = link.loop.node.nowMs().getAsLong();
            return StartPosition.time(Math.max(0, nowMs - TimeUnit.SECONDS.toMillis(wish.rollbackSeconds())));
        } else if (!request.durable() && id != null) {
            return id.startIn(topic.ledger());
        } else if (!wish.earliest() && wish.latestMs() > 0) {
            return StartPosition.time(wish.latestMs());
        }
        return wish.earliest() ? StartPosition.EARLIEST : StartPosition.LATEST;
    }

    /**
     * Reports a busy subscription only when no consumer of a dead node can be the cause.
     */
    private Future<AdapterConsumer> attempt(SubscriptionSpec spec) {
        if (neighbours.isAbandoned()) {
            return Future.failedFuture(
                    Refusal.of(ErrorCode.UNAVAILABLE, "the consumer was closed while it was opened"));
        }
        return link.gateway
                .subscribe(topic.address().toString(), spec, 0, CreditPrefetch.FIRST_BYTES)
                .recover(cause -> {
                    boolean mayPass = Refusal.is(cause, ErrorCode.NOT_FOUND)
                            || (Refusal.is(cause, ErrorCode.ALREADY_EXISTS) && !neighbours.hasRival());
                    return mayPass && link.gateway.nowMs() - sinceMs < BUSY_WAIT_MS
                            ? link.loop.after(RETRY_MS).compose(due -> attempt(spec))
                            : Future.failedFuture(explain(cause));
                });
    }

    private Throwable explain(Throwable cause) {
        if (cause instanceof Refusal refusal && refusal.code == ErrorCode.FORBIDDEN) {
            // The permission is checked before, so the start or an option is wrong.
            return Declined.notAllowed(refusal.reason);
        } else if (cause instanceof Refusal refusal
                && refusal.code == ErrorCode.ALREADY_EXISTS
                && link.library == ClientLibrary.GO
                && !neighbours.hasRival()) {
            // The other consumer may be this one, on a connection whose end the node has not noticed yet.
            return new Declined(ServerError.SERVICE_NOT_READY, refusal.reason);
        }
        return cause;
    }
}
