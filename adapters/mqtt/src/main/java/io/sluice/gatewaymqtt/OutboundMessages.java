package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.DeliveryBuffer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewaymqtt.UnackedDeliveries.Naming;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Retain;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.tenantmanager.api.Limits;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes deliveries to one client in their order, as far as its Receive Maximum goes. */
final class OutboundMessages {
    /** The other packet ids may be taken by deliveries to earlier connections. */
    private static final int MAX_IN_FLIGHT = 60_000;

    /** A client that names no window gets this part of the tenant's unacked messages, within the two bounds. */
    private static final int QUOTA_PART = 100;

    private static final int SMALL_PREFETCH = 100;
    private static final int LARGE_PREFETCH = 4_096;
    /** Compressed bodies and further copies grow here, so the socket may be full before the core knows. */
    private static final int FULL_PAUSE_MS = 20;

    private final SessionContext context;
    private final ExactDeliveries exact;
    private final int window;
    private final DeliveryBuffer<DeliverySource> waiting;
    private final UnackedDeliveries unacked;
    private final FilterTable filters;
    private final RemovedFilters removed;
    private final Runnable pump = this::pump;

    /** The first waiting message, once it was looked at. */
    private @Nullable Outgoing first;

    private int sentCopies;
    private boolean held;
    private boolean pumping;
    private boolean resting;

    /**
     * @param offset with the marks of {@link Retain} and {@link SessionEntries}
     * @param knownId under which an earlier connection sent it with QoS 2, or 0
     */
    private record Outgoing(
            String topic,
            long offset,
            boolean retainFlag,
            boolean repeated,
            int knownId,
            List<MessageCopy> copies,
            UnackedDeliveries.Message open) {}

    OutboundMessages(SessionContext context, ExactDeliveries exact, FilterTable filters, RemovedFilters removed) {
        this.removed = removed;
        this.filters = filters;
        this.context = context;
        this.exact = exact;
        this.unacked = new UnackedDeliveries(context, exact, pump);
        this.waiting = new DeliveryBuffer<>(context.link().wire);
        this.window = Math.min(MAX_IN_FLIGHT, context.request().receiveMaximum());
    }

    void restore(StoredMqttSession stored) {
        unacked.restore(stored);
    }

    /** A consumer that competes with others takes no more than its client can. */
    int maxPrefetch(DeliverySource source) {
        if (context.writer().namesWindow()) {
            return source.isOwn() ? Math.max(window, SMALL_PREFETCH) : window;
        }
        long quota = context.limit(Limits::unackedMessages);
        if (quota < 0) {
            return LARGE_PREFETCH;
        }
        return source.filter == null
                ? (int) Math.max(SMALL_PREFETCH, Math.min(LARGE_PREFETCH, quota / QUOTA_PART))
                : SMALL_PREFETCH;
    }

    /** Deliveries follow the CONNACK or SUBACK that they are due to. */
    void hold(boolean on) {
        held = on;
        // The filters may change meanwhile.
        first = sentCopies == 0 ? null : first;
        pump();
    }

    void add(DeliverySource source, Run run) {
        source.lastTag = run.firstTag() + run.count() - 1;
        waiting.add(source, run, pump);
    }

    /** PUBACK. */
    void acknowledged(int packetId) {
        unacked.acknowledged(packetId);
        pump();
    }

    void pump() {
        if (pumping || held) {
            return;
        }
        pumping = true;
        while (!waiting.isEmpty()) {
            Delivery<DeliverySource> next = waiting.first();
            if (next.to().consumer == null) {
                waiting.takeRun();
            } else if (hasExpired(next)) {
                waiting.takeRun();
                next.to().consumer.settle(TagOutcome.RELEASE, /* delayMs= */ 0, next.tag(), next.lastTag());
            } else if (send(next) && !context.link().isEnding()) {
                waiting.take();
            } else {
                break;
            }
            first = null;
            sentCopies = 0;
        }
        pumping = false;
    }

    /**
     * Returns whether the delivery has timed out while the messages of other subscriptions filled the window. Another
     * client may have got it since. Its consumer has nothing to settle, so it recovers here once the window has room.
     */
    private boolean hasExpired(Delivery<DeliverySource> next) {
        DeliverySource source = next.to();
        AdapterConsumer consumer = Objects.requireNonNull(source.consumer);
        if (!source.isOwn() && !isWindowFull() && consumer.isTimedOut() && !unacked.has(source) && !exact.has(source)) {
            source.expiredTag = source.lastTag;
            consumer.setBlocked(false);
        }
        return next.tag() <= source.expiredTag;
    }

    private boolean isWindowFull() {
        return unacked.count() + exact.inFlightCount() >= window;
    }

    private boolean hasRoomToExpand(Delivery<DeliverySource> next) {
        if (sentCopies == 0 && (MessageFormat.flags(next.messages(), next.at()) & MessageFormat.COMPRESSED_LZ4) == 0) {
            return true;
        }
        boolean writable = context.link().wire.writable();
        if (!writable && !resting) {
            resting = true;
            context.gateway().after(FULL_PAUSE_MS, () -> {
                resting = false;
                pump();
            });
        }
        return writable && !exact.isSaving() && !unacked.isSaving();
    }

    /** @return false if the message has to wait */
    private boolean send(Delivery<DeliverySource> next) {
        Outgoing message = first == null ? examine(next) : first;
        first = message;
        if (sentCopies == 0 && exact.retag(message.knownId, next.to(), next.tag())) {
            return true;
        }
        if (message.copies.isEmpty()) {
            next.to().ack(next.tag());
        }
        for (; sentCopies < message.copies.size(); sentCopies++) {
            MessageCopy copy = message.copies.get(sentCopies);
            Naming naming = copy.qos() == 1
                    ? unacked.name(next, message.offset, message.copies.size() - 1 - sentCopies, message.repeated)
                    : Naming.ANY;
            if (mustWait(copy.qos(), naming)
                    || !hasRoomToExpand(next)
                    || context.link().isEnding()) {
                return false;
            }
            // The gateway has charged the first copy as it is stored.
            long grownBytes = PlainBodies.decompressedBytes(next.messages(), next.at())
                    + (sentCopies == 0 ? 0L : next.sizeBytes());
            Reservation room = Reservation.forOutput(context.link().wire, grownBytes, pump);
            if (room == null) {
                return false;
            }
            write(next, message, copy, naming, room);
        }
        return true;
    }

    private Outgoing examine(Delivery<DeliverySource> next) {
        DeliverySource source = next.to();
        long offset = next.run().firstOffset() + next.tag() - next.run().firstTag();
        MqttMessages.Envelope envelope = MqttMessages.envelope(next.messages(), next.at());
        String topic = source.isQueue()
                ? Objects.requireNonNull(source.filter).text
                : MessageFormat.key(next.messages(), next.at());
        boolean repeated = next.run().deliveryCount() > 1 || (offset & SessionEntries.REPEATED_BIT) != 0;
        int knownId = repeated && envelope.qos() == 2 && source.isOwn()
                ? exact.packetIdOf(ExactDeliveries.identity(source, next.run().timestampMs(), offset))
                : 0;
        List<SessionFilter> matching = matching(source, topic, offset, envelope);
        List<MessageCopy> copies = knownId != 0 && !matching.isEmpty()
                ? List.of(new MessageCopy(2, matching))
                : MessageCopy.of(
                        matching,
                        source.isQueue() ? 1 : envelope.qos(),
                        context.writer().isV5());
        return new Outgoing(
                topic, offset, envelope.retain(), repeated, knownId, copies, new UnackedDeliveries.Message(source));
    }

    /** None if the key is no topic, or the message ended with its filter. */
    private List<SessionFilter> matching(
            DeliverySource source, String topic, long offset, MqttMessages.Envelope envelope) {
        if (!MqttMessages.isTopic(topic)) {
            return List.of();
        }
        List<SessionFilter> all = source.filter == null ? filters.matching(topic) : List.of(source.filter);
        if (all.isEmpty() && envelope.qos() > 0) {
            all = removed.matching(topic);
        }
        long askedBy = offset >>> SessionEntries.TAG_SHIFT;
        boolean local = envelope.session() == context.id();
        return askedBy == 0 && !local
                ? all
                : all.stream()
                        .filter(each -> !(local && each.noLocal())
                                && (askedBy == 0 || askedBy == SessionEntries.tag(each.text)))
                        .toList();
    }

    private void write(
            Delivery<DeliverySource> next, Outgoing message, MessageCopy copy, Naming naming, Reservation room) {
        long tag = sentCopies == message.copies.size() - 1 ? next.tag() : 0;
        DeliverySource source = next.to();
        int qos = copy.qos();
        int knownId = qos == 2 ? message.knownId : naming.packetId();
        int packetId = qos == 0 || knownId != 0 ? knownId : unacked.nextPacketId();
        ByteBuf packet =
                qos == 0 && message.repeated && source.isOwn() ? null : encode(next, message, copy, packetId, room);
        if (packet == null) {
            room.close();
            skip(source, tag);
            return;
        }
        if (qos > 0) {
            Objects.requireNonNull(source.consumer).written(next, unacked.count() + exact.inFlightCount() + 1L);
        }
        if (qos == 2) {
            exact.send(
                    packetId,
                    ExactDeliveries.identity(source, next.run().timestampMs(), message.offset),
                    source,
                    tag,
                    packet,
                    () -> {
                        room.sent();
                        pump();
                    });
            room.handOver();
        } else if (qos == 1) {
            unacked.add(packetId, message.open, tag, message.repeated);
            unacked.send(packetId, naming, packet, room);
        } else {
            context.writer().deliver(packet);
            room.sent();
            source.ack(tag);
        }
    }

    /** Only packets that wait for the same kind of entry keep their order. */
    private boolean mustWait(int qos, Naming naming) {
        return qos > 0 && isWindowFull()
                || unacked.isSaving() && !naming.isStored()
                || (qos == 2 ? exact.isFull() : exact.isSaving());
    }

    /** A message of a work queue fails instead, since another consumer may take it. */
    private static void skip(DeliverySource source, long tag) {
        if (source.isQueue()) {
            Objects.requireNonNull(source.consumer).settle(TagOutcome.REQUEUE, Nack.QUEUE_BACKOFF, tag, tag);
        } else {
            source.ack(tag);
        }
    }

    /** Returns null if the packet is too large for the client. */
    private @Nullable ByteBuf encode(
            Delivery<DeliverySource> next, Outgoing message, MessageCopy copy, int packetId, Reservation room) {
        boolean retain = (message.offset & Retain.OFFSET_BIT) != 0 || message.retainFlag && copy.retainsAsPublished();
        boolean duplicate = message.knownId != 0 || copy.qos() == 1 && message.repeated;
        MqttFixedHeader header =
                new MqttFixedHeader(MqttMessageType.PUBLISH, duplicate, MqttQoS.valueOf(copy.qos()), retain, 0);

        MqttProperties properties = context.writer().isV5() ? properties(next, copy) : MqttProperties.NO_PROPERTIES;
        PlainBodies.Body body = PlainBodies.body(next.messages(), next.at(), room);
        if (body.isCompressed() && context.writer().isV5()) {
            properties.add(new MqttProperties.UserProperty(PlainBodies.ENCODING_HEADER, PlainBodies.LZ4_ENCODING));
        }
        Function<MqttProperties, @Nullable ByteBuf> packetWith = chosen -> context.writer()
                .encode(new MqttPublishMessage(
                        header,
                        new MqttPublishVariableHeader(message.topic, packetId, chosen),
                        Unpooled.wrappedBuffer(body.bytes())));
        ByteBuf packet = packetWith.apply(properties);
        return packet == null && LastFailure.of(next.messages(), next.at()) != null
                ? packetWith.apply(MqttMessages.withoutFailure(properties))
                : packet;
    }

    private MqttProperties properties(Delivery<DeliverySource> next, MessageCopy copy) {
        MqttLoop loop = context.link().loop;
        MqttProperties properties = loop.messages.properties(next.messages(), next.at());
        if (MessageFormat.ttlMs(next.messages(), next.at()) > 0) {
            long leftMs = Interchange.remainingTtlMs(
                    next.messages(), next.at(), next.run().timestampMs(), loop.nowMs.getAsLong());
            PacketProperties.set(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (leftMs + 999) / 1000);
        }
        copy.addIdentifiers(properties);
        return properties;
    }

    void clear() {
        waiting.clear();
    }

    void saveLastAcks() {
        unacked.saveLastAcks();
    }
}
