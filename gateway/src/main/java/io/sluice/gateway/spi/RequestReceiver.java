package io.sluice.gateway.spi;

import io.vertx.core.buffer.Buffer;

/** Receives one HTTP request, whose body the gateway buffers. <em>Confined to:</em> the connection's event loop. */
@FunctionalInterface
public interface RequestReceiver {
    /** Called with the next part of the body. The receiver must not keep the buffer. */
    default void read(Buffer part) {}

    /**
     * Called when the whole request has arrived. The protocol responds to it, now or later.
     *
     * @param body the gateway accounts for its memory until this method returns. The protocol must report what it keeps
     *     longer to the {@link Peer}'s {@link Inflow}
     */
    void end(Buffer body);
}
