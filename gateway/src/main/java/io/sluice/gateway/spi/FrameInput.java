package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Splits the bytes from a client's socket into frames that begin with their size, and passes each frame to the
 * protocol's {@link Framing}. It also does the bookkeeping that each protocol would otherwise repeat: it waits for the
 * client's time slice in the {@link InputScheduler}, reports buffered bytes to the {@link Inflow}, and calls
 * {@link ClientConnection#received}. Pass it to {@link Wire#open}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface FrameInput extends WireReceiver {
    /** The protocol's callbacks, which measure and handle its frames. */
    interface Framing {
        /**
         * Returns the size of the whole frame at the reader index, or 0 if more bytes are needed to determine it. It
         * must not move the reader index. If the size is not allowed, it sends the client an error and calls
         * {@link FrameInput#stop}.
         */
        int frameBytes(ByteBuf bytes);

        /**
         * Returns whether the frame at the reader index may be read and served now. Before it returns false, the
         * protocol must pause the input.
         */
        default boolean isDue(ByteBuf bytes) {
            return true;
        }

        /** Handles one whole frame. The buffer is valid only during the call. */
        void frame(ByteBuf frame);

        /**
         * Called when the socket is closed and its frames have been served. The protocol must call
         * {@link ClientConnection#closed} afterwards.
         */
        void ended();

        /**
         * Called when the socket is closed. Returns whether frames that were received but are delayed by a pause should
         * still be served. If so, {@link #ended} is called after the last pause has ended, or after half a minute.
         */
        default boolean hungUp() {
            return false;
        }

        /**
         * Returns whether the frames of a closed socket still make progress. If so, the half minute of {@link #hungUp}
         * restarts.
         */
        default boolean isDraining() {
            return false;
        }

        /**
         * Returns the full size of the messages that are being assembled from several frames. Memory for that size is
         * reserved before the remaining frames arrive.
         */
        default long announcedBytes() {
            return 0;
        }

        /** Returns how many of the {@link #announcedBytes} have arrived. */
        default long gatheredBytes() {
            return 0;
        }
    }

    /**
     * Reads a whole WebSocket message. The wire has already reserved memory for it, and disconnects a client that sends
     * too much. So the message may wait here whatever its size is.
     */
    void readMessage(ByteBuf frames);

    /**
     * Pauses or resumes the input. A pause stops reading from the socket, and serves no frame after the current one.
     * Pauses are counted, so each needs its own {@code pause(false)}.
     */
    void pause(boolean on);

    /** Returns whether received bytes wait for the end of a pause, or for a later iteration of the event loop. */
    boolean hasWaiting();

    /** Drops all further input. */
    void stop();
}
