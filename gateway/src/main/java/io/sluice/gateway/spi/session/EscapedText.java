package io.sluice.gateway.spi.session;

import java.nio.ByteBuffer;

/**
 * Computes an upper limit for the size of stored messages as JSON or XML, so that memory can be reserved before that
 * text is created. Stateless.
 */
public final class EscapedText {
    /** The longest escape for one byte. */
    public static final int MAX_GROWTH = 6;

    /** The size of the field names and numbers around one message. */
    private static final int ENVELOPE_BYTES = 400;

    /** A character of four bytes may become two escapes. */
    private static final int PAIR_GROWTH_BYTES = 8;

    private static final int FIRST_OF_FOUR = 0xF0;

    private EscapedText() {}

    /**
     * Returns the maximum size of the messages as text, whether their bodies are escaped or encoded as Base64.
     *
     * @param messages from the buffer's position to its limit
     */
    public static long maxBytes(ByteBuffer messages, int count) {
        long bytes = messages.remaining();
        long envelopes = (long) ENVELOPE_BYTES * count;
        long escapes = 0;
        for (int at = messages.position(); at < messages.limit(); at++) {
            int each = messages.get(at) & 0xFF;
            if (each < ' ' || each == '"' || each == '\\' || each == '&' || each == '<' || each == '>') {
                escapes += MAX_GROWTH - 1;
            } else if (each >= FIRST_OF_FOUR) {
                escapes += PAIR_GROWTH_BYTES;
            }
        }
        return envelopes + Math.min(MAX_GROWTH * bytes, bytes + bytes / 3 + escapes);
    }
}
