package io.sluice.gateway.api.dialect;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.frame.Frame;

/**
 * Translates the frames of one connection that uses other layouts of the binary protocol. The gateway splits, throttles
 * and charges its bytes like those of any binary client.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Dialect {
    /**
     * Returns a frame of the client in the current layout. Both begin with their length field at index 0.
     *
     * @throws IllegalArgumentException for a malformed frame; the client gets the exception's message, and is
     *     disconnected
     */
    ByteBuf read(ByteBuf frame);

    /** Appends a frame in the client's layout. */
    void write(Frame frame, ByteBuf out);
}
