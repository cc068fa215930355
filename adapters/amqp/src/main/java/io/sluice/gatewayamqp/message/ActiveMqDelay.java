package io.sluice.gatewayamqp.message;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;

/**
 * The property {@link RequestedDelay#ACTIVEMQ_DELAY} in an encoded message. Consumers must not get it, or the message
 * would be delayed again whenever one of them forwards it. Positions refer to the array with the message.
 *
 * @param mapAt the position of the type code of the application properties
 * @param from the position of the property's name
 * @param to the position after the property's value
 */
record ActiveMqDelay(long delayMs, int mapAt, int from, int to) {
    int sizeBytes() {
        return to - from;
    }

    /**
     * Copies the bytes from {@code start} to {@code end} without the property, and postpones the absolute expiry time.
     *
     * @param expiryAt the position of the field absolute-expiry-time, or -1
     */
    void copyWithout(byte[] bytes, int start, int end, int expiryAt, ByteBuffer out) {
        int shift = out.position() - start;
        out.put(bytes, start, from - start).put(bytes, to, end - to);
        int sizeAt = mapAt + shift + 1;
        if (bytes[mapAt] == EncodingCodes.MAP8 || bytes[mapAt] == EncodingCodes.LIST8) {
            out.put(sizeAt, (byte) (out.get(sizeAt) - sizeBytes()));
            out.put(sizeAt + 1, (byte) (out.get(sizeAt + 1) - 2));
        } else {
            out.putInt(sizeAt, out.getInt(sizeAt) - sizeBytes());
            out.putInt(sizeAt + Integer.BYTES, out.getInt(sizeAt + Integer.BYTES) - 2);
        }
        // JMS clients drop a message whose expiry time has passed.
        if (expiryAt >= 0 && bytes[expiryAt] == EncodingCodes.TIMESTAMP) {
            long expiryMs = out.getLong(expiryAt + shift + 1);
            if (expiryMs > 0 && expiryMs <= Long.MAX_VALUE - delayMs) {
                out.putLong(expiryAt + shift + 1, expiryMs + delayMs);
            }
        }
    }
}
