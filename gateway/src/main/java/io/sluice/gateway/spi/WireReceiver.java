package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;

/**
 * Takes what one client sends. A protocol tells {@link ClientConnection#received} of it first.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface WireReceiver {
    /** The next bytes of the client; of a WebSocket without the bounds of messages. Valid only during the call. */
    default void read(ByteBuf bytes) {
        throw new IllegalStateException("the protocol declared no endpoint for bytes");
    }

    /** A whole text message of a WebSocket. */
    default void read(String text) {
        throw new IllegalStateException("the protocol declared no endpoint for text");
    }

    /** The socket is closed. {@link ClientConnection#closed} must follow, at the latest when all input is served. */
    void closed();
}
