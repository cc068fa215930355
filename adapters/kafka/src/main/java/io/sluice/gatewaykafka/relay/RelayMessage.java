package io.sluice.gatewaykafka.relay;

import io.sluice.gatewaykafka.spi.NodeBus;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One message on the {@link NodeBus}. Its layout is part of the format.
 *
 * @param from where the piece that the message carries or requests begins in the body of the request or response
 * @param totalBytes the size of that whole body
 */
record RelayMessage(Kind kind, CallId call, int from, int totalBytes, byte[] body) {
    /** A larger request or response waits for its tenant's earlier large transfers, and must fit the heap account. */
    static final int SMALL_BYTES = 16 * 1024;

    /** All tenants share the bus. So a body crosses it in pieces, each when the receiver asks for it. */
    static final int PIECE_BYTES = 256 * 1024;

    private static final int HEADER_BYTES = Byte.BYTES + 4 * Integer.BYTES + Long.BYTES;

    /** The ordinal is sent, so a new kind goes last. */
    enum Kind {
        /** Has a {@link RelayedRequest} with the first piece of its body. */
        ASK(true),
        /** Asks for the state of the call, and keeps it alive. */
        POLL(true),
        /** Asks for a piece of a response that is {@link #READY}. */
        TAKE(true),
        CANCEL(true),
        WORKING(false),
        /** A large response waits. */
        READY(false),
        /** Has a piece of the body of Kafka's response. */
        ANSWER(false),
        /** The node does not have the call, or does not coordinate now. Another attempt may succeed. */
        UNKNOWN(false),
        /** The node lacks heap for the call, or does not support its version. */
        DECLINED(false),
        /** Has the reason why the client's connection must close. */
        FAILED(false),
        /** Asks for a further piece of the request. */
        INCOMPLETE(false),
        /** Has that piece. */
        MORE(true),
        /** Has a report of a {@link HoldReporter}, and belongs to no call. */
        HOLDS(true);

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

    RelayMessage(Kind kind, CallId call, byte[] body) {
        this(kind, call, /* from= */ 0, body.length, body);
    }

    static RelayMessage askForPiece(Kind kind, CallId call, int from) {
        return new RelayMessage(kind, call, from, /* totalBytes= */ 0, new byte[0]);
    }

    static RelayMessage piece(Kind kind, CallId call, byte[] whole, int from) {
        byte[] piece = Arrays.copyOfRange(whole, from, Math.min(whole.length, from + PIECE_BYTES));
        return new RelayMessage(kind, call, from, whole.length, piece);
    }

    /** Where the next piece begins. */
    int end() {
        return from + body.length;
    }

    boolean isLastPiece() {
        return end() == totalBytes;
    }

    void copyInto(byte[] whole) {
        System.arraycopy(body, 0, whole, from, body.length);
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put((byte) kind.ordinal())
                .putInt(call.nodeId)
                .putInt(call.loopIndex)
                .putLong(call.number)
                .putInt(from)
                .putInt(totalBytes)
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
                        in.getInt(),
                        in.getInt(),
                        Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
    }
}
