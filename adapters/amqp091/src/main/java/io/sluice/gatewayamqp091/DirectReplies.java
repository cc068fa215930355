package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp091.message.RabbitDecoder;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Direct reply-to for one connection. Its consumers share the connection's reply address, each with a number. */
final class DirectReplies {
    private static final int WAITING_BYTES = 120;

    private final GatewayRequests requests;
    private final RabbitDecoder decoder;
    private final Map<String, Consumer<RabbitMessage>> consumers = new HashMap<>();
    private final Peer peer;
    private final Runnable deliver = this::deliver;

    /** In their order, from the first one that has no memory to grow in. */
    private final ArrayDeque<Replied> waiting = new ArrayDeque<>(1);

    private String prefix = "";
    private long lastNumber;

    record Replied(long number, ByteBuffer message) {}

    DirectReplies(GatewayRequests requests, RabbitDecoder decoder, Peer peer) {
        this.peer = peer;
        this.requests = requests;
        this.decoder = decoder;
    }

    /** Returns the name to which replies for this consumer are published. */
    Future<String> open(Consumer<RabbitMessage> consumer) {
        if (prefix.isEmpty()) {
            return requests.ask(Operations::openReplies).compose(address -> {
                prefix = prefix.isEmpty() ? ReplyNames.toName(address) + "." : prefix;
                return open(consumer);
            });
        }
        lastNumber++;
        consumers.put(prefix + lastNumber, consumer);
        return Future.succeededFuture(prefix + lastNumber);
    }

    void close(String name) {
        consumers.remove(name);
    }

    /** Only the consumers of this connection are known for certain. */
    boolean mayExist(String name) {
        return !prefix.isEmpty() && name.startsWith(prefix)
                ? consumers.containsKey(name)
                : name.equals(ReplyNames.PSEUDO_QUEUE) || ReplyNames.isWellFormed(name);
    }

    void received(Replied reply) {
        if (!waiting.isEmpty() || !deliver(reply)) {
            // A view would keep all that came with it on the heap.
            ByteBuffer copy = ByteBuffer.allocate(reply.message.remaining());
            waiting.add(new Replied(
                    reply.number(), copy.put(reply.message.duplicate()).flip()));
            peer.chargeUnsent(WAITING_BYTES + copy.capacity());
        }
    }

    private void deliver() {
        while (!waiting.isEmpty() && deliver(waiting.element())) {
            peer.chargeUnsent(-WAITING_BYTES - waiting.remove().message.capacity());
        }
    }

    private boolean deliver(Replied reply) {
        Consumer<RabbitMessage> consumer = consumers.get(prefix + reply.number());
        if (consumer == null) {
            return true;
        }
        ByteBuffer stored = reply.message;
        Reservation room =
                Reservation.forOutput(peer, PlainBodies.decompressedBytes(stored, stored.position()), deliver);
        if (room != null) {
            consumer.accept(decoder.decode(stored, room));
            room.sent();
        }
        return room != null;
    }
}
