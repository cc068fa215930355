package io.sluice.benchmark.load;

import io.sluice.protocol.Message;
import java.nio.ByteBuffer;

/** Messages whose bodies carry their number and the time at which they should have been sent. */
public final class Numbered {
    private static final int HEAD_BYTES = 16;

    private Numbered() {}

    /** @param sizeBytes of the body, at least 16 */
    public static Message message(int sizeBytes, long number, long intendedNs) {
        return Message.of(body(sizeBytes, number, intendedNs));
    }

    public static byte[] body(int sizeBytes, long number, long intendedNs) {
        byte[] body = new byte[Math.max(HEAD_BYTES, sizeBytes)];
        ByteBuffer.wrap(body).putLong(number).putLong(intendedNs);
        return body;
    }

    public static long number(ByteBuffer body) {
        return body.getLong(body.position());
    }

    public static long intendedNs(ByteBuffer body) {
        return body.getLong(body.position() + 8);
    }
}
