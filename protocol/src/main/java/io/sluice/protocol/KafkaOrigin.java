package io.sluice.protocol;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a validated message as a record of Kafka. Stateless.
 *
 * <p>The metadata of {@link OriginSection#KAFKA} are {@code u8 flags, i64 timestamp}, then as the flags say
 * {@code [u32 length, key] [headers]}. A message whose metadata are malformed counts as one of another protocol.
 */
public final class KafkaOrigin {
    /** The value is null. */
    public static final int TOMBSTONE = 1;
    /** The server chose the timestamp. */
    public static final int APPEND_TIME = 2;
    /** The metadata have the key, and the message's key is a hash of it. */
    public static final int EXACT_KEY = 4;
    /** The metadata end with all headers in Kafka's encoding, since the message cannot have all of them. */
    public static final int EXACT_HEADERS = 8;
    /** Of flags and timestamp. */
    public static final int FIXED_BYTES = 9;

    private KafkaOrigin() {}

    /** Position of the message's metadata; −1 for a message of another protocol. */
    public static int metadataPosition(ByteBuffer buffer, int position) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.HAS_ORIGIN) == 0) {
            return -1;
        }
        int section = MessageFormat.originPosition(buffer, position);
        int metadata = MessageReader.protocolPosition(buffer, section) + 1;
        int restBytes = section + Integer.BYTES + buffer.getInt(section) - metadata - FIXED_BYTES;
        if (restBytes < 0 || buffer.get(metadata - 1) != OriginSection.KAFKA) {
            return -1;
        }
        if (!has(buffer, metadata, EXACT_KEY)) {
            return metadata;
        }
        int keyBytes = restBytes < Integer.BYTES ? -1 : buffer.getInt(metadata + FIXED_BYTES);
        return keyBytes >= 0 && keyBytes <= restBytes - Integer.BYTES ? metadata : -1;
    }

    /** Whether the flag is set. Here and below, {@code metadata} is a result of {@link #metadataPosition}. */
    public static boolean has(ByteBuffer buffer, int metadata, int flag) {
        return metadata >= 0 && (buffer.get(metadata) & flag) != 0;
    }

    /** The record's timestamp; {@code publishedMs} for a message of another protocol. */
    public static long timestampMs(ByteBuffer buffer, int position, long publishedMs) {
        int metadata = metadataPosition(buffer, position);
        return metadata < 0 ? publishedMs : buffer.getLong(metadata + 1);
    }

    /** Whether the record's value is null. An empty body of another protocol is an empty value. */
    public static boolean isTombstone(ByteBuffer buffer, int position) {
        return has(buffer, metadataPosition(buffer, position), TOMBSTONE);
    }

    /** A view of the record's whole key, which may be empty; null if it has none. */
    public static @Nullable ByteBuffer key(ByteBuffer buffer, int position) {
        int metadata = metadataPosition(buffer, position);
        int keyBytes = keyBytes(buffer, position, metadata);
        return keyBytes < 0 ? null : buffer.slice(keyPosition(buffer, position, metadata), keyBytes);
    }

    /** Length of the whole key; −1 if there is none. */
    public static int keyBytes(ByteBuffer buffer, int position, int metadata) {
        if (has(buffer, metadata, EXACT_KEY)) {
            return buffer.getInt(metadata + FIXED_BYTES);
        }
        return (MessageFormat.flags(buffer, position) & MessageFormat.HAS_KEY) == 0
                ? -1
                : buffer.getChar(position + MessageFormat.FIXED_BYTES);
    }

    /** Position of the whole key, if there is one. */
    public static int keyPosition(ByteBuffer buffer, int position, int metadata) {
        return has(buffer, metadata, EXACT_KEY)
                ? metadata + FIXED_BYTES + Integer.BYTES
                : position + MessageFormat.FIXED_BYTES + Short.BYTES;
    }

    /** A view of the {@link #EXACT_HEADERS}, which the caller must check; null without that flag. */
    public static @Nullable ByteBuffer exactHeaders(ByteBuffer buffer, int position, int metadata) {
        if (!has(buffer, metadata, EXACT_HEADERS)) {
            return null;
        }
        int from = metadata + FIXED_BYTES;
        from += has(buffer, metadata, EXACT_KEY) ? Integer.BYTES + buffer.getInt(from) : 0;
        int section = MessageFormat.originPosition(buffer, position);
        return buffer.slice(from, section + Integer.BYTES + buffer.getInt(section) - from);
    }
}
