package io.sluice.gatewaykafka.relay;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One message on the {@link NodeBus}. Its layout is part of the format. */
record RelayMessage(Kind kind, CallId call, byte[] body) {
    /** A larger request or answer crosses the bus in its tenant's turn, and needs room in the heap account. */
    static final int SMALL_BYTES = 16 * 1024;

    private static final int HEADER_BYTES = Byte.BYTES + 2 * Integer.BYTES + Long.BYTES;

    /** The ordinal is sent, so a new kind goes last. */
    enum Kind {
        /** Has a {@link RelayedRequest}. */
        ASK(true),
        /** Asks for the state of the call, and keeps it alive. */
        POLL(true),
        /** Asks for an answer that is {@link #READY}. */
        TAKE(true),
        CANCEL(true),
        WORKING(false),
        /** A large answer waits. */
        READY(false),
        /** Has the body of Kafka's answer. */
        ANSWER(false),
        /** The node does not have the call, or does not coordinate now. Another attempt may succeed. */
        UNKNOWN(false),
        /** The node has no room for the call, or does not know its version. */
        DECLINED(false),
        /** Has the reason why the client's connection must close. */
        FAILED(false);

        final boolean forCoordinator;

        Kind(boolean forCoordinator) {
            this.forCoordinator = forCoordinator;
        }
    }

    /** One attempt to relay a request: the node and the event loop of its client, and a number. */
    record CallId(int nodeId, int loopIndex, long number) {}

    RelayMessage(Kind kind, CallId call) {
        this(kind, call, new byte[0]);
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put((byte) kind.ordinal())
                .putInt(call.nodeId)
                .putInt(call.loopIndex)
                .putLong(call.number)
                .put(body)
                .array();
    }

    /** Null for a kind of a later release. */
    static @Nullable RelayMessage decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int kind = Byte.toUnsignedInt(in.get());
        return kind >= Kind.values().length
                ? null
                : new RelayMessage(
                        Kind.values()[kind],
                        new CallId(in.getInt(), in.getInt(), in.getLong()),
                        Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
    }
}
