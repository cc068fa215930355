package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;

/**
 * A client's TCP socket or WebSocket, as a protocol sees it. The gateway accepts the connection, and passes the wire to
 * {@link LoopProtocol#accept}. The gateway also handles TLS, the limits before the login, pings, and the memory of
 * incomplete WebSocket messages.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Wire extends Peer {
    /** How much a client of any protocol may send before it has logged in. A JWT with 200 groups has 12 kB or more. */
    int MAX_BYTES_BEFORE_LOGIN = 32 * 1024;

    /** The error text for a client that sends more. */
    String TOO_MUCH_BEFORE_LOGIN = "more than " + MAX_BYTES_BEFORE_LOGIN + " bytes came before a valid CONNECT";

    /** Returns the subprotocol of a WebSocket, or empty for a TCP socket. */
    String subprotocol();

    /**
     * Returns the path and query with which a WebSocket was opened, or empty for a TCP socket. It may contain a secret,
     * so never log it.
     */
    default String uri() {
        return "";
    }

    /** Starts passing the client's input to the receiver. Call it once, before {@link LoopProtocol#accept} returns. */
    void open(ClientConnection connection, WireReceiver receiver);

    /** Returns the account for output that the socket has not accepted yet. Report each write to it. */
    Outflow outflow();

    @Override
    default boolean writable() {
        return outflow().writable();
    }

    @Override
    default long outputProgress() {
        return outflow().deliveredBytes();
    }

    /** Allocates an empty buffer to pass to {@link #write}, which takes ownership of it. */
    @Override
    ByteBuf buffer(int bytes);

    /**
     * Writes the buffer and releases it. A WebSocket sends it as one binary message. The future completes when the
     * operating system has accepted the bytes, or fails.
     */
    Future<Void> write(ByteBuf bytes);

    /** Writes one text message. Only a WebSocket supports this. */
    default Future<Void> write(String text) {
        throw new IllegalStateException("a socket has no text messages");
    }

    /** Sends a ping that the client must respond to. Does nothing if the transport has no pings of its own. */
    default Future<Void> ping() {
        return Future.succeededFuture();
    }

    /**
     * Stops or resumes reading from the socket, which is read initially. Reading may be stopped for several reasons at
     * once, and resumes when each of them has ended.
     */
    void read(boolean on);

    /** Sets the one listener that runs when {@link #isReading} may have changed. It must not call {@link #read}. */
    void whenReadingChanges(Runnable listener);

    /**
     * Closes the connection after the written output.
     *
     * @param reason what the client did wrong, or empty; the client receives it if the transport can carry it
     */
    void close(String reason);

    /** Closes the connection at once. */
    void abort();

    /** Makes a failed write close a TCP socket only after all input that has arrived has been read. */
    default void readToEnd() {}

    /**
     * Shuts down the output of a TCP socket. The client reads the end of the stream, and may still write. Call it only
     * after {@link #readToEnd}.
     */
    default void endOutput() {}
}
