package io.sluice.gatewayamqp091.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The properties of a message, checked, and kept as the bytes that its client sent. Immutable. */
public final class ContentProperties {
    private static final Field[] FIELDS = Field.values();
    private static final int HEAP_PER_HEADER_BYTE = 8;

    /** In the order of their flags. */
    public enum Field {
        CONTENT_TYPE,
        CONTENT_ENCODING,
        HEADERS,
        DELIVERY_MODE,
        PRIORITY,
        CORRELATION_ID,
        REPLY_TO,
        EXPIRATION,
        MESSAGE_ID,
        TIMESTAMP,
        TYPE,
        USER_ID,
        APP_ID,
        CLUSTER_ID;

        private int flag() {
            return 0x8000 >> ordinal();
        }
    }

    private final byte[] bytes;
    private final int flags;
    /** Where each field begins, and where the last one ends. */
    private final int[] starts = new int[FIELDS.length + 1];

    private final Map<String, @Nullable Object> headers;

    /** Copies the flags and fields, which must be all that is readable. */
    public ContentProperties(ByteBuf encoded) {
        int from = encoded.readerIndex();
        bytes = ByteBufUtil.getBytes(encoded);
        FieldReader in = new FieldReader(encoded);
        flags = in.u16();
        Map<String, @Nullable Object> table = Collections.emptyMap();
        for (Field field : FIELDS) {
            starts[field.ordinal()] = encoded.readerIndex() - from;
            if (has(field)) {
                switch (field) {
                    case HEADERS -> table = in.table();
                    case DELIVERY_MODE, PRIORITY -> in.skip(1);
                    case TIMESTAMP -> in.skip(8);
                    default -> in.skip(in.u8());
                }
            }
        }
        headers = table;
        starts[FIELDS.length] = bytes.length;
        if (encoded.isReadable() || (flags & 1) != 0) {
            throw ReplyCode.FRAME_ERROR.because("a content header has more than the properties of the class basic");
        }
    }

    public static ContentProperties none() {
        return new ContentProperties(Unpooled.wrappedBuffer(new byte[2]));
    }

    public boolean has(Field field) {
        return (flags & field.flag()) != 0;
    }

    /** The value of a short string, or null. */
    public @Nullable String text(Field field) {
        int at = starts[field.ordinal()];
        return has(field) ? new String(bytes, at + 1, bytes[at] & 0xFF, UTF_8) : null;
    }

    /** 0 if there is none. */
    public int priority() {
        return has(Field.PRIORITY) ? bytes[starts[Field.PRIORITY.ordinal()]] & 0xFF : 0;
    }

    /** As {@link FieldReader#table} reads them; they must not be altered. */
    public Map<String, @Nullable Object> headers() {
        return headers;
    }

    public int sizeBytes() {
        return bytes.length;
    }

    /** An estimate that includes the decoded headers. */
    public int heapBytes() {
        return headers.isEmpty() ? bytes.length : HEAP_PER_HEADER_BYTE * bytes.length;
    }

    public void writeTo(ByteBuf out) {
        out.writeBytes(bytes);
    }

    public ContentProperties withText(Field field, String text) {
        return replaced(field, true, out -> new FieldWriter(out).shortText(text));
    }

    public ContentProperties withOctet(Field field, int value) {
        return replaced(field, true, out -> out.writeByte(value));
    }

    public ContentProperties without(Field field) {
        return has(field) ? replaced(field, false, out -> {}) : this;
    }

    /** Adds headers, or replaces them. The others keep their bytes. */
    public ContentProperties withHeaders(Map<String, ?> added) {
        return added.isEmpty() ? this : edited(added.keySet(), added);
    }

    public ContentProperties withoutHeader(String name) {
        return headers.containsKey(name) ? edited(Set.of(name), Map.of()) : this;
    }

    private ContentProperties edited(Set<String> removed, Map<String, ?> added) {
        return replaced(
                Field.HEADERS,
                true,
                out -> new FieldWriter(out).sized(() -> {
                    copyHeaders(removed, out);
                    new FieldWriter(out).entries(added);
                }));
    }

    private void copyHeaders(Set<String> except, ByteBuf out) {
        if (!has(Field.HEADERS)) {
            return;
        }
        int index = Field.HEADERS.ordinal();
        ByteBuf table = Unpooled.wrappedBuffer(bytes).setIndex(starts[index] + 4, starts[index + 1]);
        FieldReader in = new FieldReader(table);
        while (table.isReadable()) {
            int start = table.readerIndex();
            String name = in.shortText();
            in.value(1);
            if (!except.contains(name)) {
                out.writeBytes(bytes, start, table.readerIndex() - start);
            }
        }
    }

    private ContentProperties replaced(Field field, boolean present, Consumer<ByteBuf> value) {
        ByteBuf out = Unpooled.buffer(bytes.length + 64);
        out.writeShort(present ? flags | field.flag() : flags & ~field.flag());
        out.writeBytes(bytes, 2, starts[field.ordinal()] - 2);
        value.accept(out);
        int next = starts[field.ordinal() + 1];
        return new ContentProperties(out.writeBytes(bytes, next, bytes.length - next));
    }
}
