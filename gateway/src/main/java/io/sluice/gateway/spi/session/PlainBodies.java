package io.sluice.gateway.spi.session;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * Converts between plain and LZ4-compressed message bodies, for the clients of other protocols. Sluice's own clients
 * may compress a body with LZ4, and the shard stores it that way, but other clients cannot read it. A stored message is
 * passed as a buffer and its position there. Stateless.
 */
public final class PlainBodies {
    /** Larger bodies stay compressed, since a small message could otherwise fill the memory. */
    public static final int MAX_UNCOMPRESSED_BYTES = 16 << 20;

    /** The header that marks a message whose body stays compressed. The SQS adapter uses it too. */
    public static final String ENCODING_HEADER = "Sluice-Encoding";

    public static final String LZ4_ENCODING = "lz4";

    private static final LZ4Factory LZ4 = LZ4Factory.fastestJavaInstance();

    private PlainBodies() {}

    /**
     * A message body for a client.
     *
     * @param isCompressed whether the body is still compressed, because it is damaged or too large. The client must
     *     then get the {@link #ENCODING_HEADER}
     */
    public record Body(ByteBuffer bytes, boolean isCompressed) {
        /** Returns a copy of the message's headers. If the body is compressed, the encoding header comes first. */
        public Map<String, String> headers(ByteBuffer buffer, int position) {
            Map<String, String> headers = new LinkedHashMap<>();
            if (isCompressed) {
                headers.put(ENCODING_HEADER, LZ4_ENCODING);
            }
            MessageReader.headers(buffer, position).forEach(headers::putIfAbsent);
            return headers;
        }
    }

    /**
     * Returns the decompressed size of the body, which must be reserved before a call of {@link #body}. Returns 0 if
     * the body is not compressed, or is too large to be decompressed.
     */
    public static int decompressedBytes(ByteBuffer buffer, int position) {
        return decompressedBytes(buffer, position, MAX_UNCOMPRESSED_BYTES);
    }

    /**
     * Returns the decompressed size of the body, which must be reserved before a call of {@link #decompress}. Returns 0
     * if the body is not compressed, or would exceed {@code maxBytes}.
     */
    public static int decompressedBytes(ByteBuffer buffer, int position, int maxBytes) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.COMPRESSED_LZ4) == 0) {
            return 0;
        }
        int bytes = MessageFormat.uncompressedBytes(buffer, position);
        return bytes > maxBytes ? 0 : bytes;
    }

    /**
     * Returns the body for a client without support for LZ4: a view of the buffer, or a decompressed copy. A compressed
     * body that is damaged or exceeds {@link #MAX_UNCOMPRESSED_BYTES} is returned as it is stored.
     *
     * @param room the reserved memory for the decompressed copy
     */
    public static Body body(ByteBuffer buffer, int position, Reservation room) {
        boolean compressed = (MessageFormat.flags(buffer, position) & MessageFormat.COMPRESSED_LZ4) != 0;
        if (compressed) {
            byte[] plain = decompress(buffer, position, MAX_UNCOMPRESSED_BYTES, room);
            if (plain != null) {
                return new Body(ByteBuffer.wrap(plain), false);
            }
        }
        int from = MessageFormat.bodyPosition(buffer, position);
        return new Body(buffer.slice(from, position + MessageFormat.sizeBytes(buffer, position) - from), compressed);
    }

    /** Returns the plain body of a compressed message, or null if it is damaged or longer than {@code maxBytes}. */
    public static byte @Nullable [] decompress(ByteBuffer buffer, int position, int maxBytes, Reservation room) {
        int bytes = MessageFormat.uncompressedBytes(buffer, position);
        if (bytes > maxBytes) {
            return null;
        }
        room.spend(bytes);
        try {
            byte[] plain = new byte[bytes];
            int written = LZ4.safeDecompressor().decompress(MessageReader.body(buffer, position), plain);
            return written == bytes ? plain : null;
        } catch (LZ4Exception e) {
            return null;
        }
    }

    /** Returns the message with its plain body compressed, unless that is too large to be decompressed again. */
    public static Message compressed(Message plain) {
        byte[] body = plain.body();
        return body.length > MAX_UNCOMPRESSED_BYTES
                ? plain
                : plain.withCompressedBody(LZ4.fastCompressor().compress(body), body.length);
    }
}
