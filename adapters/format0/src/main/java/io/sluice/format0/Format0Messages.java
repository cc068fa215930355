package io.sluice.format0;

import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;

/**
 * Turns messages of format 0 into today's, and back.
 *
 * <p>A message of format 0 has one byte of flags where {@link MessageFormat} has two, and no sections. Its other fields
 * are the same. The body is never touched, so its checksum holds, and a compressed body stays compressed.
 *
 * <p>Each method takes whole messages, one after the other, from the buffer's position to its limit. It does not move
 * that buffer, and returns a new one. Safe for any thread.
 */
public final class Format0Messages {
    /** Bytes before the optional fields in format 0: length, flags, checksum. */
    public static final int FIXED_BYTES = 9;

    /** A message is this much larger today. */
    public static final int GROWTH_BYTES = MessageFormat.FIXED_BYTES - FIXED_BYTES;

    private static final int LENGTH_BYTES = 4;
    private static final int KNOWN_FLAGS = 2 * MessageFormat.COMPRESSED_LZ4 - 1;

    private Format0Messages() {}

    /**
     * Today's form of messages of format 0. Only their lengths and flags are checked; the rest is for
     * {@link io.sluice.protocol.MessageValidator}.
     *
     * @throws IllegalArgumentException if a length does not fit, or a flag is not one of format 0
     */
    public static ByteBuffer toCurrent(ByteBuffer messages) {
        int count = 0;
        for (int at = messages.position(); at < messages.limit(); at += checkedSize(messages, at)) {
            count++;
        }
        ByteBuffer out = ByteBuffer.allocate(messages.remaining() + count * GROWTH_BYTES);
        for (int at = messages.position(); at < messages.limit(); ) {
            int length = messages.getInt(at);
            out.putInt(length + GROWTH_BYTES).put((byte) 0).put(messages.slice(at + LENGTH_BYTES, length));
            at += LENGTH_BYTES + length;
        }
        return out.flip();
    }

    private static int checkedSize(ByteBuffer messages, int at) {
        int left = messages.limit() - at;
        int length = left < FIXED_BYTES ? 0 : messages.getInt(at);
        if (length < FIXED_BYTES - LENGTH_BYTES || length > left - LENGTH_BYTES) {
            throw new IllegalArgumentException(
                    "the length of a message of format 0 does not fit the " + left + " bytes that are left");
        }
        int unknown = messages.get(at + LENGTH_BYTES) & 0xFF & ~KNOWN_FLAGS;
        if (unknown != 0) {
            throw new IllegalArgumentException(
                    "a message of format 0 has the unknown flags 0x" + Integer.toHexString(unknown));
        }
        return LENGTH_BYTES + length;
    }

    /**
     * The form in format 0 of valid messages of today. Their sections are left out, since format 0 has no place for
     * them. Key, headers, time to live, delay, priority and body stay.
     */
    public static ByteBuffer toFormat0(ByteBuffer messages) {
        ByteBuffer out = ByteBuffer.allocate(messages.remaining());
        for (int at = messages.position(); at < messages.limit(); ) {
            int end = at + MessageFormat.sizeBytes(messages, at);
            int checksum = at + LENGTH_BYTES + 2;
            // The origin is the first section, so its place is where the fields of format 0 end.
            int sections = MessageFormat.originPosition(messages, at);
            int body = MessageFormat.bodyPosition(messages, at);
            out.putInt(1 + sections - checksum + end - body)
                    .put((byte) (MessageFormat.flags(messages, at) & KNOWN_FLAGS))
                    .put(messages.slice(checksum, sections - checksum))
                    .put(messages.slice(body, end - body));
            at = end;
        }
        return out.flip();
    }
}
