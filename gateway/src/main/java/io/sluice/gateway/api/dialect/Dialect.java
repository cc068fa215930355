package io.sluice.gateway.api.dialect;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.frame.Frame;

/**
 * The binary protocol with other layouts of frames, for one connection. The gateway frames, paces and charges its bytes
 * as those of any binary client.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Dialect {
    /**
     * Returns a frame of the client in today's layout. Both begin with their length field at index 0.
     *
     * @throws IllegalArgumentException for a frame that makes no sense; the client is told the message, and closed
     */
    ByteBuf read(ByteBuf frame);

    /** Appends a frame in the client's layout. */
    void write(Frame frame, ByteBuf out);
}
