package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Splits a client's bytes into frames that begin with their size. It serves the frames when the {@link InputScheduler}
 * admits them, charges the {@link Inflow}, and calls {@link ClientConnection#received}. Pass it to {@link Wire#open}.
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
         * Called when the socket is closed. Returns whether to wait for the frames that a pause still delays. If so,
         * {@link #ended} follows the end of the last pause, or comes after half a minute.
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
         * Returns the full size of the messages that are being assembled from several frames. It is charged in advance.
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

    /** Returns whether received bytes wait for the end of a pause, or for a later turn. */
    boolean hasWaiting();

    /** Drops all further input. */
    void stop();
}
