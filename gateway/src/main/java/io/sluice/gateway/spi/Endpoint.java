package io.sluice.gateway.spi;

import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Where clients of a protocol reach it. */
public sealed interface Endpoint {
    /** A port of its own, with TLS where the gateway has it. @param port 0 for any free one */
    record Tcp(int port) implements Endpoint {}

    /**
     * A TCP port that all protocols share which give the same name.
     *
     * @param port 0 for any free one
     * @param header whether the first eight bytes of a client, big-endian, are of this protocol. The protocol still
     *     reads them. A client that no protocol wants goes to the first one.
     */
    record NamedPort(String name, int port, boolean tls, LongPredicate header) implements Endpoint {}

    /**
     * A WebSocket at the gateway's HTTP port.
     *
     * @param path for example {@code /ws}, or {@link #ANY_PATH}
     * @param subprotocol tells the protocols at one path apart
     * @param text whether clients send text messages; else binary ones, whose bounds mean nothing
     */
    record WebSocket(String path, String subprotocol, boolean text) implements Endpoint {
        public static final String ANY_PATH = "*";

        public boolean serves(String requestPath) {
            return path.equals(ANY_PATH) || path.equals(requestPath);
        }
    }

    /**
     * Requests at the gateway's HTTP port.
     *
     * @param test whether a request is for the protocol
     * @param maxBodyBytes of a request; larger ones are refused with status 413
     */
    record Http(Predicate<HttpServerRequest> test, int maxBodyBytes) implements Endpoint {}
}
