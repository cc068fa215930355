package io.sluice.gateway.spi.session;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/** Decompresses bodies for the clients of other protocols. Stateless. */
public final class PlainBodies {
    /** Larger bodies stay compressed, since a small message could otherwise fill the memory. */
    public static final int MAX_UNCOMPRESSED_BYTES = 16 << 20;

    private static final LZ4Factory LZ4 = LZ4Factory.fastestJavaInstance();

    private PlainBodies() {}

    /** What {@link #body} needs reserved: 0 unless it decompresses. */
    public static int grownBytes(ByteBuffer buffer, int position) {
        return grownBytes(buffer, position, MAX_UNCOMPRESSED_BYTES);
    }

    /** What {@link #decompress} needs reserved. */
    public static int grownBytes(ByteBuffer buffer, int position, int mostBytes) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.COMPRESSED_LZ4) == 0) {
            return 0;
        }
        int bytes = MessageFormat.uncompressedBytes(buffer, position);
        return bytes > mostBytes ? 0 : bytes;
    }

    /**
     * The body for a client that knows no LZ4: a view of the buffer, or a decompressed copy. A compressed body that is
     * damaged or exceeds {@link #MAX_UNCOMPRESSED_BYTES} is returned as it is stored.
     */
    public static ByteBuffer body(ByteBuffer buffer, int position, Reservation room) {
        if ((MessageFormat.flags(buffer, position) & MessageFormat.COMPRESSED_LZ4) != 0) {
            byte[] plain = decompress(buffer, position, MAX_UNCOMPRESSED_BYTES, room);
            if (plain != null) {
                return ByteBuffer.wrap(plain);
            }
        }
        int from = MessageFormat.bodyPosition(buffer, position);
        return buffer.slice(from, position + MessageFormat.sizeBytes(buffer, position) - from);
    }

    /** The plain body of a compressed message; null if it is damaged or longer than {@code mostBytes}. */
    public static byte @Nullable [] decompress(ByteBuffer buffer, int position, int mostBytes, Reservation room) {
        int bytes = MessageFormat.uncompressedBytes(buffer, position);
        if (bytes > mostBytes) {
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
}
