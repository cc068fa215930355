package io.sluice.gatewaykafka.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one request. Every method throws {@link MalformedRequest} for bytes that do not fit.
 *
 * <p><em>Invariants:</em> no length exceeds the bytes that are left, and all arrays together have at most
 * {@link #MAX_ENTRIES} entries.
 */
public final class KafkaReader {
    public static final int MAX_ENTRIES = 32_768;

    private final ByteBuf in;
    private final boolean flexible;
    private int entryCount;

    public KafkaReader(ByteBuf in) {
        this(in, false);
    }

    /** @param flexible see {@link CallLayout#isFlexible} */
    public KafkaReader(ByteBuf in, boolean flexible) {
        this.in = in;
        this.flexible = flexible;
    }

    public byte int8() {
        return need(Byte.BYTES).readByte();
    }

    public short int16() {
        return need(Short.BYTES).readShort();
    }

    public int int32() {
        return need(Integer.BYTES).readInt();
    }

    public long int64() {
        return need(Long.BYTES).readLong();
    }

    /** A signed number of 1, 2, 4 or 8 bytes. */
    long number(int bytes) {
        return switch (bytes) {
            case Byte.BYTES -> int8();
            case Short.BYTES -> int16();
            case Integer.BYTES -> int32();
            case Long.BYTES -> int64();
            default -> throw new IllegalStateException("the field is no number");
        };
    }

    void skip(int bytes) {
        need(bytes).skipBytes(bytes);
    }

    void skipString() {
        skip(Math.max(0, stringLength()));
    }

    public String string() {
        return required(nullableString());
    }

    public @Nullable String nullableString() {
        int length = stringLength();
        return length < 0 ? null : need(length).readCharSequence(length, UTF_8).toString();
    }

    private int stringLength() {
        int length = flexible ? varint() - 1 : int16();
        if (length > Short.MAX_VALUE) {
            throw new MalformedRequest("a string has more than " + Short.MAX_VALUE + " bytes");
        }
        return length;
    }

    /** A copy. */
    public byte[] bytes() {
        return ByteBufUtil.getBytes(required(nullableSlice()));
    }

    /** A field of bytes or records without a copy, valid as long as the request's bytes are. */
    public @Nullable ByteBuf nullableSlice() {
        int length = length();
        return length < 0 ? null : need(length).readSlice(length);
    }

    /** The length of an array whose entries the caller reads. */
    public int count() {
        return counted(length());
    }

    /** The same, or -1 for null. */
    int nullableCount() {
        int count = length();
        return count < 0 ? -1 : counted(count);
    }

    /** Skips the tagged fields that end each structure of a flexible version. */
    public void tags() {
        for (int left = flexible ? counted(varint()) : 0; left > 0; left--) {
            varint();
            skip(varint());
        }
    }

    /** Returns the number of entries in all arrays that were read so far. */
    public int entryCount() {
        return entryCount;
    }

    private int counted(int count) {
        need(count);
        entryCount += count;
        if (entryCount > MAX_ENTRIES) {
            throw new MalformedRequest("it has more than " + MAX_ENTRIES + " entries: name fewer at a time");
        }
        return count;
    }

    /** Reads the length of an array or of bytes, whose content need not have arrived yet; -1 for null. */
    public int length() {
        return flexible ? varint() - 1 : int32();
    }

    private int varint() {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = int8();
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedRequest("a number has more than five bytes");
    }

    private ByteBuf need(int bytes) {
        if (bytes < 0 || bytes > in.readableBytes()) {
            throw new MalformedRequest("a field does not fit into the request");
        }
        return in;
    }

    private static <T> T required(@Nullable T value) {
        if (value == null) {
            throw new MalformedRequest("a required field is null");
        }
        return value;
    }
}
