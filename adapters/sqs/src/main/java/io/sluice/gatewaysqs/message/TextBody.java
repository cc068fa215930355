package io.sluice.gatewaysqs.message;

import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaysqs.wire.Text;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A stored body as text, which is all that clients of SQS take.
 *
 * @param text in UTF-8
 * @param encoding what was done to make it text: empty, {@code base64}, or {@code lz4,base64}
 */
record TextBody(byte[] text, String encoding) {

    /** Larger ones stay compressed: a small message could fill the memory. SQS has no larger ones either. */
    private static final int MAX_UNCOMPRESSED_BYTES = 1 << 20;

    static int plainBytes(ByteBuffer message, int at) {
        return PlainBodies.decompressedBytes(message, at, MAX_UNCOMPRESSED_BYTES);
    }

    static TextBody read(ByteBuffer message, int at, Reservation room) {
        boolean compressed = (MessageFormat.flags(message, at) & MessageFormat.COMPRESSED_LZ4) != 0;
        byte[] plain = compressed
                ? PlainBodies.decompress(message, at, MAX_UNCOMPRESSED_BYTES, room)
                : MessageReader.body(message, at);
        if (plain == null) {
            return new TextBody(Base64.getEncoder().encode(MessageReader.body(message, at)), "lz4,base64");
        }
        return isText(plain)
                ? new TextBody(plain, "")
                : new TextBody(Base64.getEncoder().encode(plain), "base64");
    }

    private static boolean isText(byte[] body) {
        try {
            return Text.isAllowed(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .toString());
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
