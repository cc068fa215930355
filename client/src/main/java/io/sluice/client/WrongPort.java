package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Recognizes from its first bytes that a server speaks another protocol, and describes the remedy. */
final class WrongPort {
    private static final String HTTP_IN_HEX = ": 48545450";
    private static final int TLS_ALERT = 0x15;
    private static final int GREETING_BYTES = 4;
    private static final String REMEDY = "give the node's port for clients, which is 7610 unless set otherwise";
    private static final String SPEAKS_HTTP = "this port speaks HTTP: " + REMEDY;

    /** A hint for a connection that closes without a response, as those to the MQTT and Kafka ports do. */
    static final String OR_OTHER_PROTOCOL = "; if the port is that of another protocol, " + REMEDY;

    private WrongPort() {}

    /** Returns the mistake that the response to a CONNECT without TLS reveals, or null. */
    static @Nullable String mistake(ByteBuf answer) {
        int at = answer.readerIndex();
        String greeting =
                answer.toString(at, Math.min(GREETING_BYTES, answer.readableBytes()), StandardCharsets.US_ASCII);
        if (greeting.equals("HTTP") || greeting.equals("AMQP")) {
            return "this port speaks " + greeting + ": " + REMEDY;
        }
        boolean alert = answer.readableBytes() >= 2 && answer.getByte(at) == TLS_ALERT && answer.getByte(at + 1) == 3;
        return alert ? "this port requires TLS: connect with TLS" : null;
    }

    /**
     * Returns the mistake that a failed TLS handshake reveals, or null. The server's response is available only in the
     * exception's message, in hexadecimal.
     */
    static @Nullable String mistake(Throwable handshakeFailure) {
        if (!(handshakeFailure instanceof NotSslRecordException)) {
            return null;
        }
        return String.valueOf(handshakeFailure.getMessage()).contains(HTTP_IN_HEX)
                ? SPEAKS_HTTP + ", and connect without TLS"
                : "this port does not use TLS: connect without TLS";
    }
}
