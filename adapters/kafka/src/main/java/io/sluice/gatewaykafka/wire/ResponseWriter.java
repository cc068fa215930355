package io.sluice.gatewaykafka.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collection;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the body of a response by the names of its {@link CallLayout}. Name the fields in the order of the table.
 * Those in between get their defaults, and one that this version lacks is left out. Where this version allows no null,
 * it is written as empty. Throws {@link MalformedRequest} if the response cannot be written.
 */
public final class ResponseWriter {
    /** A larger body of another node is not searched for errors. */
    private static final int MAX_SEARCHED_BYTES = 16 * 1024;

    private final CallLayout layout;
    private final int version;
    private final KafkaWriter out;
    private final FieldCursor cursor;
    private final ByteBuf target;
    private boolean verbatim;
    private boolean hasError;
    private boolean hasRecords;

    /** @param maxBytes no string, array or field of bytes may begin beyond them */
    public ResponseWriter(ByteBuf buffer, CallLayout layout, int version, int maxBytes) {
        this.layout = layout;
        this.version = version;
        this.out = new KafkaWriter(buffer, layout.isFlexible(version), maxBytes);
        this.target = buffer;
        this.cursor = new FieldCursor(layout.response, version, this::writeDefault);
    }

    /** Whether the present structure has that field in this version. */
    public boolean has(String name) {
        return cursor.has(name);
    }

    public ResponseWriter put(String name, long value) {
        Field field = cursor.seek(name);
        if (cursor.exists(field)) {
            out.number(field.type().bytes, value);
        }
        return this;
    }

    public ResponseWriter put(String name, boolean value) {
        return put(name, value ? 1 : 0);
    }

    public ResponseWriter put(String name, KafkaError error) {
        hasError |= refuses(error.code);
        return put(name, error.code);
    }

    public ResponseWriter put(String name, @Nullable String value) {
        Field field = cursor.seek(name);
        if (cursor.exists(field)) {
            out.string(value == null && !cursor.mayBeNull(field) ? "" : value);
        }
        return this;
    }

    public ResponseWriter put(String name, byte[] value) {
        if (cursor.exists(cursor.seek(name))) {
            out.bytes(value);
        }
        return this;
    }

    public ResponseWriter put(String name, UUID id) {
        if (cursor.exists(cursor.seek(name))) {
            out.int64(id.getMostSignificantBits()).int64(id.getLeastSignificantBits());
        }
        return this;
    }

    public ResponseWriter numbers(String name, Collection<Integer> values) {
        Field field = cursor.seek(name);
        if (cursor.exists(field)) {
            out.count(values.size());
            values.forEach(value -> out.number(field.type().bytes, value));
        }
        return this;
    }

    public ResponseWriter strings(String name, Collection<String> values) {
        if (cursor.exists(cursor.seek(name))) {
            out.count(values.size());
            values.forEach(out::string);
        }
        return this;
    }

    /** An array of structures, each written by {@code entry}. A single structure counts as an array of one. */
    public <T> ResponseWriter list(String name, @Nullable Collection<T> entries, Consumer<T> entry) {
        Field field = cursor.seek(name);
        if (cursor.exists(field) && entries == null) {
            writeEmpty(field, true);
        } else if (cursor.exists(field) && entries != null) {
            if (field.array()) {
                out.count(entries.size());
            } else if (cursor.mayBeNull(field)) {
                out.int8(1);
            }
            for (T each : entries) {
                cursor.within(field, () -> entry.accept(each));
                out.tags();
            }
        }
        return this;
    }

    /** @param content appends so many bytes to the buffer, or notes at which of its indexes they belong */
    public ResponseWriter records(String name, int bytes, Consumer<ByteBuf> content) {
        if (cursor.exists(cursor.seek(name))) {
            out.count(bytes);
            content.accept(target);
            hasRecords |= bytes > 0;
        }
        return this;
    }

    /** The whole body, as another node has written it. No field may be named. */
    public void verbatim(byte[] body) {
        verbatim = true;
        target.writeBytes(body);
        hasError = body.length <= MAX_SEARCHED_BYTES
                && RequestFields.hasError(Unpooled.wrappedBuffer(body), layout, version, ResponseWriter::refuses);
    }

    /** Whether what is written has an error, for the whole or for a part, and no records. */
    public boolean isRefusal() {
        return hasError && !hasRecords;
    }

    /** A producer meets the end of its former transaction in normal operation, and retries after a short back-off. */
    private static boolean refuses(int code) {
        return code != KafkaError.NONE.code && code != KafkaError.CONCURRENT_TRANSACTIONS.code;
    }

    /** Writes the defaults of the fields that are left. */
    public void finish() {
        if (!verbatim) {
            cursor.passRest();
            out.tags();
        }
    }

    private void writeDefault(Field field) {
        if (field.array() || field.type().bytes == 0) {
            writeEmpty(field, field.nullByDefault());
        } else if (field.type() == Field.Type.UUID) {
            out.int64(0).int64(0);
        } else {
            out.number(field.type().bytes, field.fallback());
        }
    }

    private void writeEmpty(Field field, boolean wantsNull) {
        boolean isNull = wantsNull && cursor.mayBeNull(field);
        if (field.array() || field.type() == Field.Type.BYTES || field.type() == Field.Type.RECORDS) {
            out.count(isNull ? -1 : 0);
        } else if (field.type() == Field.Type.STRING) {
            out.string(isNull ? null : "");
        } else if (cursor.mayBeNull(field)) {
            out.int8(-1);
        } else {
            cursor.within(field, () -> {});
            out.tags();
        }
    }
}
