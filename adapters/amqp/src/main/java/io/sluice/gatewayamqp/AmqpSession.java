package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * One session: its links, the client's window, and the deliveries that the client has not settled. Adjacent equal
 * outcomes of a turn leave as one disposition. Ids and counts wrap around at 32 bits.
 */
final class AmqpSession {
    static final int OWN_BYTES = 1_400;

    /** Link credit and the memory accounts bound what comes in. */
    private static final int WINDOW = Integer.MAX_VALUE;

    /** A delivery that the client's window has cut. */
    private record Unfinished(LinkEnd link, int id, boolean settled, ByteBuf rest, Reservation room) {}

    final Container container;
    final HeapCharge heap;

    private final AmqpConnection connection;
    private final int channel;
    private final Int2ObjectLinkedOpenHashMap<LinkEnd> links = new Int2ObjectLinkedOpenHashMap<>();
    private final Int2ObjectLinkedOpenHashMap<SentDelivery> unsettled = new Int2ObjectLinkedOpenHashMap<>();
    private final Runnable flushOutcomes = this::flushOutcomes;
    private int nextIncomingId;
    private int nextOutgoingId;
    private int nextDeliveryId;
    private long clientWindow;
    private @Nullable Unfinished unfinished;
    private @Nullable Disposition outcomes;
    private boolean ended;

    AmqpSession(Container container, int channel, Begin begin) {
        this.container = container;
        this.connection = container.connection;
        this.channel = channel;
        this.heap = connection.core.heap().part(OWN_BYTES);
        this.nextIncomingId = (int) begin.getNextOutgoingId();
        this.clientWindow = begin.getIncomingWindow();
        write(new Begin()
                .setRemoteChannel(channel)
                .setNextOutgoingId(0)
                .setIncomingWindow(WINDOW)
                .setOutgoingWindow(WINDOW));
    }

    void serve(Performative performative, ByteBuffer payload) {
        switch (performative.getPerformativeType()) {
            case TRANSFER -> transfer((Transfer) performative, payload);
            case DISPOSITION -> disposition((Disposition) performative);
            case FLOW -> flow((Flow) performative);
            case ATTACH -> attach((Attach) performative);
            case DETACH -> detach((Detach) performative);
            default -> throw new AmqpFault(AmqpFault.NOT_ALLOWED, performative.getPerformativeType() + " came twice");
        }
    }

    private LinkEnd link(long handle) {
        LinkEnd link = links.get((int) handle);
        if (link == null) {
            throw new AmqpFault("amqp:session:unattached-handle", "no link has the handle " + handle);
        }
        return link;
    }

    private void attach(Attach attach) {
        if (links.containsKey((int) attach.getHandle())) {
            throw new AmqpFault("amqp:session:handle-in-use", "a link has the handle " + attach.getHandle());
        }
        if (++container.linkCount > Container.MAX_LINKS) {
            throw new AmqpFault(
                    AmqpFault.LIMIT_EXCEEDED,
                    "a connection has at most " + Container.MAX_LINKS + " links: close unused producers and consumers");
        }
        LinkEnd link = new LinkEnd(this, attach);
        links.put(link.handle, link);
        connection.await(link.attach(attach));
    }

    private void detach(Detach detach) {
        LinkEnd link = link(detach.getHandle());
        links.remove(link.handle);
        link.heap.close();
        container.linkCount--;
        connection.await(link.detach(detach.getClosed()));
    }

    private void transfer(Transfer transfer, ByteBuffer payload) {
        nextIncomingId++;
        LinkRole role = link(transfer.getHandle()).role;
        if (role instanceof IncomingLink incoming) {
            incoming.transfer(transfer, payload);
        } else if (role != null) {
            throw new AmqpFault(AmqpFault.NOT_ALLOWED, "a transfer came on a link on which the client receives");
        }
    }

    private void flow(Flow flow) {
        boolean wasShut = clientWindow <= 0;
        int underWay = nextOutgoingId - (int) flow.getNextIncomingId();
        clientWindow = flow.getIncomingWindow() - underWay;
        if (flow.hasHandle()) {
            link(flow.getHandle()).flow(flow);
        } else if (flow.getEcho()) {
            write(state());
        }
        if (wasShut) {
            pump();
        }
    }

    Flow state() {
        return new Flow()
                .setNextIncomingId(nextIncomingId)
                .setIncomingWindow(WINDOW)
                .setNextOutgoingId(nextOutgoingId)
                .setOutgoingWindow(WINDOW);
    }

    private void disposition(Disposition disposition) {
        if (disposition.getRole() != Role.RECEIVER) {
            return;
        }
        int first = (int) disposition.getFirst();
        int span = disposition.hasLast() ? (int) disposition.getLast() - first : 0;
        if (Integer.compareUnsigned(span, unsettled.size()) <= 0) {
            for (int i = 0; i <= span; i++) {
                update(first + i, disposition);
            }
        } else {
            for (int id : unsettled.keySet().toIntArray()) {
                if (Integer.compareUnsigned(id - first, span) <= 0) {
                    update(id, disposition);
                }
            }
        }
    }

    private void update(int id, Disposition disposition) {
        SentDelivery delivery = disposition.getSettled() ? unsettled.remove(id) : unsettled.get(id);
        if (delivery != null) {
            delivery.update(disposition.getState(), disposition.getSettled());
        }
    }

    /** Settles a delivery to the client, unless the client has done so. */
    void settleSent(int id, DeliveryState state) {
        if (unsettled.remove(id) != null) {
            write(new Disposition()
                    .setRole(Role.SENDER)
                    .setFirst(id)
                    .setSettled(true)
                    .setState(state));
        }
    }

    /** Tells the outcome of a delivery from the client. */
    void settleArrived(int id, DeliveryState state) {
        if (outcomes != null
                && (int) outcomes.getLast() + 1 == id
                && id != 0
                && outcomes.getState().equals(state)) {
            outcomes.setLast(id);
            return;
        }
        flushOutcomes();
        outcomes = new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(id)
                .setLast(id)
                .setSettled(true)
                .setState(state);
        connection.gateway.atEndOfTurn(flushOutcomes);
    }

    private void flushOutcomes() {
        if (outcomes != null && !ended) {
            connection.writer.write(channel, outcomes);
        }
        outcomes = null;
    }

    void write(Performative performative) {
        flushOutcomes();
        if (!ended) {
            connection.writer.write(channel, performative);
        }
    }

    boolean canSend() {
        return !ended && clientWindow > 0 && unfinished == null && connection.wire.writable();
    }

    boolean isSending(LinkEnd link) {
        return unfinished != null && unfinished.link.equals(link);
    }

    /** @param delivery null to send the message settled */
    void send(LinkEnd link, ByteBuf message, @Nullable SentDelivery delivery, Reservation room) {
        int id = nextDeliveryId++;
        if (delivery != null) {
            delivery.id = id;
            unsettled.put(id, delivery);
        }
        send(new Unfinished(link, id, delivery == null, message, room));
    }

    private void send(Unfinished next) {
        while (clientWindow > 0 && next.rest.isReadable()) {
            clientWindow--;
            nextOutgoingId++;
            connection.writer.transfer(channel, next.link.handle, next.id, next.settled, next.rest);
        }
        if (next.rest.isReadable()) {
            unfinished = next;
            connection.wire.chargeUnsent(next.rest.capacity());
            next.room.handOver();
        } else {
            next.room.sent();
        }
    }

    private @Nullable Unfinished takeUnfinished() {
        Unfinished taken = unfinished;
        unfinished = null;
        if (taken != null) {
            connection.wire.chargeUnsent(-taken.rest.capacity());
        }
        return taken;
    }

    private void dropUnfinished() {
        Unfinished dropped = takeUnfinished();
        if (dropped != null) {
            dropped.room.sent();
        }
    }

    void pump() {
        Unfinished waiting = takeUnfinished();
        if (waiting != null) {
            send(waiting);
        }
        if (!links.isEmpty()) {
            links.getAndMoveToLast(links.firstIntKey());
        }
        for (LinkEnd link : links.values()) {
            if (link.role != null) {
                link.role.pump();
            }
        }
    }

    /** Drops the deliveries of a link that ends. */
    void forget(LinkEnd link) {
        unsettled.values().removeIf(delivery -> delivery.consumer.link.equals(link));
        if (isSending(link)) {
            dropUnfinished();
        }
    }

    Future<Void> close() {
        container.linkCount -= links.size();
        // Coordinators first: their rollbacks need the consumers.
        List<Future<Void>> closing = links.values().stream()
                .sorted(Comparator.comparing(link -> !(link.role instanceof IncomingLink)))
                .map(link -> link.close(false))
                .toList();
        return Future.join(closing).<Void>mapEmpty().otherwiseEmpty();
    }

    void abandon() {
        flushOutcomes();
        ended = true;
        heap.close();
        dropUnfinished();
        links.values().forEach(LinkEnd::abandon);
    }
}
