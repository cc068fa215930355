package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of QoS 2 to one client. A session that is kept stores each step before the client hears of it:
 *
 * <ol>
 *   <li>An entry ties the packet id to the message; then PUBLISH. Any node repeats the message under that id.
 *   <li>After PUBREC, one transaction acks the message and marks the id; then PUBREL. Any node repeats only that.
 *   <li>After PUBCOMP, entry and mark are removed.
 * </ol>
 */
final class ExactDeliveries {
    private static final int MAX_IN_FLIGHT = 1_024;

    /** Without {@link FormatFeature#SESSION_LINES}, the entries share their room with the filters. */
    private static final int FEW_IN_FLIGHT = 64;

    /** A refused entry ends the connection, so the sessions of a tenant without room store only a few each. */
    private static final int MAX_IN_FLIGHT_ON_OVERDRAFT = 4;

    private static final int NAME_CHARS = 10;
    private static final int FLIGHT_BYTES = 130;

    private final SessionContext context;
    private final SessionPublisher publisher;
    private final Int2ObjectOpenHashMap<Flight> flights = new Int2ObjectOpenHashMap<>(2);
    private final HeapCharge heap;
    private final int maxInFlight;
    private int restoredCount;
    private int savingCount;

    private enum Step {
        /** An earlier connection sent it, and its message has not come again. */
        RESTORED,
        SENT,
        ACKING,
        RELEASED
    }

    private static final class Flight {
        final int packetId;
        final String identity;
        Step step = Step.SENT;

        @Nullable
        DeliverySource source;

        long tag;

        Flight(int packetId, String identity) {
            this.packetId = packetId;
            this.identity = identity;
        }
    }

    ExactDeliveries(SessionContext context, SessionPublisher publisher) {
        this.context = context;
        this.publisher = publisher;
        this.maxInFlight =
                FormatFeature.SESSION_LINES.isIn(context.link().loop.directory.version())
                        ? MAX_IN_FLIGHT
                        : FEW_IN_FLIGHT;
        this.heap = context.link().core.unackedHeap().part(0);
    }

    /** The same for each delivery of a message to a subscription. Sorts by the time of publishing, then by offset. */
    static String identity(DeliverySource source, long timestampMs, long offset) {
        return Long.toString(timestampMs, Character.MAX_RADIX)
                + Long.toString(offset % SessionEntries.REPEATED_BIT | SessionEntries.REPEATED_BIT, Character.MAX_RADIX)
                + source.name.substring(Math.max(0, source.name.length() - NAME_CHARS));
    }

    void restore(StoredMqttSession stored) {
        List<Flight> all = new ArrayList<>();
        stored.readDeliveries((identity, packetId) -> all.add(new Flight(packetId, identity)));
        all.sort(Comparator.comparing(flight -> flight.identity));
        for (int i = 0; i < all.size(); i++) {
            Flight flight = all.get(i);
            flights.put(flight.packetId, flight);
            charge();
            if (stored.isReceived(flight.packetId) || i < all.size() - maxRestored()) {
                release(flight);
            } else {
                flight.step = Step.RESTORED;
                restoredCount++;
            }
        }
    }

    int maxInFlight() {
        return maxInFlight;
    }

    /** Of the entries of both QoS together. Some never get their message again, since it expired or was dropped. */
    int maxRestored() {
        return maxInFlight * 3 / 2;
    }

    int entryCount() {
        return flights.size();
    }

    boolean isFull() {
        return inFlightCount() >= maxInFlight
                || inFlightCount() >= MAX_IN_FLIGHT_ON_OVERDRAFT && context.isKept() && !heap.hasRoomInSessionStates();
    }

    int inFlightCount() {
        return flights.size() - restoredCount;
    }

    /** Whether a message of this consumer is in flight. */
    boolean has(DeliverySource source) {
        return flights.values().stream().anyMatch(flight -> source.equals(flight.source));
    }

    /** Whether a PUBLISH waits for its entry. Later messages must not overtake it. */
    boolean isSaving() {
        return savingCount > 0;
    }

    /** Whether a transaction is under way that would fail without this consumer. */
    boolean isAcking(AdapterConsumer consumer) {
        return flights.values().stream()
                .anyMatch(each -> each.step == Step.ACKING && each.source != null && each.source.consumer == consumer);
    }

    boolean uses(int packetId) {
        return flights.containsKey(packetId);
    }

    /** The id under which the message was sent before, or 0. A stream continues what single filters began. */
    int packetIdOf(String identity) {
        for (Flight flight : flights.values()) {
            if (flight.identity.startsWith(identity)) {
                return flight.packetId;
            }
        }
        return 0;
    }

    /** Whether this connection has sent the message already. It came again under that tag, after an ack timeout. */
    boolean retag(int packetId, DeliverySource source, long tag) {
        Flight flight = flights.get(packetId);
        if (flight == null || flight.step == Step.RESTORED) {
            return false;
        }
        flight.tag = tag;
        if (flight.step == Step.RELEASED) {
            source.ack(tag);
        }
        return true;
    }

    /** @param then runs when the packet is written */
    void send(int packetId, String identity, DeliverySource source, long tag, ByteBuf packet, Runnable then) {
        Flight flight = new Flight(packetId, identity);
        flight.source = source;
        flight.tag = tag;
        restoredCount -= flights.put(packetId, flight) == null ? 0 : 1;
        charge();
        int bytes = packet.readableBytes();
        savingCount++;
        context.link().wire.chargeUnsent(bytes);
        context.save(StoredMqttSession.delivery(packetId, identity), () -> {
            savingCount--;
            context.writer().deliver(packet);
            context.link().wire.chargeUnsent(-bytes);
            then.run();
        });
    }

    /** PUBREC. @param refused whether it has an error code, which ends the exchange @param then runs if it did */
    void received(int packetId, boolean refused, Runnable then) {
        Flight flight = flights.get(packetId);
        if (flight == null && !refused) {
            context.writer().reply(MqttMessageType.PUBREL, packetId);
        }
        if (flight == null || flight.step != Step.SENT) {
            return;
        }
        if (context.isKept() && !refused) {
            commit(flight);
            return;
        }
        Objects.requireNonNull(flight.source).ack(flight.tag);
        if (refused) {
            forget(packetId);
            then.run();
        } else {
            release(flight);
        }
    }

    private void commit(Flight flight) {
        DeliverySource source = Objects.requireNonNull(flight.source);
        flight.step = Step.ACKING;
        TagSettlement mark = TagSettlement.mark(StoredMqttSession.receivedMark(flight.packetId));
        AdapterPublisher.Outcome listener = refusal -> {
            if (refusal == null) {
                release(flight);
            } else {
                context.link().fail(refusal);
            }
        };
        publisher.publish(
                SessionContext.GROUP,
                BufferedPublish.atomic(
                        listener,
                        List.of(),
                        List.of(),
                        source.consumer == null
                                ? List.of(mark)
                                : List.of(
                                        TagSettlement.ack(source.consumer.granted.handle(), flight.tag, flight.tag),
                                        mark)));
    }

    private void release(Flight flight) {
        flight.step = Step.RELEASED;
        context.writer().reply(MqttMessageType.PUBREL, flight.packetId);
    }

    /** PUBCOMP. */
    void completed(int packetId) {
        Flight flight = flights.get(packetId);
        if (flight != null && flight.step == Step.RELEASED) {
            forget(packetId);
        }
    }

    private void forget(int packetId) {
        flights.remove(packetId);
        charge();
        context.save(StoredMqttSession.deliveryRemoval(packetId), () -> {});
    }

    private void charge() {
        heap.set((long) FLIGHT_BYTES * flights.size());
    }
}
