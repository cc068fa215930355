package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gatewaypulsar.wire.AckRequest;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens, moves and closes the consumers of one connection, and passes their commands on. Methods throw
 * {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
final class Consumers {
    /** A SUBSCRIBE that takes longer is repeated once; see {@link #refreshEpoch}. */
    private static final int SLOW_SUBSCRIBE_MS = 2_000;

    /** Clients ignore CLOSE_CONSUMER until they have processed the response to their last request. */
    private static final int AFTER_RESPONSE_MS = 200;

    final PulsarLink link;

    private final Topics topics;
    private final Schemas schemas;
    private final Map<Long, Slot> slots = new HashMap<>(2);

    /** How many open consumers each subscription of a partition has. */
    private final Map<String, Integer> openCounts = new HashMap<>(2);

    /** The consumers that wait for the socket, in their turns. */
    private final Set<PushedConsumer> awaitingSocket = new LinkedHashSet<>(2);

    private final Reopenings<Declined> refusals;
    private final Reopenings<Boolean> refreshes;
    private boolean stopped;

    /** One SUBSCRIBE, until its consumer ends. */
    private final class Slot implements SubscriptionOpening.Neighbours {
        final long id;
        final String key;

        @Nullable
        PushedConsumer open;

        Slot(long id, String key) {
            this.id = id;
            this.key = key;
        }

        @Override
        public boolean isAbandoned() {
            return stopped || !equals(slots.get(id));
        }

        @Override
        public boolean hasRival() {
            return openCounts.containsKey(key);
        }
    }

    Consumers(PulsarLink link, Topics topics, Schemas schemas) {
        this.link = link;
        this.topics = topics;
        this.schemas = schemas;
        this.refusals = new Reopenings<>(link.gateway, Reopenings.REFUSAL_BYTES);
        this.refreshes = new Reopenings<>(link.gateway, Reopenings.SMALL_BYTES);
    }

    /** A client that repeats the request has dropped its deliveries, so the earlier consumer is closed first. */
    Future<Void> subscribe(SubscribeRequest request, @Nullable Schema schema) {
        long id = request.consumerId();
        Declined refusal = refusals.take(id);
        Future<Void> earlier = remove(id);
        TopicName name = TopicName.parse(request.topic());
        topics.requireConsume(name);
        if (refusal != null) {
            throw refusal;
        }
        Slot slot = new Slot(id, name + " " + SubscriptionOpening.nameOf(request.subscription()));
        slots.put(id, slot);
        boolean isRefresh = refreshes.take(id) != null;
        long sinceMs = link.gateway.nowMs();
        return earlier.compose(closed ->
                        request.creates() ? topics.getOrCreate(name) : Future.succeededFuture(topics.get(name)))
                .compose(topic -> schemas.checkConsumer(name, schema).map(topic))
                .compose(topic -> open(slot, topic, request))
                .compose(opened -> !isRefresh && link.gateway.nowMs() - sinceMs > SLOW_SUBSCRIBE_MS
                        ? refreshEpoch(slot, request)
                        : Future.succeededFuture())
                .onFailure(cause -> slots.remove(id, slot));
    }

    private Future<Void> open(Slot slot, Topic topic, SubscribeRequest request) {
        SubscriptionOpening opening = new SubscriptionOpening(link, topic, request, slot);
        KeptSeek seek = new KeptSeek(link, topic, request);
        return seek.find().compose(opening::open).compose(source -> adopt(slot, topic, request, source, seek));
    }

    /**
     * A Java consumer that asks for a redelivery while it waits for its subscription raises its epoch without telling
     * the node. It would then drop all deliveries. So it is made to subscribe again, with its present epoch. A
     * success and then CLOSE_CONSUMER would instead fail the seek or unsubscribe that an application makes next.
     */
    private Future<Void> refreshEpoch(Slot slot, SubscribeRequest request) {
        if (link.library != ClientLibrary.JAVA || !request.isSingle() || !request.durable()) {
            return Future.succeededFuture();
        }
        refreshes.put(slot.id, true);
        return remove(slot.id)
                .compose(closed -> Future.failedFuture(
                        Refusal.of(ErrorCode.UNAVAILABLE, "the subscription is ready now: subscribe again")));
    }

    private Future<Void> adopt(
            Slot slot, Topic topic, SubscribeRequest request, AdapterConsumer source, KeptSeek seek) {
        if (slot.isAbandoned() || !topics.stillExists(topic)) {
            // The consumer of a stream that was created again meanwhile would have the wrong ledger.
            return source.close(false)
                    .compose(end -> Future.failedFuture(
                            Refusal.of(ErrorCode.UNAVAILABLE, "the consumer or its topic has ended: subscribe again")));
        }
        PushedConsumer consumer = new PushedConsumer(this, topic, request, source, seek);
        slot.open = consumer;
        openCounts.merge(slot.key, 1, Integer::sum);
        if (request.type() != SubscribeRequest.Type.EXCLUSIVE) {
            // Other consumers may get all messages. A second use of the seek would move them back again.
            seek.delete();
        }
        return Future.succeededFuture();
    }

    private @Nullable PushedConsumer find(long id) {
        Slot slot = slots.get(id);
        return slot == null || slot.open == null || slot.open.hasEnded() ? null : slot.open;
    }

    private PushedConsumer get(long id) {
        PushedConsumer consumer = find(id);
        if (consumer == null) {
            throw new Declined(ServerError.CONSUMER_NOT_FOUND, "the consumer is not connected: try again");
        }
        return consumer;
    }

    /** Takes the consumer's id from it. Completes when its shard has applied its acks, and has closed it. */
    private Future<Void> remove(long id) {
        Slot slot = slots.remove(id);
        if (slot == null || slot.open == null) {
            return Future.succeededFuture();
        }
        unlist(slot, slot.open);
        return slot.open.close(false).mapEmpty();
    }

    private void unlist(Slot slot, PushedConsumer consumer) {
        awaitingSocket.remove(consumer);
        openCounts.computeIfPresent(slot.key, (key, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Serves CLOSE_CONSUMER. A client also sends it when its SUBSCRIBE times out, and then tries again. So the kept
     * seek is deleted only if the client has asked for messages.
     */
    Future<Void> close(long id) {
        PushedConsumer consumer = find(id);
        refusals.take(id);
        return remove(id)
                .compose(closed -> consumer != null && consumer.hasGotPermits()
                        ? consumer.seek.delete()
                        : Future.succeededFuture());
    }

    /**
     * Closes a consumer, whose client then subscribes again.
     *
     * @param refusal the response to that; null if it is to succeed
     */
    void dismiss(long id, @Nullable Declined refusal) {
        remove(id);
        if (refusal != null) {
            link.report(refusal.reason);
            refusals.put(id, refusal);
        }
        link.send(Reply.closeConsumer(id));
    }

    /** Serves UNSUBSCRIBE. After a refusal the client keeps its consumer, so it is told to subscribe again. */
    Future<Void> unsubscribe(long id) {
        PushedConsumer consumer = get(id);
        Future<Refusal> end =
                consumer.close(true).compose(why -> consumer.seek.delete().map(why));
        remove(id);
        return end.compose(why -> {
            if (why.code == ErrorCode.NOT_FOUND) {
                return Future.succeededFuture();
            }
            link.gateway.after(AFTER_RESPONSE_MS, () -> {
                if (!slots.containsKey(id)) {
                    link.send(Reply.closeConsumer(id));
                }
            });
            // The shard's refusal is not about the key's permissions.
            return Future.failedFuture(
                    why.code == ErrorCode.FORBIDDEN ? new Declined(ServerError.METADATA, why.reason) : why);
        });
    }

    /**
     * Serves SEEK. A client drops its deliveries without returning their permits, so it must subscribe again. It is
     * told so before the response.
     */
    Future<Void> seek(Command command) {
        long id = command.ownerId();
        PushedConsumer consumer = get(id);
        Fields fields = command.fields();
        if (!fields.has(3) && !fields.has(4)) {
            throw Declined.notAllowed("the seek has neither a message id nor a time");
        }
        StartPosition to = fields.has(3)
                ? MessageId.read(fields.message(3)).startIn(consumer.topic.ledger())
                : StartPosition.time(Math.max(0, fields.number(4)));
        Slot slot = Objects.requireNonNull(slots.get(id));
        consumer.abandon();
        return new PartitionEnd(link, consumer.topic)
                .atMost(to)
                .compose(position -> move(consumer, position))
                .transform(moved -> (slot.equals(slots.get(id)) ? remove(id) : Future.<Void>succeededFuture())
                        .compose(closed -> {
                            link.send(Reply.closeConsumer(id));
                            return moved.succeeded() ? Future.succeededFuture() : Future.failedFuture(moved.cause());
                        }));
    }

    /**
     * Only a durable exclusive consumer must leave first. Any other stays, so that no standby takes over the old
     * position. A reader that left first could lose its room under the limit of subscriptions to its own kept seek.
     */
    private Future<Void> move(PushedConsumer consumer, StartPosition to) {
        SubscribeRequest request = consumer.request;
        if (!request.durable()) {
            return consumer.applied().compose(done -> consumer.seek.store(to));
        }
        SubscriptionSpec spec = new SubscriptionSpec(SubscriptionOpening.nameOf(request.subscription()), "", true)
                .withStart(to)
                .withSeek(true);
        Future<?> ready =
                request.type() == SubscribeRequest.Type.EXCLUSIVE ? consumer.close(false) : consumer.applied();
        return ready.compose(done -> SubscriptionOpening.touch(link.gateway, consumer.topic, spec));
    }

    void flow(Command command) {
        PushedConsumer consumer = find(command.ownerId());
        if (consumer != null) {
            consumer.permit(Integer.toUnsignedLong((int) command.fields().number(2)));
        }
    }

    /** Serves ACK. If the client waits for no receipt, its tenant gets an event in place of an error. */
    Future<Reply> ack(Command command) {
        PushedConsumer consumer = find(command.ownerId());
        Future<?> acked;
        try {
            PushedConsumer connected = get(command.ownerId());
            acked = connected.ack(new AckRequest(command.fields()), command.awaitsResponse());
            FieldSettings.ACK.check(link, command.fields(), connected.topic.name());
        } catch (Declined declined) {
            acked = Future.failedFuture(declined);
        }
        if (!command.awaitsResponse()) {
            acked.onFailure(cause -> link.report("an ack"
                    + (consumer == null ? "" : " for " + consumer.topic.name().address()) + " has failed: "
                    + PulsarLoop.explain(cause).reason));
        }
        return acked.map(Reply.acked(command.requestId(), command.ownerId()));
    }

    /** Serves REDELIVER_UNACKNOWLEDGED_MESSAGES. */
    void redeliver(Command command) {
        PushedConsumer consumer = find(command.ownerId());
        if (consumer == null) {
            return;
        }
        Fields fields = command.fields();
        if (fields.has(2) && !consumer.request.isSingle()) {
            fields.forEachMessage(2, id -> consumer.requeue(MessageId.read(id)));
        } else {
            consumer.rewind(fields.number(3, -1));
        }
    }

    /** Serves GET_LAST_MESSAGE_ID. */
    Future<Reply> lastMessageId(long requestId, long id) {
        PushedConsumer consumer = get(id);
        Topic topic = consumer.topic;
        return new PartitionEnd(link, topic)
                .lastOffset()
                .map(offset -> Reply.lastMessageId(
                        requestId,
                        MessageId.of(topic.ledger(), offset),
                        MessageId.of(topic.ledger(), Math.min(offset, consumer.firstUnackedOffset() - 1)),
                        topic.name().partition()));
    }

    /** Returns whether a delivery may be written now. If not, the consumer's pump runs when it may. */
    boolean mayWrite(PushedConsumer consumer) {
        if (stopped || link.gateway.isSentAway() || !link.wire.writable()) {
            awaitingSocket.add(consumer);
            return false;
        }
        return true;
    }

    void writable() {
        for (PushedConsumer consumer : List.copyOf(awaitingSocket)) {
            if (link.wire.writable() && awaitingSocket.remove(consumer)) {
                consumer.pump();
            }
        }
    }

    /** Delivers nothing more. Acks are still served. */
    void stop() {
        stopped = true;
    }

    /** The connection has ended, and the core closes its consumers. */
    void end() {
        stopped = true;
        for (Slot slot : slots.values()) {
            if (slot.open != null) {
                slot.open.abandon();
            }
        }
    }
}
