package io.sluice.gateway.spi;

import org.jspecify.annotations.Nullable;

/**
 * Charges a connection for the input that is held for it, and stops reading its socket while memory is short.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Inflow {
    /**
     * Something more of a frame was read, and it is not whole yet. Answers false if the connection must end, since it
     * holds what others need.
     */
    boolean readMore(long partBytes, long wholeBytes);

    /**
     * Whole frames were read and worked off.
     *
     * @param partBytes held of a frame that follows and is not whole
     * @param wholeBytes size of that frame, as far as it is known
     * @return false if the connection must end, since its tenant holds what others need
     */
    boolean readFrames(long partBytes, long wholeBytes);

    /** Whether there is memory for all of the frame that was read in part. */
    boolean isWhole();

    /**
     * How much the next read may bring. It is charged afterwards, so hundreds of full reads would take a tenant far
     * beyond its share, and end its connections.
     */
    int maxReadBytes();

    /** Stops reading for this time: the client sends more than can be taken. */
    void rest(int ms);

    /**
     * Charges what was read and has to wait until it is worked off; {@link #charge} gives it back.
     *
     * @param waitingBytes all that waits of this connection, these bytes included
     * @return false if the connection must end, since its tenant holds what others need
     */
    boolean postpone(long bytes, long waitingBytes);

    /** Charges what a protocol holds of whole messages; less than 0 gives back. */
    void charge(long bytes);

    /** Whether anything is charged by {@link #charge} or {@link #postpone} now. */
    boolean hasChargedBytes();

    /** Whether the tenant would stay within its share if so much more were held. */
    boolean hasRoomFor(long bytes);

    /** Notes whether the protocol takes no frames for now, for example until its publishes have outcomes. */
    void paused(boolean on);

    /** For a socket that is not read: the node's reason, or null if the client's own work must get on first. */
    @Nullable
    Hold readHold();

    /** The socket is closed. */
    void close();
}
