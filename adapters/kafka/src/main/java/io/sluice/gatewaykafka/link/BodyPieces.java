package io.sluice.gatewaykafka.link;

import io.netty.buffer.ByteBuf;

/**
 * Reads a body piece by piece, so that it need not be in memory as a whole. Both methods for bytes get {@code
 * leftBytes}, the part of the body that is still to be read, and may throw.
 */
public interface BodyPieces {
    /** The size of the next piece, or 0 if more bytes are needed to tell. It must not move the buffer. */
    int pieceBytes(ByteBuf bytes, int leftBytes);

    /** Reads one piece, which the buffer has whole. After the last one, the body is complete. */
    void read(ByteBuf bytes, int leftBytes);

    /** The rest will not come, so the request gets no response. */
    void cutOff();

    /** One of the methods has thrown this. */
    void failed(RuntimeException cause);
}
