package io.sluice.client;

import io.sluice.protocol.Message;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/** Compresses and decompresses message bodies with LZ4. Safe for any thread. */
final class BodyCodec {
    private static final LZ4Factory LZ4 = LZ4Factory.fastestJavaInstance();

    private BodyCodec() {}

    /**
     * Returns the message with a compressed body, if the body has at least {@code aboveBytes} and shrinks by at least
     * an eighth. Otherwise returns the message unchanged.
     */
    static Message compress(Message message, int aboveBytes) {
        byte[] body = message.body();
        if (aboveBytes <= 0 || body.length < aboveBytes || message.uncompressedBytes() >= 0) {
            return message;
        }
        LZ4Compressor compressor = LZ4.fastCompressor();
        byte[] target = new byte[compressor.maxCompressedLength(body.length)];
        int bytes = compressor.compress(body, 0, body.length, target, 0);
        return bytes > body.length - body.length / 8
                ? message
                : message.withCompressedBody(Arrays.copyOf(target, bytes), body.length);
    }

    /**
     * Decompresses a body.
     *
     * @throws DamagedBodyException if the body is not valid LZ4, does not have the declared size, or exceeds
     *     {@code maxBytes}
     */
    static byte[] decompress(byte[] compressed, int uncompressedBytes, int maxBytes) {
        if (uncompressedBytes < 0 || uncompressedBytes > maxBytes) {
            throw new DamagedBodyException(
                    "a body of " + uncompressedBytes + " bytes, at most " + maxBytes + " are allowed (maxBodyBytes)",
                    null);
        }
        LZ4SafeDecompressor decompressor = LZ4.safeDecompressor();
        byte[] body = new byte[uncompressedBytes];
        try {
            int bytes = decompressor.decompress(compressed, 0, compressed.length, body, 0, body.length);
            if (bytes != uncompressedBytes) {
                throw new DamagedBodyException(
                        "the body has " + bytes + " bytes, but its header declares " + uncompressedBytes, null);
            }
            return body;
        } catch (LZ4Exception e) {
            throw new DamagedBodyException("the compressed body is not valid LZ4", e);
        }
    }
}
