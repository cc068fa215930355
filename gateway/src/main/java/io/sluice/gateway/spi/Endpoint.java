package io.sluice.gateway.spi;

import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A port or HTTP path at which the gateway accepts the clients of a protocol. */
public sealed interface Endpoint {
    /**
     * A TCP port for this protocol alone. It uses TLS if the gateway does.
     *
     * @param port 0 for any free port
     */
    record Tcp(int port) implements Endpoint {}

    /**
     * A TCP port that is shared by all protocols that declare the same name.
     *
     * @param port 0 for any free port
     * @param header tests whether a client's first eight bytes, read as a big-endian number, belong to this protocol.
     *     The protocol still receives these bytes. A client that matches no protocol goes to the first one
     */
    record NamedPort(String name, int port, boolean tls, LongPredicate header) implements Endpoint {}

    /**
     * The TCP port of the binary protocol. This protocol gets the clients whose fifth byte has the given value, which
     * must not be a frame type of the binary protocol.
     */
    record BesideBinary(char fifthByte) implements Endpoint {}

    /**
     * A WebSocket at the gateway's HTTP port.
     *
     * @param path for example {@code /ws}, or {@link #ANY_PATH}. A segment {@code *} matches any segment
     * @param subprotocol distinguishes the protocols at one path; empty for clients that offer no subprotocol
     * @param text whether clients send text messages. Otherwise they send binary messages, which are read as one stream
     *     of bytes. Without a subprotocol, text clients may also send binary messages, each of which is read whole
     */
    record WebSocket(String path, String subprotocol, boolean text) implements Endpoint {
        public static final String ANY_PATH = "*";

        public boolean serves(String requestPath) {
            return path.equals(ANY_PATH) || hasPath(requestPath);
        }

        /** Returns whether the request's path matches this endpoint's own path, disregarding {@link #ANY_PATH}. */
        public boolean hasPath(String requestPath) {
            String[] own = path.split("/", -1);
            String[] asked = requestPath.split("/", -1);
            return own.length == asked.length
                    && IntStream.range(0, own.length).allMatch(i -> own[i].equals("*") || own[i].equals(asked[i]));
        }
    }

    /**
     * Requests at the gateway's HTTP port.
     *
     * @param test returns whether a request belongs to the protocol
     * @param maxBodyBytes the limit for a request's body; larger ones are refused with status 413
     */
    record Http(Predicate<HttpServerRequest> test, int maxBodyBytes) implements Endpoint {}
}
