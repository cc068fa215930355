package io.sluice.gateway.spi;

import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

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

    /** The TCP port of the binary protocol, for clients whose fifth byte is this one, which must be no frame type. */
    record BesideBinary(char fifthByte) implements Endpoint {}

    /**
     * A WebSocket at the gateway's HTTP port.
     *
     * @param path for example {@code /ws}, or {@link #ANY_PATH}. A segment {@code *} stands for any one
     * @param subprotocol tells the protocols at one path apart; empty for clients that offer none
     * @param text whether clients send text messages; else binary ones, whose bounds mean nothing. Without a
     *     subprotocol, text clients may also send binary messages, each of which is read whole
     */
    record WebSocket(String path, String subprotocol, boolean text) implements Endpoint {
        public static final String ANY_PATH = "*";

        public boolean serves(String requestPath) {
            return path.equals(ANY_PATH) || hasPath(requestPath);
        }

        /** Whether it names that path, and does not just take any. */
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
     * @param test whether a request is for the protocol
     * @param maxBodyBytes of a request; larger ones are refused with status 413
     */
    record Http(Predicate<HttpServerRequest> test, int maxBodyBytes) implements Endpoint {}
}
