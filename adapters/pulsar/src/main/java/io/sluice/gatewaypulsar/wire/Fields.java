package io.sluice.gatewaypulsar.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * One protobuf message, as a view of its bytes. A field that is absent, or has another wire type, has its default.
 * Nested messages are parsed only when they are asked for, so no input causes recursion. <em>Confined to:</em> one
 * thread.
 */
public final class Fields {
    /** Fields with higher numbers can only be read as repeated ones. */
    private static final int MAX_INDEXED = 32;

    private static final byte[] NO_BYTES = {};

    private final Visitor indexer = this::index;

    private byte[] bytes = NO_BYTES;
    private int from;
    private int to;

    /** A number, or the position and the length of a field with bytes. */
    private final long[] values = new long[MAX_INDEXED + 1];

    private long numberBits;
    private long spanBits;
    private boolean hasUnindexed;

    private interface Visitor {
        void visit(int field, boolean isSpan, long value);
    }

    /** Creates a message without fields. */
    Fields() {}

    /** @throws Malformed if the bytes are no protobuf message */
    public Fields(byte[] bytes, int from, int to) {
        moveTo(bytes, from, to);
    }

    /** Becomes the view of another message, so that a batch needs only one index. Throws {@link Malformed}. */
    Fields moveTo(byte[] newBytes, int newFrom, int newTo) {
        bytes = newBytes;
        from = newFrom;
        to = newTo;
        numberBits = 0;
        spanBits = 0;
        hasUnindexed = false;
        scan(indexer);
        return this;
    }

    private void index(int field, boolean isSpan, long value) {
        if (field <= MAX_INDEXED) {
            long bit = 1L << field;
            values[field] = value;
            spanBits = isSpan ? spanBits | bit : spanBits & ~bit;
            numberBits = isSpan ? numberBits & ~bit : numberBits | bit;
        } else {
            hasUnindexed = true;
        }
    }

    public static Fields of(byte[] bytes) {
        return new Fields(bytes, 0, bytes.length);
    }

    private void scan(Visitor visitor) {
        CodedInputStream in = CodedInputStream.newInstance(bytes, from, to - from);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                switch (WireFormat.getTagWireType(tag)) {
                    case WireFormat.WIRETYPE_VARINT -> visitor.visit(field, false, in.readRawVarint64());
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                        int length = in.readRawVarint32();
                        long at = (long) from + in.getTotalBytesRead();
                        in.skipRawBytes(length);
                        visitor.visit(field, true, at << Integer.SIZE | length);
                    }
                    case WireFormat.WIRETYPE_FIXED64, WireFormat.WIRETYPE_FIXED32 -> in.skipField(tag);
                    default -> throw new Malformed("field " + field + " has an unknown wire type");
                }
            }
        } catch (IOException e) {
            throw new Malformed("a field is cut off, or has no valid number or length");
        }
    }

    private static int start(long span) {
        return (int) (span >>> Integer.SIZE);
    }

    private static int end(long span) {
        return start(span) + (int) span;
    }

    private boolean hasSpan(int field) {
        return (spanBits >>> field & 1) != 0;
    }

    public int sizeBytes() {
        return to - from;
    }

    public boolean has(int field) {
        return ((numberBits | spanBits) >>> field & 1) != 0;
    }

    /** @param fieldBits has the bit {@code 1L << field} of each field that does not count */
    public boolean hasOtherThan(long fieldBits) {
        return hasUnindexed || ((numberBits | spanBits) & ~fieldBits) != 0;
    }

    /** Passes on the number of each field that is not zero or empty, unless its bit is among the skipped ones. */
    public void forEachSetField(long skippedBits, IntConsumer action) {
        scan((field, isSpan, value) -> {
            boolean isSkipped = field <= MAX_INDEXED && (skippedBits >>> field & 1) != 0;
            if (!isSkipped && (isSpan ? end(value) > start(value) : value != 0)) {
                action.accept(field);
            }
        });
    }

    public long number(int field, long absent) {
        return (numberBits >>> field & 1) != 0 ? values[field] : absent;
    }

    public long number(int field) {
        return number(field, 0);
    }

    public boolean flag(int field, boolean absent) {
        return number(field, absent ? 1 : 0) != 0;
    }

    /** Bytes that are not UTF-8 become replacement characters. */
    public String text(int field) {
        return hasSpan(field) ? new String(bytes, start(values[field]), (int) values[field], UTF_8) : "";
    }

    public byte[] bytes(int field) {
        return hasSpan(field) ? Arrays.copyOfRange(bytes, start(values[field]), end(values[field])) : NO_BYTES;
    }

    /** Returns a message without fields if it is absent. */
    public Fields message(int field) {
        long[] span = {0};
        if (field > MAX_INDEXED) {
            scan((each, isSpan, value) -> span[0] = each == field && isSpan ? value : span[0]);
        } else if (hasSpan(field)) {
            span[0] = values[field];
        }
        return new Fields(bytes, start(span[0]), end(span[0]));
    }

    /** Each message is valid only during its call. */
    public void forEachMessage(int field, Consumer<Fields> action) {
        if (hasSpan(field)) {
            Fields nested = new Fields();
            scan((each, isSpan, value) -> {
                if (each == field && isSpan) {
                    action.accept(nested.moveTo(bytes, start(value), end(value)));
                }
            });
        }
    }

    /** Pulsar's repeated numbers are not packed. */
    public void forEachNumber(int field, LongConsumer action) {
        if (has(field)) {
            scan((each, isSpan, value) -> {
                if (each == field && !isSpan) {
                    action.accept(value);
                }
            });
        }
    }

    /** Passes on the names and values of a repeated {@code KeyValue}. */
    public void forEachPair(int field, BiConsumer<String, String> action) {
        forEachMessage(field, pair -> action.accept(pair.text(1), pair.text(2)));
    }

    /** Copies the field under another number, if it is a number. */
    void copyNumber(int field, FieldWriter out, int outField) {
        if ((numberBits >>> field & 1) != 0) {
            out.number(outField, values[field]);
        }
    }

    /** Copies the field under another number, if it has bytes. */
    void copyBytes(int field, FieldWriter out, int outField) {
        if (hasSpan(field)) {
            out.bytes(outField, bytes, start(values[field]), (int) values[field]);
        }
    }
}
