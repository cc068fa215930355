package io.sluice.gatewayamqp.message;

import io.sluice.gatewayamqp.wire.AmqpFault;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.Nullable;

/**
 * Walks through the sections of an encoded message. It reads simple values and skips all others by their size, so its
 * work does not depend on their nesting. Each method throws an {@link AmqpFault} for malformed bytes.
 */
final class SectionReader {
    /** In the order of their descriptors, which is also their order in a message. */
    enum Kind {
        HEADER("header:list"),
        DELIVERY_ANNOTATIONS("delivery-annotations:map"),
        ANNOTATIONS("message-annotations:map"),
        PROPERTIES("properties:list"),
        APPLICATION_PROPERTIES("application-properties:map"),
        DATA("data:binary"),
        SEQUENCE("amqp-sequence:list"),
        VALUE("amqp-value:*"),
        FOOTER("footer:map");

        private static final Kind[] ALL = values();
        private static final int FIRST_CODE = 0x70;

        private final String symbol;

        Kind(String name) {
            this.symbol = "amqp:" + name;
        }

        int code() {
            return FIRST_CODE + ordinal();
        }

        boolean isBody() {
            return this == DATA || this == SEQUENCE || this == VALUE;
        }
    }

    private final byte[] bytes;
    private final int end;
    private int at;
    private int sectionStart;
    private int sectionEnd;
    private @Nullable Kind kind;

    SectionReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.sectionEnd = from;
        this.end = to;
    }

    /** Whether the bytes are whole sections in their order. */
    static boolean isMessage(byte[] bytes, int length) {
        SectionReader in = new SectionReader(bytes, 0, length);
        try {
            while (in.sectionEnd < length) {
                in.next();
            }
            return true;
        } catch (AmqpFault malformed) {
            return false;
        }
    }

    /** Moves to the value of the next section; null at the end. */
    @Nullable
    Kind next() {
        at = sectionEnd;
        sectionStart = at;
        if (at == end) {
            return null;
        }
        sectionEnd = end;
        require(number(1) == 0, "a section has no descriptor");
        Kind found = kindOf(simple());
        require(
                kind == null
                        || (found.isBody() && kind.isBody()
                                ? found == kind && found != Kind.VALUE
                                : found.compareTo(kind) > 0),
                "its sections are repeated or out of order");
        int value = at;
        skip();
        sectionEnd = at;
        at = value;
        kind = found;
        return found;
    }

    private static Kind kindOf(@Nullable Object descriptor) {
        for (Kind each : Kind.ALL) {
            if (descriptor instanceof Long code ? code == each.code() : each.symbol.equals(descriptor)) {
                return each;
            }
        }
        throw malformed("it has an unknown section");
    }

    /** Returns the position of the next value. */
    int position() {
        return at;
    }

    int sectionStart() {
        return sectionStart;
    }

    int sectionEnd() {
        return sectionEnd;
    }

    /** Where the content of the section's string or binary begins; -1 for another type. */
    int contentStart() {
        return switch (bytes[at]) {
            case EncodingCodes.VBIN8, EncodingCodes.STR8 -> at + 2;
            case EncodingCodes.VBIN32, EncodingCodes.STR32 -> at + 1 + Integer.BYTES;
            case EncodingCodes.NULL -> at + 1;
            default -> -1;
        };
    }

    /** Enters a list or a map, and returns the number of its elements; keys count too. */
    long enter() {
        return switch ((byte) number(1)) {
            case EncodingCodes.NULL, EncodingCodes.LIST0 -> 0;
            case EncodingCodes.LIST8, EncodingCodes.MAP8 -> number(2) & 0xFF;
            case EncodingCodes.LIST32, EncodingCodes.MAP32 -> number(Long.BYTES) & 0xFFFFFFFFL;
            default -> throw malformed("a section is not a list or a map");
        };
    }

    /** Passes the next value. Returns integers and times as Long, symbols as String, and null unless it is simple. */
    @Nullable
    Object simple() {
        byte code = (byte) number(1);
        return switch (code) {
            case EncodingCodes.BOOLEAN_TRUE -> true;
            case EncodingCodes.BOOLEAN_FALSE -> false;
            case EncodingCodes.BOOLEAN -> number(1) != 0;
            case EncodingCodes.UINT0,
                    EncodingCodes.ULONG0,
                    EncodingCodes.UBYTE,
                    EncodingCodes.SMALLUINT,
                    EncodingCodes.SMALLULONG,
                    EncodingCodes.USHORT,
                    EncodingCodes.UINT,
                    EncodingCodes.LONG,
                    EncodingCodes.TIMESTAMP -> number(size(code));
            case EncodingCodes.ULONG -> unsigned(number(Long.BYTES));
            case EncodingCodes.BYTE, EncodingCodes.SMALLINT, EncodingCodes.SMALLLONG -> (long) (byte) number(1);
            case EncodingCodes.SHORT -> (long) (short) number(Short.BYTES);
            case EncodingCodes.INT -> (long) (int) number(Integer.BYTES);
            case EncodingCodes.FLOAT -> Float.intBitsToFloat((int) number(Float.BYTES));
            case EncodingCodes.DOUBLE -> Double.longBitsToDouble(number(Double.BYTES));
            case EncodingCodes.UUID -> new UUID(number(Long.BYTES), number(Long.BYTES));
            case EncodingCodes.STR8, EncodingCodes.STR32, EncodingCodes.SYM8, EncodingCodes.SYM32 -> {
                int from = pass(size(code));
                yield new String(bytes, from, at - from, StandardCharsets.UTF_8);
            }
            case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> {
                int from = pass(size(code));
                yield Arrays.copyOfRange(bytes, from, at);
            }
            default -> {
                at--;
                skip();
                yield null;
            }
        };
    }

    private static Object unsigned(long value) {
        return value < 0 ? new BigInteger(Long.toUnsignedString(value)) : (Object) value;
    }

    private void skip() {
        int left = 1;
        while (left > 0) {
            byte code = (byte) number(1);
            if (code == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
                left++;
            } else {
                pass(size(code));
                left--;
            }
        }
    }

    /** The upper half of a type's code gives the width of the value, or that of its size field. */
    private long size(byte code) {
        int category = (code & 0xFF) >> 4;
        require(category >= 4, "a value has an unknown type");
        return category < 0xA ? (1 << (category - 4)) >> 1 : number(category % 2 == 0 ? 1 : Integer.BYTES);
    }

    private long number(long width) {
        long value = 0;
        for (int i = pass(width); i < at; i++) {
            value = value << Byte.SIZE | (bytes[i] & 0xFF);
        }
        return value;
    }

    /** Returns where the passed bytes begin. */
    private int pass(long count) {
        require(count <= sectionEnd - at, "a value is longer than its section");
        int from = at;
        at += (int) count;
        return from;
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw malformed(problem);
        }
    }

    private static AmqpFault malformed(String problem) {
        return new AmqpFault(AmqpFault.DECODE_ERROR, "the message is malformed: " + problem);
    }
}
