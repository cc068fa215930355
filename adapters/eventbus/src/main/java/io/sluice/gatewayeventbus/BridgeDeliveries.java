package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.DeliveryBuffer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.Reservation;
import java.nio.ByteBuffer;

/** Writes messages and replies in their order, while the client reads and its tenant has memory for their text. */
final class BridgeDeliveries {
    private final Wire wire;
    private final DeliveryBuffer<Recipient> held;
    private final Runnable pump = this::pump;
    private final Recipient asker;
    private boolean ended;

    /** Turns a message into a frame. */
    interface Recipient {
        default boolean takesMessages() {
            return true;
        }

        void write(Delivery<?> delivery, BridgeMessage message);
    }

    BridgeDeliveries(Wire wire, AwaitedReplies awaited) {
        this.wire = wire;
        this.held = new DeliveryBuffer<>(wire);
        this.asker = (delivery, reply) -> awaited.replied(delivery.tag(), reply);
    }

    void add(Recipient to, Run run) {
        if (!ended) {
            held.add(to, run, pump);
        }
    }

    /** A reply is a run of one message, whose tag is the number of its request. */
    void addReply(long number, ByteBuffer message) {
        add(
                asker,
                new Run(
                        /* handle= */ 0,
                        number,
                        /* count= */ 1,
                        /* deliveryCount= */ 1,
                        /* timestampMs= */ 0,
                        /* settledCount= */ 0,
                        null,
                        message,
                        /* firstOffset= */ 0,
                        /* failureCount= */ 0,
                        /* partition= */ 0,
                        /* partitionTag= */ 0));
    }

    void pump() {
        while (!held.isEmpty() && wire.writable()) {
            if (!held.first().to().takesMessages()) {
                held.takeRun();
                continue;
            }
            Reservation room = Reservation.forOutput(wire, BridgeMessage.maxBytes(held.first()), pump);
            if (room == null) {
                return;
            }
            Delivery<Recipient> next = held.take();
            next.to().write(next, BridgeMessage.read(next, room));
            room.sent();
        }
    }

    /** Nothing more is written, so nothing more is acked. */
    void end() {
        ended = true;
        held.clear();
        Reservation.cancelOutput(wire, pump);
    }
}
