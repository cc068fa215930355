package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The one encoding of a message, on the wire, in the log and in deliveries, so that a broker copies messages and never
 * rewrites them.
 *
 * <p>Layout, big-endian:
 * {@code u32 length of all that follows, u16 flags, u32 CRC32C of the body as sent (compressed if it is),} then as the
 * flags say
 * {@code [key: u16 length, bytes] [headers: u32 length, bytes] [u64 ttlMs] [u64 delayMs] [u8 priority]
 * [u32 uncompressed length] [sections]}, then the body to the end. Headers are
 * {@code u16 count, then (u16 length, UTF-8 name, u32 length, UTF-8 value)} each.
 *
 * <p>Each flag from {@link #HAS_ORIGIN} on announces a section {@code u32 length, bytes}, so that a reader can skip
 * sections that it does not know. The origin section is {@code u8 protocol, metadata} ({@link OriginSection}). A
 * scheduled or prepared message has a {@link Deferral} as its next section, which a {@link ScheduleSection} may follow.
 *
 * <p>All methods read by absolute position and never move the buffer. They trust a message that
 * {@link MessageValidator} has passed.
 */
public final class MessageFormat {
    public static final int HAS_KEY = 1;
    public static final int HAS_HEADERS = 2;
    public static final int HAS_TTL = 4;
    public static final int HAS_DELAY = 8;
    public static final int HAS_PRIORITY = 16;
    public static final int COMPRESSED_LZ4 = 32;
    public static final int HAS_ORIGIN = 64;
    public static final int HAS_DEFERRAL = 128;
    public static final int HAS_SCHEDULE = 256;

    /** Bytes before the optional fields: length, flags, checksum. */
    public static final int FIXED_BYTES = 10;

    /** Above every flag: stands for the body, which follows all optional fields. */
    private static final int BODY = 1 << 16;

    private MessageFormat() {}

    /** Bytes of the message at {@code position}, its length field included. */
    public static int sizeBytes(ByteBuffer buffer, int position) {
        return 4 + buffer.getInt(position);
    }

    public static int flags(ByteBuffer buffer, int position) {
        return buffer.getShort(position + 4) & 0xFFFF;
    }

    public static int bodyCrc(ByteBuffer buffer, int position) {
        return buffer.getInt(position + 6);
    }

    /** The key, or an empty string. */
    public static String key(ByteBuffer buffer, int position) {
        if ((flags(buffer, position) & HAS_KEY) == 0) {
            return "";
        }
        byte[] bytes = new byte[buffer.getShort(position + FIXED_BYTES) & 0xFFFF];
        buffer.get(position + FIXED_BYTES + 2, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** FNV-1a (64 bit) of the key's bytes, 0 for a message without one; the same on every node and in every release. */
    public static long keyHash(ByteBuffer buffer, int position) {
        if ((flags(buffer, position) & HAS_KEY) == 0) {
            return 0;
        }
        return hash(buffer, position + FIXED_BYTES + 2, buffer.getShort(position + FIXED_BYTES) & 0xFFFF);
    }

    /** The same of a header's value, 0 for a message without that header. */
    public static long headerHash(ByteBuffer buffer, int position, byte[] name) {
        int value = headerPosition(buffer, position, name);
        return value < 0 ? 0 : hash(buffer, value + 4, buffer.getInt(value));
    }

    private static long hash(ByteBuffer buffer, int from, int length) {
        long hash = 0xcbf29ce484222325L;
        for (int at = from; at < from + length; at++) {
            hash = (hash ^ (buffer.get(at) & 0xFF)) * 0x100000001b3L;
        }
        return hash == 0 ? 1 : hash;
    }

    /** Time to live in ms, 0 where the message names none. */
    public static long ttlMs(ByteBuffer buffer, int position) {
        return (flags(buffer, position) & HAS_TTL) == 0 ? 0 : buffer.getLong(optional(buffer, position, HAS_TTL));
    }

    /** Delay before the first delivery in ms, {@code standardMs} where the message names none. */
    public static long delayMs(ByteBuffer buffer, int position, long standardMs) {
        return (flags(buffer, position) & HAS_DELAY) == 0
                ? standardMs
                : buffer.getLong(optional(buffer, position, HAS_DELAY));
    }

    /** @deprecated Use {@link #delayMs(ByteBuffer, int, long)}: a queue may have a delay of its own. */
    @Deprecated
    public static long delayMs(ByteBuffer buffer, int position) {
        return delayMs(buffer, position, 0);
    }

    /** Priority 0–9, 4 where the message names none. A higher one counts as 9. */
    public static int priority(ByteBuffer buffer, int position) {
        return Math.min(MessageBounds.NARROW.maxPriority(), widePriority(buffer, position));
    }

    /** Priority 0–255, 4 where the message names none. */
    public static int widePriority(ByteBuffer buffer, int position) {
        return (flags(buffer, position) & HAS_PRIORITY) == 0
                ? 4
                : buffer.get(priorityPosition(buffer, position)) & 0xFF;
    }

    static int priorityPosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, HAS_PRIORITY);
    }

    public static int headerCount(ByteBuffer buffer, int position) {
        if ((flags(buffer, position) & HAS_HEADERS) == 0) {
            return 0;
        }
        int headers = headersPosition(buffer, position);
        return buffer.getInt(headers) < Short.BYTES ? 0 : buffer.getChar(headers + Integer.BYTES);
    }

    /** Position of the headers' length field, or where it would stand without {@link #HAS_HEADERS}. */
    public static int headersPosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, HAS_HEADERS);
    }

    /** Position of the length field of a header's value; −1 where the message has no header of that name. */
    public static int headerPosition(ByteBuffer buffer, int position, byte[] name) {
        if ((flags(buffer, position) & HAS_HEADERS) == 0) {
            return -1;
        }
        int headers = headersPosition(buffer, position);
        int end = headers + 4 + buffer.getInt(headers);
        int at = headers + 6;
        while (end - at >= 6) {
            int nameBytes = buffer.getShort(at) & 0xFFFF;
            int value = at + 2 + nameBytes;
            int valueBytes = end - value < 4 ? -1 : buffer.getInt(value);
            if (valueBytes < 0 || valueBytes > end - value - 4) {
                return -1;
            }
            if (nameBytes == name.length && holds(buffer, at + 2, name)) {
                return value;
            }
            at = value + 4 + valueBytes;
        }
        return -1;
    }

    private static boolean holds(ByteBuffer buffer, int position, byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (buffer.get(position + i) != bytes[i]) {
                return false;
            }
        }
        return true;
    }

    /** Length of the body before compression; only where {@link #COMPRESSED_LZ4} is set. */
    public static int uncompressedBytes(ByteBuffer buffer, int position) {
        return buffer.getInt(optional(buffer, position, COMPRESSED_LZ4));
    }

    /** Position of the origin section's length field; only where {@link #HAS_ORIGIN} is set. */
    public static int originPosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, HAS_ORIGIN);
    }

    /** Position of the deferral's length field; only where {@link #HAS_DEFERRAL} is set. */
    static int deferralPosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, HAS_DEFERRAL);
    }

    /** Position of the schedule section's length field; only where {@link #HAS_SCHEDULE} is set. */
    static int schedulePosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, HAS_SCHEDULE);
    }

    /** Position of the body's first byte; the body ends where the message ends. */
    public static int bodyPosition(ByteBuffer buffer, int position) {
        return optional(buffer, position, BODY);
    }

    /** Whether each of the buffer's messages has a key and nothing else. In a state queue, they delete their keys. */
    public static boolean areBareKeys(ByteBuffer messages) {
        for (int at = messages.position(); at < messages.limit(); at += sizeBytes(messages, at)) {
            if (flags(messages, at) != HAS_KEY || bodyPosition(messages, at) != at + sizeBytes(messages, at)) {
                return false;
            }
        }
        return true;
    }

    /** Position of the optional field that {@code flag} announces (fields stand in the order of their flags). */
    private static int optional(ByteBuffer buffer, int position, int flag) {
        int flags = flags(buffer, position);
        int at = position + FIXED_BYTES;
        if (flag > HAS_KEY && (flags & HAS_KEY) != 0) {
            at += 2 + (buffer.getShort(at) & 0xFFFF);
        }
        if (flag > HAS_HEADERS && (flags & HAS_HEADERS) != 0) {
            at += 4 + buffer.getInt(at);
        }
        if (flag > HAS_TTL && (flags & HAS_TTL) != 0) {
            at += 8;
        }
        if (flag > HAS_DELAY && (flags & HAS_DELAY) != 0) {
            at += 8;
        }
        if (flag > HAS_PRIORITY && (flags & HAS_PRIORITY) != 0) {
            at += 1;
        }
        if (flag > COMPRESSED_LZ4 && (flags & COMPRESSED_LZ4) != 0) {
            at += 4;
        }
        for (int section = HAS_ORIGIN; section < flag && section <= flags; section <<= 1) {
            if ((flags & section) != 0) {
                at += 4 + buffer.getInt(at);
            }
        }
        return at;
    }
}
