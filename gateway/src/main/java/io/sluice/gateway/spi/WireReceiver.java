package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Receives the input of one client. An implementation must first report all input to {@link ClientConnection#received}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface WireReceiver {
    /**
     * Called with the client's next bytes. The boundaries of WebSocket messages are not preserved. The buffer is valid
     * only during the call.
     */
    default void read(ByteBuf bytes) {
        throw new IllegalStateException("the protocol declared no endpoint for bytes");
    }

    /** Called with a whole text message of a WebSocket. */
    default void read(String text) {
        throw new IllegalStateException("the protocol declared no endpoint for text");
    }

    /**
     * Called when the socket is closed. The receiver must call {@link ClientConnection#closed}, at the latest when it
     * has served all input.
     */
    void closed();
}
