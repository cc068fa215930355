package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;

/**
 * A client's socket or WebSocket. TLS, the limits before login, pings and the memory of incomplete WebSocket messages
 * are taken care of.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Wire extends Peer {
    /** What a client may send until it has logged in, on any protocol. A JWT with 200 groups takes 12 kB and more. */
    int MAX_BYTES_BEFORE_LOGIN = 32 * 1024;

    /** What a client is told that sends more. */
    String TOO_MUCH_BEFORE_LOGIN = "more than " + MAX_BYTES_BEFORE_LOGIN + " bytes came before a valid CONNECT";

    /** The subprotocol of a WebSocket; empty for a socket. */
    String subprotocol();

    /** The path and query that a WebSocket was opened with; empty for a socket. It may hold a secret: never log it. */
    default String uri() {
        return "";
    }

    /** Hands over what the client sends from now on. Call it once, before {@link LoopProtocol#accept} returns. */
    void open(ClientConnection connection, WireReceiver receiver);

    /** Charges what the client was sent and has not taken; each write is announced to it. */
    Outflow outflow();

    @Override
    default boolean writable() {
        return outflow().writable();
    }

    @Override
    default long outputProgress() {
        return outflow().deliveredBytes();
    }

    /** An empty buffer that {@link #write} takes over. */
    @Override
    ByteBuf buffer(int bytes);

    /**
     * Writes and releases; a WebSocket sends it as one binary message. The future completes when the operating system
     * has taken the bytes, or fails.
     */
    Future<Void> write(ByteBuf bytes);

    /** Writes one text message; only a WebSocket can. */
    default Future<Void> write(String text) {
        throw new IllegalStateException("a socket has no text messages");
    }

    /** Has the client show that it is alive, where the transport can ask by itself. */
    default Future<Void> ping() {
        return Future.succeededFuture();
    }

    /**
     * Whether to read from the socket; it reads until told otherwise. It may be stopped for several reasons: then it
     * reads on when each of them is over.
     */
    void read(boolean on);

    /** Sets the one listener that runs when {@link #isRead} may have changed. It must not call {@link #read}. */
    void whenReadingChanges(Runnable listener);

    /** Closes after what was written. @param reason what the client did wrong, told where there is a way; or empty */
    void close(String reason);

    /** Closes at once. */
    void abort();

    /** Over TCP, a failed write then closes the socket only after all that has arrived was read. */
    default void readToEnd() {}

    /** Over TCP, the client reads the end of the stream, and may still write. Only after {@link #readToEnd}. */
    default void endOutput() {}
}
