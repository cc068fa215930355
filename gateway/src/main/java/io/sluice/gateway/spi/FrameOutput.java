package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Gathers what a turn writes to one client, writes it in one piece, and announces it to the {@link Outflow}.
 *
 * <p>After {@link #close} or {@link #abort}, frames are dropped. <em>Confined to:</em> the connection's event loop.
 */
public interface FrameOutput {
    /** The buffer to append a frame to; {@link #end} must follow. */
    ByteBuf begin();

    /** @param delivery whether the frame has messages, and is no answer */
    void end(boolean delivery);

    /**
     * Before {@link #end}: the frame also has these bytes, which are sent without a copy. The output retains them.
     *
     * @param at their index in the buffer of {@link #begin}; not below that of the call before
     */
    void insert(int at, ByteBuf bytes);

    /** Writes what gathered, then closes the wire. */
    void close();

    void abort();
}
