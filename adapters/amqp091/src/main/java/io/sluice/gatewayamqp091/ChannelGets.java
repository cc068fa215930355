package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Pulled;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.UnackedTags.Unacked;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code basic.get} by pull receives, and extends their leases until the messages are settled. The shard ends an
 * extended lease at its queue's ack timeout.
 */
final class ChannelGets {
    private static final int LEASE_MS = 30_000;
    private static final int EXTEND_EVERY_MS = 10_000;

    /** The first extension comes early, because it shortens the lease if the queue's ack timeout is shorter. */
    private static final int FIRST_EXTENSION_MS = 1_000;

    /** How long a compressed message waits for memory. Well below its lease. */
    private static final int ROOM_WAIT_MS = 5_000;

    private final RabbitChannel channel;
    private final RabbitSession session;
    private final Map<Long, Got> receiptsByTag = new LinkedHashMap<>();
    /** The tags of the gets that wait for their first extension, including settled ones. */
    private final List<Long> newTags = new ArrayList<>();

    private @Nullable Future<?> closed;
    private Future<?> lastAutoAck = Future.succeededFuture();
    private boolean extending;
    private boolean foundLast;

    /** An unacked message, with its outcome if the client does not settle it. */
    private record Got(byte[] receipt, TagOutcome ifReturned) {}

    ChannelGets(RabbitChannel channel) {
        this.channel = channel;
        this.session = channel.session;
    }

    Future<MethodResponse> get(String queue, boolean noAck) {
        VirtualHost host = session.host;
        if (host.isStream(queue)) {
            throw ReplyCode.NOT_IMPLEMENTED.because(host.describe(queue) + " is a stream: use basic.consume");
        }
        Pull pull = new Pull(
                host.address(queue),
                SubscriptionSpec.NONE,
                /* maxMessages= */ 1,
                /* maxBytes= */ 0,
                /* waitMs= */ 0,
                LEASE_MS);
        Future<Pulled> response = session.requests.ask(core -> core.receive(new Object(), pull));
        // Where a message is likely, the count shares a log entry with the receive.
        Future<Long> early = foundLast && !host.hasPartitions(queue) ? count(queue) : null;
        return host.about(queue, response).compose(received -> {
            foundLast = !received.items().isEmpty();
            return foundLast
                    ? writeWhenCounted(queue, received.items().get(0), noAck, early == null ? count(queue) : early)
                    : new MethodResponse(MethodId.BASIC_GET_EMPTY, out -> out.shortText("")).now();
        });
    }

    /** Receives leave at the end of the turn, and the count must follow them. */
    private Future<Long> count(String queue) {
        return Future.<Void>future(due -> session.gateway.atEndOfTurn(due::complete))
                .compose(due -> session.queues.find(queue))
                .map(DeclareResult::messages)
                .otherwise(0L);
    }

    private Future<MethodResponse> writeWhenCounted(
            String queue, Received.Item item, boolean noAck, Future<Long> count) {
        int bytes = item.message().remaining();
        session.connection.wire.chargeUnsent(bytes);
        int grownBytes =
                PlainBodies.decompressedBytes(item.message(), item.message().position());
        return count.compose(counted -> Reservation.awaitOutput(session.connection.wire, grownBytes, ROOM_WAIT_MS))
                .compose(room -> {
                    session.connection.wire.chargeUnsent(-bytes);
                    boolean wanted = !channel.isAbandoned() && !session.connection.isLeaving();
                    if (wanted && room != null) {
                        write(queue, item, noAck, count.result(), room);
                    } else {
                        settle(SettleReceipts.Action.RELEASE, List.of(item.receipt()));
                    }
                    if (room != null) {
                        room.sent();
                    }
                    // The queue is not empty, and AMQP has no answer "try again".
                    return wanted && room == null ? get(queue, noAck) : MethodResponse.NONE.now();
                });
    }

    private void write(String queue, Received.Item item, boolean noAck, long leftCount, Reservation room) {
        RabbitMessage message = session.queues.counted(
                session.decoder.decode(item.message(), item.message().position(), queue, item.publishedMs(), room),
                queue,
                item.deliveryCount());
        long tag = noAck ? channel.tags.next() : channel.tags.add(null, 0);
        session.writer.message(
                channel.number,
                MethodId.BASIC_GET_OK,
                out -> out.i64(tag)
                        .flag(item.deliveryCount() > 1)
                        .shortText(message.exchange())
                        .shortText(message.routingKey())
                        .u32(leftCount),
                message,
                !room.equals(Reservation.NONE));
        if (noAck) {
            lastAutoAck = send(SettleReceipts.Action.ACK, 0, List.of(item.receipt()));
        } else {
            receiptsByTag.put(tag, new Got(item.receipt(), session.host.outcomeOfReturn(queue)));
            if (newTags.isEmpty()) {
                session.gateway.after(FIRST_EXTENSION_MS, this::extendNew);
            }
            newTags.add(tag);
            extendLater();
        }
    }

    private void extendNew() {
        List<byte[]> receipts = newTags.stream()
                .map(receiptsByTag::get)
                .filter(Objects::nonNull)
                .map(got -> got.receipt)
                .toList();
        newTags.clear();
        send(SettleReceipts.Action.EXTEND, LEASE_MS, receipts);
    }

    private void extendLater() {
        if (!extending && !receiptsByTag.isEmpty()) {
            extending = true;
            session.gateway.after(
                    EXTEND_EVERY_MS,
                    () -> send(
                                    SettleReceipts.Action.EXTEND,
                                    LEASE_MS,
                                    receiptsByTag.values().stream()
                                            .map(got -> got.receipt)
                                            .toList())
                            .onComplete(done -> {
                                extending = false;
                                extendLater();
                            }));
        }
    }

    /** Those of the gets among the deliveries. */
    List<byte[]> receipts(List<Unacked> deliveries) {
        return deliveries.stream()
                .map(each -> receiptsByTag.get(each.tag()))
                .filter(Objects::nonNull)
                .map(got -> got.receipt)
                .toList();
    }

    void forget(List<Unacked> deliveries) {
        deliveries.forEach(each -> receiptsByTag.remove(each.tag()));
    }

    void settle(List<Unacked> deliveries, TagOutcome outcome) {
        if (!receiptsByTag.isEmpty()) {
            List<byte[]> receipts = receipts(deliveries);
            forget(deliveries);
            settle(outcome.pulled, receipts);
        }
    }

    private void settle(SettleReceipts.Action action, List<byte[]> receipts) {
        await(send(action, 0, receipts));
    }

    private void await(Future<?> settled) {
        channel.pending(1);
        settled.onFailure(cause -> channel.fail(cause, MethodId.BASIC_ACK)).onComplete(done -> channel.pending(-1));
    }

    private Future<?> send(SettleReceipts.Action action, long delayMs, List<byte[]> receipts) {
        return send(action, RequeueReason.NONE, delayMs, receipts);
    }

    private Future<?> send(SettleReceipts.Action action, RequeueReason reason, long delayMs, List<byte[]> receipts) {
        List<Future<?>> responses = new ArrayList<>();
        for (int from = 0; from < receipts.size(); from += SettleReceipts.MAX_RECEIPTS) {
            List<byte[]> part = receipts.subList(from, Math.min(receipts.size(), from + SettleReceipts.MAX_RECEIPTS));
            responses.add(session.requests.ask(core -> core.settleReceipts(action, reason, delayMs, part)));
        }
        return Future.join(responses);
    }

    void recover(List<Unacked> deliveries) {
        await(giveBack(deliveries.stream()
                .map(each -> receiptsByTag.remove(each.tag()))
                .filter(Objects::nonNull)
                .toList()));
    }

    private Future<?> giveBack(List<Got> unacked) {
        List<byte[]> failed = new ArrayList<>();
        List<byte[]> released = new ArrayList<>();
        for (Got each : unacked) {
            boolean fails = each.ifReturned == TagOutcome.REQUEUE && !session.gateway.isSentAway();
            (fails ? failed : released).add(each.receipt);
        }
        return Future.join(
                send(SettleReceipts.Action.REQUEUE, RequeueReason.NOT_REJECTED, 0, failed),
                send(SettleReceipts.Action.RELEASE, 0, released));
    }

    /** Returns the unacked messages. */
    Future<?> close() {
        if (closed == null) {
            List<Got> unacked = List.copyOf(receiptsByTag.values());
            receiptsByTag.clear();
            closed = Future.join(lastAutoAck, giveBack(unacked));
        }
        return closed;
    }
}
