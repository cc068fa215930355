package io.sluice.gatewaykafka.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The variable-length fields of records. Readers move the buffer, and never pass its limit. Stateless. */
final class RecordFields {
    /** Consumers fail at a length that is padded further. */
    private static final int MAX_LENGTH_BYTES = 5;

    private RecordFields() {}

    static long readNumber(ByteBuffer in) throws BadBatch {
        long zigzag = readUnsigned(in);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    static long readUnsigned(ByteBuffer in) throws BadBatch {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw BadBatch.malformed("a number in the batch has no end");
    }

    /** A length from {@code least} on that fits into the rest of the buffer. */
    static int readLength(ByteBuffer in, int min, String field) throws BadBatch {
        int start = in.position();
        long length = readNumber(in);
        if (in.position() - start > MAX_LENGTH_BYTES) {
            throw BadBatch.malformed("the length of " + field + " takes more than " + MAX_LENGTH_BYTES + " bytes");
        }
        if (length < min || length > in.remaining()) {
            throw BadBatch.malformed(
                    field + " has the length " + length + ", and " + in.remaining() + " bytes are left");
        }
        return (int) length;
    }

    /** Passes a field of that length, which is −1 for null. Returns its position. */
    static int skip(ByteBuffer in, int length) {
        int at = in.position();
        in.position(at + Math.max(0, length));
        return at;
    }

    static void skipHeaders(ByteBuffer in, int count) throws BadBatch {
        for (int i = 0; i < count; i++) {
            skip(in, readLength(in, 0, "a header's name"));
            skip(in, readLength(in, -1, "a header's value"));
        }
    }

    static void writeNumber(long value, ByteBuf out) {
        long zigzag = (value << 1) ^ (value >> 63);
        for (; (zigzag & ~0x7FL) != 0; zigzag >>>= 7) {
            out.writeByte((int) zigzag | 0x80);
        }
        out.writeByte((int) zigzag);
    }

    static int numberBytes(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(((value << 1) ^ (value >> 63)) | 1)) / 7;
    }

    /** Returns the size of a field including its length, which is −1 for null. */
    static int fieldBytes(int length) {
        return numberBytes(length) + Math.max(0, length);
    }

    /** Whether these bytes of a buffer with an array are UTF-8. */
    static boolean isText(ByteBuffer in, int at, int bytes) {
        byte[] array = in.array();
        int from = in.arrayOffset() + at;
        for (int i = from; i < from + bytes; i++) {
            if (array[i] < 0) {
                return ByteBufUtil.isText(Unpooled.wrappedBuffer(array), from, bytes, StandardCharsets.UTF_8);
            }
        }
        return true;
    }

    /** Between buffers with arrays; moves only {@code out}. */
    static void copy(ByteBuffer in, int at, int bytes, ByteBuffer out) {
        out.put(in.array(), in.arrayOffset() + at, bytes);
    }
}
