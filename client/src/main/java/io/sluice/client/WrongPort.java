package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Recognizes by its first bytes a server that speaks something else, and says what to do about it. */
final class WrongPort {
    private static final byte[] HTTP = "HTTP".getBytes(StandardCharsets.US_ASCII);
    private static final String HTTP_IN_HEX = ": 48545450";
    private static final int TLS_ALERT = 0x15;

    private static final String SPEAKS_HTTP =
            "this port speaks HTTP: give the node's port for clients, which is 7610 unless set otherwise";

    private WrongPort() {}

    /** What the answer to a plain CONNECT shows, or null. */
    static @Nullable String mistake(ByteBuf answer) {
        int at = answer.readerIndex();
        if (answer.readableBytes() >= HTTP.length && isHttp(answer, at)) {
            return SPEAKS_HTTP;
        }
        boolean alert = answer.readableBytes() >= 2 && answer.getByte(at) == TLS_ALERT && answer.getByte(at + 1) == 3;
        return alert ? "this port wants TLS: connect with TLS" : null;
    }

    private static boolean isHttp(ByteBuf answer, int at) {
        for (int i = 0; i < HTTP.length; i++) {
            if (answer.getByte(at + i) != HTTP[i]) {
                return false;
            }
        }
        return true;
    }

    /** What a TLS handshake failed for, or null. Only the failure's text has the answer, in hexadecimal. */
    static @Nullable String mistake(Throwable handshakeFailure) {
        if (!(handshakeFailure instanceof NotSslRecordException)) {
            return null;
        }
        return String.valueOf(handshakeFailure.getMessage()).contains(HTTP_IN_HEX)
                ? SPEAKS_HTTP + ", and connect without TLS"
                : "this port does not use TLS: connect without TLS";
    }
}
