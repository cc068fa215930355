package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Buffers the frames that a protocol writes to a client during one iteration of the event loop, and writes them to the
 * socket together. It reports their size to the {@link Outflow}, so that they count towards the tenant's memory.
 *
 * <p>After {@link #close} or {@link #abort}, frames are dropped. <em>Confined to:</em> the connection's event loop.
 */
public interface FrameOutput {
    /** Begins a frame, and returns the buffer to append it to. Call {@link #end} afterwards. */
    ByteBuf begin();

    /**
     * Ends the frame.
     *
     * @param delivery true if the frame delivers messages, false if it is a response
     */
    void end(boolean delivery);

    /**
     * Inserts bytes into the current frame without copying them. The output retains the buffer. Call it before
     * {@link #end}.
     *
     * @param at the index in the buffer from {@link #begin} at which they are inserted; not lower than in the previous
     *     call
     */
    void insert(int at, ByteBuf bytes);

    /** Writes the buffered frames, and then closes the wire. */
    void close();

    void abort();
}
