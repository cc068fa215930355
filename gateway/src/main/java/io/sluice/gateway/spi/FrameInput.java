package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Cuts a client's bytes into frames that begin with their size. It keeps to the {@link InputScheduler}, charges the
 * {@link Inflow}, and calls {@link ClientConnection#received}. Pass it to {@link Wire#open}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface FrameInput extends WireReceiver {
    /** The protocol's part. */
    interface Framing {
        /**
         * Returns the size of the whole frame at the reader index, or 0 if more bytes are needed to tell. It must not
         * move the buffer. For a size that is not allowed, it tells the client and calls {@link FrameInput#stop}.
         */
        int frameBytes(ByteBuf bytes);

        /** Whether the frame at the reader index may be read and served. If not, the protocol has paused the input. */
        default boolean isDue(ByteBuf bytes) {
            return true;
        }

        /** One whole frame, valid only during the call. */
        void frame(ByteBuf frame);

        /** The socket is closed and its frames are served. {@link ClientConnection#closed} must follow. */
        void ended();

        /**
         * The socket is closed. Returns whether its frames are worth a long wait: {@link #ended} then follows the last
         * pause, or comes after half a minute.
         */
        default boolean hungUp() {
            return false;
        }

        /** Whether the frames of a closed socket are still getting on. That half minute then begins again. */
        default boolean isDraining() {
            return false;
        }

        /** Full size of the messages that are being gathered from several frames. It is charged in advance. */
        default long announcedBytes() {
            return 0;
        }

        /** The part of {@link #announcedBytes} that has arrived. */
        default long gatheredBytes() {
            return 0;
        }
    }

    /**
     * Takes a whole message of a WebSocket. The wire has found memory for it, and ends a client that sends too much, so
     * it may wait whatever its size is.
     */
    void readMessage(ByteBuf frames);

    /** Serves no frame after the present one, and stops reading. Each pause needs its own {@code pause(false)}. */
    void pause(boolean on);

    /** Whether bytes wait for the end of a pause, or for their turn. */
    boolean hasWaiting();

    /** Drops all further input. */
    void stop();
}
