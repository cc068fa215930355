package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.link.BodyPieces;
import io.sluice.gatewaykafka.wire.KafkaApi;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of a connection's latest request to its {@link BodyPieces}, either at once or piece by piece as it
 * arrives.
 */
final class ArrivingBody {
    private static final int VERSION_AT = 6;
    private static final int CLIENT_ID_AT = 12;

    private final Runnable stopInput;
    private ByteBuf arrived = Unpooled.EMPTY_BUFFER;
    private int leftBytes;
    private @Nullable BodyPieces pieces;

    /** @param stopInput runs if the body is refused */
    ArrivingBody(Runnable stopInput) {
        this.stopInput = stopInput;
    }

    /**
     * Returns the size of a Produce request's header with its size field, or 0 if more bytes are needed. No client
     * sends tagged fields in that header.
     */
    static int produceHeaderBytes(ByteBuf bytes) {
        int at = bytes.readerIndex();
        if (bytes.readableBytes() < CLIENT_ID_AT + Short.BYTES) {
            return 0;
        }
        int tagBytes = KafkaApi.PRODUCE.layout.isFlexible(bytes.getShort(at + VERSION_AT)) ? 1 : 0;
        return CLIENT_ID_AT + Short.BYTES + Math.max(0, bytes.getShort(at + CLIENT_ID_AT)) + tagBytes;
    }

    /**
     * Sets the body just before its handler is called.
     *
     * @param laterBytes the size of the body if it did not arrive with its header, else 0
     */
    void begin(ByteBuf frame, int laterBytes) {
        arrived = frame;
        leftBytes = frame.readableBytes() + laterBytes;
    }

    /** Drops the reference to the frame, after the handler has returned. */
    void begun() {
        arrived = Unpooled.EMPTY_BUFFER;
    }

    void readWith(BodyPieces reader) {
        pieces = reader;
        while (pieces != null && arrived.isReadable()) {
            read(arrived);
        }
    }

    /** Whether the connection's next bytes belong to this body. */
    boolean isArriving() {
        return pieces != null;
    }

    int pieceBytes(ByteBuf bytes) {
        try {
            return pieces == null ? 0 : pieces.pieceBytes(bytes, leftBytes);
        } catch (RuntimeException e) {
            fail(e);
            return 0;
        }
    }

    void read(ByteBuf bytes) {
        BodyPieces reader = pieces;
        int from = bytes.readerIndex();
        try {
            if (reader != null) {
                reader.read(bytes, leftBytes);
            }
            leftBytes -= bytes.readerIndex() - from;
            pieces = leftBytes == 0 ? null : pieces;
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void fail(RuntimeException cause) {
        BodyPieces reader = pieces;
        pieces = null;
        stopInput.run();
        if (reader != null) {
            reader.failed(cause);
        }
    }

    void cutOff() {
        BodyPieces reader = pieces;
        pieces = null;
        if (reader != null) {
            reader.cutOff();
        }
    }
}
