package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads headers and body of a message that {@link MessageValidator} has passed; never moves the buffer. Stateless. */
public final class MessageReader {
    /** From the length field of an origin section. */
    private static final int HISTORY_AT = 13;

    private MessageReader() {}

    /** The headers in the order in which they were sent, empty where there are none. */
    public static Map<String, String> headers(ByteBuffer buffer, int position) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.HAS_HEADERS) == 0) {
            return Map.of();
        }
        int at = MessageFormat.headersPosition(buffer, position) + 4;
        int count = buffer.getShort(at) & 0xFFFF;
        at += 2;
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            int nameBytes = buffer.getShort(at) & 0xFFFF;
            int valueAt = at + 2 + nameBytes + 4;
            int valueBytes = buffer.getInt(valueAt - 4);
            headers.put(text(buffer, at + 2, nameBytes), text(buffer, valueAt, valueBytes));
            at = valueAt + valueBytes;
        }
        return headers;
    }

    /** The origin section, or null where there is none. */
    public static @Nullable OriginSection origin(ByteBuffer buffer, int position) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.HAS_ORIGIN) == 0) {
            return null;
        }
        int at = MessageFormat.originPosition(buffer, position);
        int end = at + 4 + buffer.getInt(at);
        int start = protocolPosition(buffer, at);
        if (start == end) {
            return null;
        }
        byte[] metadata = new byte[end - start - 1];
        buffer.get(start + 1, metadata);
        return new OriginSection(buffer.get(start) & 0xFF, metadata);
    }

    static int protocolPosition(ByteBuffer buffer, int at) {
        int historyBytes = historyBytes(buffer, at);
        return historyBytes < 0 ? at + 4 : at + HISTORY_AT + historyBytes;
    }

    /** Of the types of its headers ({@link OriginSection#AMQP_1}); -1 if it has none, or its origin is malformed. */
    static int headerTypesPosition(ByteBuffer buffer, int position) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.HAS_ORIGIN) == 0) {
            return -1;
        }
        int at = MessageFormat.originPosition(buffer, position);
        int room = position + MessageFormat.sizeBytes(buffer, position) - at - 4;
        if (room < 0 || Integer.compareUnsigned(buffer.getInt(at), room) > 0) {
            return -1;
        }
        int start = protocolPosition(buffer, at);
        return at + 4 + buffer.getInt(at) - start > Long.BYTES && buffer.get(start) == OriginSection.AMQP_1
                ? start + 1
                : -1;
    }

    /** The bytes of its {@link OriginSection#HISTORY}, or null where there is none. */
    public static byte @Nullable [] history(ByteBuffer buffer, int position) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.HAS_ORIGIN) == 0) {
            return null;
        }
        int at = MessageFormat.originPosition(buffer, position);
        int historyBytes = historyBytes(buffer, at);
        if (historyBytes < 0) {
            return null;
        }
        byte[] history = new byte[historyBytes];
        buffer.get(at + HISTORY_AT, history);
        return history;
    }

    /** Negative unless the origin section at that position has a history. */
    private static int historyBytes(ByteBuffer buffer, int at) {
        int room = 4 + buffer.getInt(at) - HISTORY_AT;
        boolean wraps = room >= 0
                && (buffer.get(at + 4) & 0xFF) == OriginSection.HISTORY
                && buffer.getInt(at + 5) == OriginSection.HISTORY_MAGIC;
        return wraps && buffer.getInt(at + 9) <= room ? buffer.getInt(at + 9) : -1;
    }

    /** Length of the body as sent. */
    public static int bodyBytes(ByteBuffer buffer, int position) {
        return position + MessageFormat.sizeBytes(buffer, position) - MessageFormat.bodyPosition(buffer, position);
    }

    /** A copy of the body as sent: compressed if the flags say so. */
    public static byte[] body(ByteBuffer buffer, int position) {
        byte[] body = new byte[bodyBytes(buffer, position)];
        buffer.get(MessageFormat.bodyPosition(buffer, position), body);
        return body;
    }

    private static String text(ByteBuffer buffer, int position, int bytes) {
        byte[] copy = new byte[bytes];
        buffer.get(position, copy);
        return new String(copy, StandardCharsets.UTF_8);
    }
}
