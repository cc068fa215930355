package io.sluice.gatewaykafka.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * Appends the fields of one response to a buffer. Throws {@link MalformedRequest} if the response cannot be written.
 */
final class KafkaWriter {
    private final ByteBuf out;
    private final boolean flexible;
    private final int startIndex;
    private final int maxBytes;

    /**
     * @param flexible see {@link CallLayout#isFlexible}
     * @param maxBytes no string, array or field of bytes may begin beyond them
     */
    KafkaWriter(ByteBuf out, boolean flexible, int maxBytes) {
        this.out = out;
        this.flexible = flexible;
        this.startIndex = out.writerIndex();
        this.maxBytes = maxBytes;
    }

    KafkaWriter int8(int value) {
        out.writeByte(value);
        return this;
    }

    KafkaWriter int16(int value) {
        out.writeShort(value);
        return this;
    }

    KafkaWriter int32(int value) {
        out.writeInt(value);
        return this;
    }

    KafkaWriter int64(long value) {
        out.writeLong(value);
        return this;
    }

    /** A number of 1, 2, 4 or 8 bytes. */
    KafkaWriter number(int bytes, long value) {
        return switch (bytes) {
            case Byte.BYTES -> int8((int) value);
            case Short.BYTES -> int16((int) value);
            case Integer.BYTES -> int32((int) value);
            case Long.BYTES -> int64(value);
            default -> throw new IllegalStateException("the field is no number");
        };
    }

    KafkaWriter string(@Nullable String value) {
        checkSize();
        int length = value == null ? -1 : ByteBufUtil.utf8Bytes(value);
        if (length > Short.MAX_VALUE) {
            throw new MalformedRequest("a name is too long to be repeated in the response");
        }
        if (flexible) {
            varint(length + 1);
        } else {
            int16(length);
        }
        if (value != null) {
            ByteBufUtil.reserveAndWriteUtf8(out, value, length);
        }
        return this;
    }

    KafkaWriter bytes(byte[] value) {
        count(value.length);
        out.writeBytes(value);
        return this;
    }

    /** The length of an array whose entries the caller writes; -1 for null. */
    KafkaWriter count(int count) {
        checkSize();
        return flexible ? varint(count + 1) : int32(count);
    }

    /** Ends a structure: in a flexible version, with no tagged fields. */
    KafkaWriter tags() {
        return flexible ? varint(0) : this;
    }

    private KafkaWriter varint(int value) {
        int rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            int8(rest | 0x80);
        }
        return int8(rest);
    }

    private void checkSize() {
        if (out.writerIndex() - startIndex > maxBytes) {
            throw new MalformedRequest("its response has more than " + maxBytes + " bytes: ask for less at a time");
        }
    }
}
