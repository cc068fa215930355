package io.sluice.gatewayamqp;

import io.sluice.gateway.api.GatewayRefusal;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.SendReply;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** Gathers sends and settlements in the gateway, and commits them as one PUBLISH. */
final class LocalTransaction {
    private static final int OVERHEAD_BYTES = 128;

    private record Send(QueueAddress queue, ByteBuffer message) {}

    final LinkEnd coordinator;

    private final AmqpConnection connection;
    private final TransactionalState accepted;
    private final int maxBytes;
    private final List<Send> sends = new ArrayList<>();
    private final List<IntFunction<Frame>> replies = new ArrayList<>();
    private final List<SentDelivery> deliveries = new ArrayList<>();
    private long heldBytes;
    private @Nullable String problem;

    LocalTransaction(LinkEnd coordinator, Binary id, int maxBytes) {
        this.coordinator = coordinator;
        this.connection = coordinator.connection;
        this.accepted = new TransactionalState().setTxnId(id).setOutcome(Accepted.getInstance());
        this.maxBytes = maxBytes;
    }

    /** Returns the state of the delivery. */
    DeliveryState publish(QueueAddress queue, ByteBuffer message) {
        hold(message);
        sends.add(new Send(queue, message));
        return accepted;
    }

    /** A direct reply passes through no log. It leaves after the commit. */
    DeliveryState reply(String address, ByteBuffer message) {
        hold(message);
        replies.add(id -> new SendReply(id, address, message));
        return accepted;
    }

    private void hold(ByteBuffer message) {
        int bytes = OVERHEAD_BYTES + message.remaining();
        if (heldBytes + bytes > maxBytes) {
            throw new AmqpFault(
                    AmqpFault.LIMIT_EXCEEDED, "a transaction sends at most " + maxBytes + " bytes: commit more often");
        }
        if (!connection.wire.inflow().hasRoomFor(bytes)) {
            throw new AmqpFault(
                    AmqpFault.LIMIT_EXCEEDED,
                    "this tenant's clients hold too much of the node's memory: commit more often");
        }
        heldBytes += bytes;
        connection.wire.inflow().hold(bytes);
    }

    void enlist(SentDelivery delivery) {
        deliveries.add(delivery);
    }

    void spoil(String reason) {
        problem = Objects.requireNonNullElse(problem, reason);
    }

    void commit(AmqpPublishing publishing, IncomingLink.Arrival discharge) {
        if (problem != null) {
            fail(discharge, problem);
            return;
        }
        if (sends.isEmpty() && deliveries.isEmpty()) {
            answered(discharge, null);
            return;
        }
        String group = (deliveries.isEmpty() ? sends.get(0).queue : deliveries.get(0).consumer.queue).group();
        // One section for each queue. The sort keeps the order within a queue.
        List<HeldPublish> publishes = sends.stream()
                .map(send -> HeldPublish.of(
                        null,
                        new Publish.Section(
                                send.queue.group().equals(group) ? send.queue.queue() : send.queue.toString(), 0, 0),
                        0,
                        send.message))
                .sorted(Comparator.comparing(HeldPublish::queue))
                .toList();
        AmqpPublishing.Listener listener = refusal -> answered(discharge, refusal);
        HeldPublish all = HeldPublish.atomic(listener, publishes, List.of(), settlements());
        HeldPublish.Parts parts = Objects.requireNonNull(all.transaction());
        if (parts.sections().size() > Publish.MAX_SECTIONS
                || parts.settlements().size() > TagSettlement.MAX_COUNT) {
            fail(
                    discharge,
                    "it has more than " + Publish.MAX_SECTIONS + " queues, or ranges of deliveries: commit more often");
        } else {
            free();
            publishing.publish(group, all);
        }
    }

    private List<TagSettlement> settlements() {
        deliveries.sort(
                Comparator.<SentDelivery>comparingInt(each -> each.handle).thenComparingLong(each -> each.tag));
        List<TagSettlement> ranges = new ArrayList<>();
        for (SentDelivery each : deliveries) {
            TagSettlement last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            Nack.Outcome outcome = each.nack();
            boolean continues = last != null
                    && last.handle() == each.handle
                    && last.outcome() == outcome
                    && last.lastTag() + 1 == each.tag;
            long firstTag = continues ? ranges.remove(ranges.size() - 1).firstTag() : each.tag;
            ranges.add(new TagSettlement(
                    each.handle,
                    outcome,
                    outcome == Nack.Outcome.REQUEUE ? Nack.QUEUE_BACKOFF : 0,
                    firstTag,
                    each.tag));
        }
        return ranges;
    }

    private void answered(IncomingLink.Arrival discharge, @Nullable GatewayRefusal refusal) {
        if (refusal == null) {
            free();
            deliveries.forEach(SentDelivery::committed);
            replies.forEach(connection.requests::tell);
            discharge.settle(Accepted.getInstance());
        } else if (refusal.code == ErrorCode.UNAVAILABLE || refusal.code == ErrorCode.INTERNAL) {
            // Clients take every rejected discharge for a rollback.
            connection.dismiss("the outcome of a commit is not known: " + refusal.reason);
        } else {
            fail(discharge, refusal.reason);
        }
    }

    private void fail(IncomingLink.Arrival discharge, String reason) {
        rollBack();
        // Qpid JMS reports a commit as in doubt for the standard condition, and as rolled back for any other.
        String condition = coordinator.container.isQpidJms ? "amqp:precondition-failed" : "amqp:transaction:rollback";
        discharge.reject(new AmqpFault(condition, "the transaction was rolled back: " + reason));
    }

    void rollBack() {
        free();
        deliveries.forEach(SentDelivery::rolledBack);
    }

    void free() {
        connection.wire.inflow().hold(-heldBytes);
        heldBytes = 0;
        sends.clear();
    }
}
