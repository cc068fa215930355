package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.gatewayamqp.message.ArrivedMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageBounds;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/** A link on which the client sends: joins transfers into messages, and grants credit as they get their outcomes. */
final class IncomingLink implements LinkRole {
    private static final int MAX_CREDIT = 2000;
    private static final int MIN_CREDIT = 4;
    private static final int CREDIT_BYTES = 1 << 20;

    /** Of the largest size, on all links of a connection. */
    private static final int MAX_INCOMPLETE_MESSAGES = 4;

    private final LinkEnd link;
    private final BiConsumer<Arrival, ArrivedMessage> target;
    private @Nullable Arrival current;
    private @Nullable ByteBuf gathered;
    private int openCount;
    private int averageBytes = 1024;

    /** One delivery of the client, until its outcome. */
    final class Arrival implements AdapterPublisher.Outcome {
        /** Null outside a transaction. */
        @Nullable
        Binary transactionId;

        /** Such a message is a reply. If its caller has gone, that is no fault of its sender. */
        boolean toTemporary;

        private final int id;
        private Set<IgnoredSetting> ignored = Set.of();
        private String queue = "";
        private boolean settled;
        private @Nullable AmqpFault fault;

        private Arrival(int id) {
            this.id = id;
        }

        LinkEnd link() {
            return link;
        }

        /** Notes the message's settings without effect, and its queue or exchange. Its acceptance reports them. */
        void note(ArrivedMessage message, String group, String name) {
            ignored = message.settings().ignored();
            queue = ignored.isEmpty() || name.isEmpty() ? "" : group + "/" + name;
        }

        /** A transaction has taken the message. */
        void enlisted(DeliveryState state) {
            reportIgnored();
            settle(state);
        }

        private void reportIgnored() {
            if (!ignored.isEmpty()) {
                ignored.forEach(setting -> link.connection.core.reportIgnored(setting, queue));
            }
        }

        @Override
        public void answered(@Nullable Refusal refusal) {
            link.connection.pauseIfFull();
            if (refusal == null) {
                reportIgnored();
            }
            if (refusal == null || toTemporary && refusal.code == ErrorCode.NOT_FOUND) {
                settle(Accepted.getInstance());
            } else if (refusal.code == ErrorCode.NO_ROUTE) {
                settle(Released.getInstance());
            } else if (refusal.code.retryable() && !settled && !refusal.lacksHeap()) {
                // This outcome has no reason, and clients may send again at once.
                settle(Released.getInstance());
            } else {
                reject(AmqpFault.of(refusal));
            }
        }

        void settle(DeliveryState outcome) {
            if (!settled) {
                link.session.settleArrived(id, outcome);
            }
            openCount--;
            pump();
        }

        /** A client that waits for no outcome learns of the loss by the end of its link. */
        void reject(AmqpFault reason) {
            if (transactionId == null) {
                settle(reason.rejected());
            } else {
                link.container.transactions.spoil(transactionId, reason);
                settle(new TransactionalState().setTxnId(transactionId).setOutcome(reason.rejected()));
            }
            if (settled) {
                link.fail(reason);
            }
        }
    }

    /** @param target gives each message its outcome, or throws an {@link AmqpFault} */
    IncomingLink(LinkEnd link, BiConsumer<Arrival, ArrivedMessage> target) {
        this.link = link;
        this.target = target;
    }

    void transfer(Transfer transfer, ByteBuffer payload) {
        Arrival arrival = current == null ? begin(transfer) : current;
        arrival.settled |= transfer.getSettled() || transfer.getAborted();
        if (transfer.getState() instanceof TransactionalState state) {
            arrival.transactionId = state.getTxnId();
        }
        boolean more = transfer.getMore() && !transfer.getAborted();
        if ((more || gathered != null) && arrival.fault == null) {
            gather(arrival, payload);
        }
        current = more ? arrival : null;
        if (more) {
            return;
        }
        ByteBuffer message = gathered == null ? payload : gathered.nioBuffer();
        abandon();
        link.credit--;
        link.deliveryCount++;
        openCount++;
        if (transfer.getAborted()) {
            arrival.settle(Released.getInstance());
        } else if (arrival.fault != null) {
            arrival.reject(arrival.fault);
        } else {
            pass(arrival, message);
        }
    }

    private Arrival begin(Transfer transfer) {
        if (!transfer.hasDeliveryId()) {
            throw new AmqpFault(AmqpFault.INVALID_FIELD, "the first transfer of a delivery needs a delivery-id");
        }
        if (link.credit <= 0) {
            throw new AmqpFault("amqp:link:transfer-limit-exceeded", "the link has no credit: wait for a flow");
        }
        Arrival arrival = new Arrival((int) transfer.getDeliveryId());
        if (transfer.getResume() || transfer.getMessageFormat() != 0) {
            arrival.fault = new AmqpFault(
                    AmqpFault.NOT_IMPLEMENTED, "send a new delivery, without resume and with message-format 0");
        }
        return arrival;
    }

    private void gather(Arrival arrival, ByteBuffer part) {
        int max = link.connection.core.maxMessageBytes();
        link.container.gatheredBytes += part.remaining();
        gathered = (gathered == null ? Unpooled.buffer(part.remaining()) : gathered).writeBytes(part);
        if (gathered.readableBytes() > max) {
            link.connection.core.countRejected(ErrorCode.TOO_LARGE, 1);
            arrival.fault = AmqpFault.of(
                    ErrorCode.TOO_LARGE, "the message has more than " + max + " bytes: split or compress it");
            abandon();
        } else if (link.container.gatheredBytes > (long) MAX_INCOMPLETE_MESSAGES * max) {
            arrival.fault = new AmqpFault(
                    AmqpFault.LIMIT_EXCEEDED, "too many large messages are incomplete: send one after the other");
            abandon();
        }
    }

    private void pass(Arrival arrival, ByteBuffer message) {
        averageBytes += (message.remaining() - averageBytes) / 8;
        try {
            target.accept(arrival, read(message));
        } catch (AmqpFault | Refusal refusal) {
            arrival.reject(AmqpFault.of(refusal));
        }
    }

    private ArrivedMessage read(ByteBuffer encoded) {
        long nowMs = link.connection.node.nowMs().getAsLong();
        MessageBounds bounds =
                MessageBounds.inVersion(link.connection.node.directory().version());
        ArrivedMessage message = new ArrivedMessage(encoded, nowMs, bounds);
        boolean tooLarge =
                message.hasLongHeader() && message.stored(0).remaining() > link.connection.core.maxMessageBytes();
        return tooLarge ? new ArrivedMessage(encoded, nowMs, bounds.withShortValues()) : message;
    }

    @Override
    public void pump() {
        int window = Math.max(MIN_CREDIT, Math.min(MAX_CREDIT, CREDIT_BYTES / Math.max(1, averageBytes)));
        int free = window - openCount;
        // A throttled sender gets credit in small steps, so that no send blocks for long.
        if (link.role != null && free - link.credit >= Math.max(1, window / (link.credit == 0 ? 32 : 4))) {
            link.credit = free;
            link.writeFlow();
        }
    }

    @Override
    public Future<Void> close(boolean forGood) {
        link.container.transactions.rollBackAllOf(link);
        return Future.succeededFuture();
    }

    @Override
    public void abandon() {
        if (gathered != null) {
            link.container.gatheredBytes -= gathered.readableBytes();
            gathered = null;
        }
    }
}
