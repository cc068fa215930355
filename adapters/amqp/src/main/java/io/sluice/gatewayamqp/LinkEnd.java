package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp.message.LeavingMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.Nullable;

/** This side of a link: its credit and its life from attach to detach. It uses the client's handle as its own. */
final class LinkEnd {
    private static final int OWN_BYTES = 320;

    final HeapCharge heap;
    final AmqpSession session;
    final Container container;
    final AmqpConnection connection;
    final int handle;

    int deliveryCount;
    int credit;
    boolean drain;

    /** Null before the link is attached, and after it has ended. */
    @Nullable
    LinkRole role;

    /** Its queue or exchange as {@code group/name}, or empty. */
    private String queue = "";

    private final boolean sends;
    private @Nullable QueueAddress temporary;
    private boolean detached;
    private @Nullable Runnable pump;

    LinkEnd(AmqpSession session, Attach attach) {
        this.session = session;
        this.heap = session.heap.part(OWN_BYTES);
        this.container = session.container;
        this.connection = container.connection;
        this.handle = (int) attach.getHandle();
        this.sends = attach.getRole() == Role.RECEIVER;
        this.deliveryCount = sends ? 0 : (int) attach.getInitialDeliveryCount();
    }

    /** Answers the client's attach. A refusal is an attach without this side's terminus, and a detach. */
    Future<Void> attach(Attach asked) {
        Attach response = new Attach()
                .setName(asked.getName())
                .setHandle(handle)
                .setRole(sends ? Role.SENDER : Role.RECEIVER)
                .setSenderSettleMode(asked.getSenderSettleMode());
        if (sends) {
            response.setInitialDeliveryCount(0).setReceiverSettleMode(asked.getReceiverSettleMode());
            response.setTarget(
                    new Target().setAddress(asked.getTarget() instanceof Target target ? target.getAddress() : null));
        } else {
            response.setSource(new Source()
                    .setAddress(
                            asked.getSource() == null ? null : asked.getSource().getAddress()));
        }
        return checkHeap()
                .compose(start ->
                        sends ? new SourceSetup(this, asked).open(response) : TargetSetup.open(this, asked, response))
                .transform(opened -> {
                    session.write(response);
                    if (opened.failed()) {
                        fail(AmqpFault.of(opened.cause()));
                    } else {
                        settings().attached(asked);
                        role = opened.result();
                        role.pump();
                    }
                    return Future.succeededFuture();
                });
    }

    /** Sets the queue or exchange that reports of its settings name. */
    void setQueue(String queue) {
        this.queue = queue;
        heap.add(TextHeap.bytes(queue));
    }

    LinkSettings settings() {
        return new LinkSettings(container, queue);
    }

    private Future<Void> checkHeap() {
        String full = heap.refusal(0);
        return full == null
                ? Future.succeededFuture()
                : Future.failedFuture(new AmqpFault(AmqpFault.LIMIT_EXCEEDED, full));
    }

    /** Makes a queue that ends with this link. */
    Future<FoundQueue> makeTemporary(Symbol @Nullable [] capabilities) {
        return container
                .destinations
                .makeTemporary(Capabilities.form(capabilities))
                .onSuccess(made -> temporary = made.queue());
    }

    void flow(Flow flow) {
        if (role != null && flow.getProperties() != null) {
            settings().properties(flow.getProperties());
        }
        if (role != null && sends && flow.hasLinkCredit()) {
            int underWay = deliveryCount - (int) flow.getDeliveryCount();
            credit = (int) Math.max(0, Math.min(Integer.MAX_VALUE, flow.getLinkCredit() - underWay));
            drain = flow.getDrain();
            role.flowed();
        }
        if (role != null && flow.getEcho()) {
            writeFlow();
        }
    }

    void writeFlow() {
        session.write(session.state()
                .setHandle(handle)
                .setDeliveryCount(deliveryCount)
                .setLinkCredit(credit)
                .setDrain(drain));
    }

    boolean canSend() {
        return credit > 0 && role != null && session.canSend();
    }

    /** Null without memory for the message to grow in. The link's role is pumped when there is some. */
    @Nullable
    Reservation reserve(int grownBytes) {
        if (grownBytes > 0 && pump == null) {
            pump = () -> {
                if (role != null) {
                    role.pump();
                }
            };
        }
        return Reservation.forOutput(connection.wire, grownBytes, pump);
    }

    /** @param unsettled null to send it settled */
    void send(LeavingMessage message, @Nullable SentDelivery unsettled, Reservation room) {
        credit--;
        deliveryCount++;
        session.send(
                this, message.encode(connection.codec, connection.node.nowMs().getAsLong(), room), unsettled, room);
    }

    /** There is nothing to send: uses up the credit if the client has asked for that. */
    void drained() {
        if (drain && role != null && !session.isSending(this)) {
            deliveryCount += credit;
            credit = 0;
            writeFlow();
            drain = false;
        }
    }

    /** Ends the link from this side. */
    void fail(AmqpFault fault) {
        writeDetach(true, fault);
        close(false);
    }

    Future<Void> detach(boolean closed) {
        return close(closed).transform(done -> {
            writeDetach(closed, done.failed() ? AmqpFault.of(done.cause()) : null);
            return Future.succeededFuture();
        });
    }

    private void writeDetach(boolean closed, @Nullable AmqpFault fault) {
        if (!detached) {
            detached = true;
            session.write(
                    new Detach().setHandle(handle).setClosed(closed).setError(fault == null ? null : fault.error()));
        }
    }

    Future<Void> close(boolean forGood) {
        LinkRole ending = abandon();
        QueueAddress owned = temporary;
        temporary = null;
        if (sends) {
            session.forget(this);
        }
        Future<Void> closed = ending == null ? Future.succeededFuture() : ending.close(forGood);
        return owned == null ? closed : closed.transform(done -> container.destinations.deleteTemporary(owned));
    }

    /** Returns the role that it had. */
    @Nullable
    LinkRole abandon() {
        LinkRole ending = role;
        role = null;
        if (ending != null) {
            ending.abandon();
        }
        return ending;
    }
}
