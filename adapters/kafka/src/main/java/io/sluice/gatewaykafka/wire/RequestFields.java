package io.sluice.gatewaykafka.wire;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of a request by the names of its {@link CallLayout}. Name the fields in the order of the table. Those
 * in between are skipped, and one that this version lacks has its default. Throws {@link MalformedRequest}.
 */
public final class RequestFields {
    private static final UUID NO_ID = new UUID(0, 0);

    private final KafkaReader in;
    private final FieldCursor cursor;

    private final IntConsumer skippedErrors;

    public RequestFields(ByteBuf body, CallLayout layout, int version) {
        this(body, layout, layout.request, version, code -> {});
    }

    private RequestFields(ByteBuf body, CallLayout layout, List<Field> fields, int version, IntConsumer skippedErrors) {
        this.skippedErrors = skippedErrors;
        this.in = new KafkaReader(body, layout.isFlexible(version));
        this.cursor = new FieldCursor(fields, version, this::skip);
    }

    /** Whether the body of a response has such an error code, for the whole or for a part. */
    static boolean hasError(ByteBuf response, CallLayout layout, int version, IntPredicate wanted) {
        IntStream.Builder codes = IntStream.builder();
        new RequestFields(response, layout, layout.response, version, codes).cursor.passRest();
        return codes.build().anyMatch(wanted);
    }

    /** Checks a whole body, without moving its buffer. Returns the number of entries in all its arrays. */
    public static int check(ByteBuf body, CallLayout layout, int version) {
        RequestFields reader = new RequestFields(body.duplicate(), layout, version);
        reader.cursor.passRest();
        return reader.in.entryCount();
    }

    /** Whether the present structure has that field in this version. */
    public boolean has(String name) {
        return cursor.has(name);
    }

    public boolean bool(String name) {
        return int64(name) != 0;
    }

    /** Also for shorter numbers. */
    public int int32(String name) {
        return Math.toIntExact(int64(name));
    }

    public long int64(String name) {
        Field field = cursor.seek(name);
        return cursor.exists(field) ? in.number(field.type().bytes) : field.fallback();
    }

    /** All zeros if this version has none. */
    public UUID uuid(String name) {
        return cursor.exists(cursor.seek(name)) ? new UUID(in.int64(), in.int64()) : NO_ID;
    }

    /** Empty if this version has none. */
    public String string(String name) {
        return cursor.exists(cursor.seek(name)) ? in.string() : "";
    }

    /** Null also if this version has none. */
    public @Nullable String nullableString(String name) {
        Field field = cursor.seek(name);
        if (!cursor.exists(field)) {
            return null;
        }
        return cursor.mayBeNull(field) ? in.nullableString() : in.string();
    }

    /** A copy. */
    public byte[] bytes(String name) {
        return cursor.exists(cursor.seek(name)) ? in.bytes() : new byte[0];
    }

    public List<Integer> numbers(String name) {
        Field field = cursor.seek(name);
        return orEmpty(entries(field, () -> (int) in.number(field.type().bytes)));
    }

    public @Nullable List<Integer> nullableNumbers(String name) {
        Field field = cursor.seek(name);
        return entries(field, () -> (int) in.number(field.type().bytes));
    }

    public List<Long> longs(String name) {
        return orEmpty(entries(cursor.seek(name), in::int64));
    }

    public List<String> strings(String name) {
        return orEmpty(nullableStrings(name));
    }

    public @Nullable List<String> nullableStrings(String name) {
        return entries(cursor.seek(name), in::string);
    }

    /** An array of structures, each read by {@code entry}. Empty if it is null, or if this version has none. */
    public <T> List<T> list(String name, Supplier<T> entry) {
        return orEmpty(nullableList(name, entry));
    }

    /** Null also if this version has none. A single structure counts as an array of one. */
    public <T> @Nullable List<T> nullableList(String name, Supplier<T> entry) {
        Field field = cursor.seek(name);
        int count = count(field);
        if (count < 0) {
            return null;
        }
        List<T> entries = new ArrayList<>(count);
        Runnable read = () -> entries.add(entry.get());
        for (int i = 0; i < count; i++) {
            cursor.within(field, read);
            in.tags();
        }
        return entries;
    }

    private <T> @Nullable List<T> entries(Field field, Supplier<T> entry) {
        int count = count(field);
        if (count < 0) {
            return null;
        }
        List<T> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(entry.get());
        }
        return entries;
    }

    /** How many values follow; -1 for null. */
    private int count(Field field) {
        if (!cursor.exists(field)) {
            return -1;
        } else if (field.array()) {
            return cursor.mayBeNull(field) ? in.nullableCount() : in.count();
        }
        return field.type() == Field.Type.STRUCTURE && cursor.mayBeNull(field) && in.int8() < 0 ? -1 : 1;
    }

    private void skip(Field field) {
        for (int left = count(field); left > 0; left--) {
            switch (field.type()) {
                case STRING -> in.skipString();
                case BYTES, RECORDS -> in.nullableSlice();
                case STRUCTURE -> {
                    cursor.within(field, () -> {});
                    in.tags();
                }
                case INT16 -> {
                    int number = in.int16();
                    if (field.name().equals("errorCode")) {
                        skippedErrors.accept(number);
                    }
                }
                default -> in.skip(field.type().bytes);
            }
        }
    }

    private static <T> List<T> orEmpty(@Nullable List<T> entries) {
        return entries == null ? List.of() : entries;
    }
}
