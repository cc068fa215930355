package io.sluice.gateway.spi;

import org.jspecify.annotations.Nullable;

/**
 * Applies back-pressure to one connection's input. The protocol reports the bytes that it has read but not yet
 * processed, and these are <em>charged</em>: they count towards the tenant's share of the node's buffer memory. While
 * that memory is short, the socket is not read.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Inflow {
    /**
     * Reports that more of an incomplete frame has arrived.
     *
     * @param partBytes how much of the frame has arrived
     * @param wholeBytes the size of the frame, as far as it is known
     * @return false if the connection must end, because it uses memory that other clients need
     */
    boolean onPartialFrame(long partBytes, long wholeBytes);

    /**
     * Reports that whole frames were read and processed.
     *
     * @param partBytes how much of the next, incomplete frame has arrived
     * @param wholeBytes the size of that frame, as far as it is known
     * @return false if the connection must end, because its tenant uses memory that other clients need
     */
    boolean onFramesProcessed(long partBytes, long wholeBytes);

    /** Returns whether memory is reserved for all of the incomplete frame. */
    boolean isFrameReserved();

    /**
     * Returns the maximum size of the next read from the socket. Bytes can be counted only after they were read.
     * Without this limit, full reads on hundreds of sockets would take a tenant far beyond its share of memory, and its
     * connections would be closed.
     */
    int maxReadBytes();

    /** Stops reading the socket for this time, because the client sends more than the node can accept. */
    void stopReadingFor(int ms);

    /**
     * Charges input that was read and must wait to be processed. Release it with a negative {@link #charge}.
     *
     * @param waitingBytes all waiting input of this connection, including these bytes
     * @return false if the connection must end, because its tenant uses memory that other clients need
     */
    boolean postpone(long bytes, long waitingBytes);

    /** Charges whole messages or requests that the protocol buffers. A negative number releases bytes. */
    void charge(long bytes);

    /**
     * Like {@link #charge}, for something that delays neither the client's publishes nor its acks, such as an open
     * transaction. Ack timeouts keep running meanwhile.
     */
    void retain(long bytes);

    /** Returns whether any bytes are currently charged by {@link #charge} or {@link #postpone}. */
    boolean hasWaitingInput();

    /** Returns whether the tenant would stay within its share of memory if this much more were charged. */
    boolean hasRoomFor(long bytes);

    /**
     * Records whether the protocol has paused its input, for example until its publishes have outcomes. This affects
     * {@link #readHold}, and neither stops nor resumes reading.
     */
    void paused(boolean on);

    /**
     * Returns the node's reason for not reading the socket, or null if reading waits for the client's own work. Call it
     * only while the socket is not read.
     */
    @Nullable
    Hold readHold();

    /** Stops waiting for memory, because the socket is closed. */
    void close();
}
