package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.TextHeap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply addresses that the client was given. Each can be used once, and only on this connection, so the client can
 * answer and ack only what it was sent.
 */
final class OwedReplies {
    /** Of requests that need no ack. A handler may never reply, so the oldest address makes room. */
    static final int MAX_UNANSWERED = 10_000;

    private static final int MAX_LATE = 64;

    /** How long the replies to a stopped consumer still ack. Programs often unregister first. */
    private static final int GRACE_MS = 2_000;

    private static final int ADDRESS_BYTES = 330;
    private static final int GRACE_BYTES = 150;

    private final BridgeConnection client;
    private final ExpiringTable<String, Owed> unanswered;
    /** Their {@link HandlerConsumer} times them. */
    private final Map<String, Owed> unacked = new HashMap<>(0);

    /** The addresses of the latest messages that have timed out. A reply shows that their consumer works again. */
    private final ExpiringTable<String, Owed> late;

    private final HeapCharge unackedHeap;
    private final ExpiringTable<HandlerConsumer, HandlerConsumer> inGrace;

    /** Random, since a client may send a reply of its last connection on the next one. */
    private final String prefix;

    private long lastNumber;

    /** @param consumer null if the message needs no ack */
    record Owed(
            @Nullable String replyTo,
            @Nullable String correlationId,
            @Nullable HandlerConsumer consumer,
            long tag) {
        int bytes() {
            return ADDRESS_BYTES + TextHeap.bytes(replyTo) + TextHeap.bytes(correlationId);
        }
    }

    OwedReplies(BridgeConnection client) {
        this.client = client;
        this.unanswered = new ExpiringTable<>(client.clock, client.core.heap(), (address, owed) -> {});
        this.late = new ExpiringTable<>(client.clock, client.core.heap(), (address, owed) -> {});
        this.unackedHeap = client.core.unackedHeap();
        this.inGrace = new ExpiringTable<>(client.clock, client.core.heap(), (consumer, same) -> consumer.close());
        this.prefix = BridgeMessage.REPLY_PREFIX
                + Long.toUnsignedString(client.loop.random().nextLong(), 36) + ".";
    }

    /** The reply address of a message that needs no ack; null unless it is a request. */
    @Nullable
    String addressFor(BridgeMessage message) {
        if (message.replyTo() == null) {
            return null;
        }
        Owed owed = owed(message, null, 0);
        while (unanswered.size() >= MAX_UNANSWERED
                || unanswered.size() > 0 && !client.core.heap().hasRoomFor(owed.bytes())) {
            unanswered.removeFirst();
        }
        String address = prefix + ++lastNumber;
        unanswered.put(address, owed, BridgeFrame.MAX_TIMEOUT_MS, owed.bytes());
        return address;
    }

    /** The reply address of a message that its reply acks. */
    String addressFor(BridgeMessage message, HandlerConsumer consumer, long tag) {
        Owed owed = owed(message, consumer, tag);
        String address = prefix + ++lastNumber;
        unacked.put(address, owed);
        unackedHeap.add(owed.bytes());
        return address;
    }

    private static Owed owed(BridgeMessage message, @Nullable HandlerConsumer consumer, long tag) {
        String correlationId =
                message.replyTo() == null ? null : message.headers().get(Interchange.CORRELATION_ID);
        return new Owed(message.replyTo(), correlationId, consumer, tag);
    }

    /** Closes the consumer unless {@link #endGrace} comes in time. */
    void beginGrace(HandlerConsumer consumer) {
        inGrace.put(consumer, consumer, GRACE_MS, GRACE_BYTES);
    }

    void endGrace(HandlerConsumer consumer) {
        inGrace.remove(consumer);
    }

    /** @throws BridgeFailure if the address is not open. A late reply then still lets its consumer recover */
    Owed find(String address) {
        Owed owed = unacked.get(address);
        owed = owed == null ? unanswered.get(address) : owed;
        if (owed == null) {
            Owed expired = late.get(address);
            if (expired != null && expired.consumer != null) {
                late.remove(address);
                expired.consumer.repliedLate(expired.tag);
            }
            throw BridgeFailure.noHandlers(
                    address,
                    "this reply address was used, has expired, or belongs to another connection. An unacked message is"
                            + " delivered again. Reply once, and within the timeout of the handler");
        }
        return owed;
    }

    /** Closes the address of a message that has timed out. */
    void expire(String address) {
        Owed owed = unacked.get(address);
        forget(address);
        if (owed != null) {
            if (late.size() >= MAX_LATE) {
                late.removeFirst();
            }
            late.put(address, owed, BridgeFrame.MAX_TIMEOUT_MS, owed.bytes());
        }
    }

    /** The address is used up, or its message has returned to its queue. */
    void forget(String address) {
        unanswered.remove(address);
        Owed owed = unacked.remove(address);
        if (owed != null) {
            unackedHeap.add(-owed.bytes());
        }
    }

    void clear() {
        unanswered.clear();
        late.clear();
        List.copyOf(unacked.keySet()).forEach(this::forget);
        inGrace.clear();
    }
}
