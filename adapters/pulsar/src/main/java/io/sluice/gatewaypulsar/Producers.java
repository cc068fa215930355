package io.sluice.gatewaypulsar;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AppendLanes;
import io.sluice.gateway.spi.session.DeferredPublisher;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.ProducerRequest;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Opens and closes the producers of one connection. <em>Confined to:</em> the connection's event loop. */
final class Producers {
    final PulsarLink link;
    final Topics topics;
    final AppendLanes lanes;
    final DeferredPublisher delayed;

    private final Schemas schemas;
    private final Map<Long, Producer> open = new HashMap<>(2);

    /** The latest request for each producer that is being opened. */
    private final Map<Long, Object> opening = new HashMap<>(2);

    /** Why a producer's pending sends must fail. */
    private final Reopenings<Declined> blocks;

    private boolean stopped;

    Producers(PulsarLink link, Topics topics, Schemas schemas) {
        this.link = link;
        this.topics = topics;
        this.schemas = schemas;
        this.lanes = new AppendLanes(link.gateway, link.input::pause);
        this.delayed = new DeferredPublisher(link.gateway, () -> {});
        this.blocks = new Reopenings<>(link.gateway, Reopenings.REFUSAL_BYTES);
    }

    /** A client that repeats the request sends all messages again that have no receipt. */
    Future<Reply> open(long requestId, ProducerRequest request) {
        long id = request.producerId();
        Declined block = blocks.take(id);
        forget(id, false);
        if (block != null) {
            throw block;
        }
        TopicName name = TopicName.parse(request.topic());
        topics.requirePublish(name);
        String producerName = request.name().isEmpty()
                ? ClientSettings.GENERATED_NAME
                        + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() >>> 1)
                : TopicName.valid("producer's name", request.name());
        Future<Topic> found = topics.getOrCreate(name);
        Object ticket = new Object();
        opening.put(id, ticket);
        return found.compose(topic -> createSubscription(topic, request.firstSubscription()))
                .compose(done -> schemas.register(name, request.schema()))
                .compose(version -> add(id, ticket, found.result(), producerName, request.isNew())
                        .map(lastId -> Reply.producerOpened(requestId, producerName, lastId, version)))
                .onComplete(ended -> opening.remove(id, ticket));
    }

    /** Completes with the last sequence id of the producer's name, or with −1. */
    private Future<Long> add(long id, Object ticket, Topic topic, String name, boolean isNew) {
        String setting = topics.deduplicationOf(topic.name().address());
        QueueView partition = topics.queue(topic.address());
        if (setting.isEmpty() || partition == null || !ticket.equals(opening.get(id))) {
            add(id, ticket, new Producer(this, id, topic, null));
            return Future.succeededFuture(-1L);
        }
        Deduplication ids = new Deduplication(this, topic, partition.lastingId(), setting, name);
        if (open.values().stream().anyMatch(other -> other.sharesName(ids))) {
            throw new Declined(
                    ServerError.PRODUCER_BUSY, "the client has an open producer of that name: close it first");
        }
        return ids.open(isNew)
                .map(opened -> {
                    ids.whenLost(why -> dismiss(id, null));
                    add(id, ticket, new Producer(this, id, topic, ids));
                    return ids.lastId();
                })
                .onFailure(cause -> ids.close(false))
                .recover(Refusal.on(ErrorCode.ALREADY_EXISTS, () -> Future.failedFuture(fenced())))
                .recover(Refusal.on(ErrorCode.FORBIDDEN, () -> Future.failedFuture(owned())));
    }

    private static Declined owned() {
        return new Declined(
                ServerError.AUTHORIZATION,
                "another API key has used this producer name with deduplication: use another name, or delete that key");
    }

    private static Declined fenced() {
        return new Declined(
                ServerError.PRODUCER_FENCED,
                "another producer has taken this name over: give each running producer a name of its own");
    }

    private void add(long id, Object ticket, Producer producer) {
        String refusal = link.core.heap().refusal(producer.heapBytes());
        if (stopped || !ticket.equals(opening.get(id))) {
            throw new Declined(ServerError.SERVICE_NOT_READY, "the producer was closed while it was opened");
        } else if (refusal != null) {
            throw new Declined(ServerError.TOO_MANY_REQUESTS, refusal);
        }
        link.core.heap().add(producer.heapBytes());
        open.put(id, producer);
    }

    /** A dead-letter policy can name a subscription, which then keeps the dead letters. */
    private Future<?> createSubscription(Topic topic, String subscription) {
        if (subscription.isEmpty()) {
            return Future.succeededFuture();
        }
        topics.requireConsume(topic.name());
        SubscriptionSpec spec = new SubscriptionSpec(SubscriptionOpening.nameOf(subscription), "", true)
                .withStart(StartPosition.EARLIEST);
        return SubscriptionOpening.touch(link.gateway, topic, spec)
                .recover(Refusal.on(ErrorCode.ALREADY_EXISTS, Future::succeededFuture));
    }

    /** Sends that were on their way when the node closed their producer are dropped. The client repeats them. */
    void send(Command command, ByteBuf content) {
        Producer producer = open.get(command.ownerId());
        if (producer != null) {
            producer.send(command, content);
        }
    }

    /** Completes when the producer's sends have their outcomes. */
    Future<Void> close(long id) {
        opening.remove(id);
        blocks.take(id);
        Producer producer = open.get(id);
        return producer == null
                ? Future.succeededFuture()
                : producer.stop().onComplete(ended -> {
                    if (producer.equals(open.get(id))) {
                        forget(id, true);
                    }
                });
    }

    /**
     * Closes a producer after a send has failed, or after it has lost its name. Its client opens it again.
     *
     * @param block why the client is to fail its pending sends; null if it is to repeat them
     */
    void dismiss(long id, @Nullable Declined block) {
        Producer producer = open.get(id);
        Declined refusal = producer != null && producer.isFenced() ? fenced() : block;
        forget(id, false);
        if (refusal != null) {
            blocks.put(id, refusal);
        }
        link.send(Reply.closeProducer(id));
    }

    private void forget(long id, boolean forGood) {
        Producer producer = open.remove(id);
        if (producer != null) {
            link.core.heap().add(-producer.heapBytes());
            producer.end(forGood);
        }
    }

    /** Takes no more sends. Completes when those that were taken have their outcomes. */
    Future<Void> stop() {
        stopped = true;
        return Future.all(open.values().stream().map(Producer::stop).toList()).mapEmpty();
    }
}
