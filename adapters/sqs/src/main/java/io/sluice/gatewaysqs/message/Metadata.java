package io.sluice.gatewaysqs.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the origin section keeps of a message of SQS: what has no place in key, headers and body.
 *
 * <p>Layout, big-endian: {@code u64 u64 id, u64 sequence, text sender, text traceHeader, text deduplicationId, u16
 * count}, then for each attribute {@code text name, text type, u8 1} if its value is a header, else {@code u8 0, u32
 * length, value}. A text is {@code u16 length, UTF-8}.
 */
record Metadata(
        UUID id, long sequence, String sender, String traceHeader, String deduplicationId, List<Typed> attributes) {
    /** @param value null where a header has it */
    record Typed(String name, String type, byte @Nullable [] value) {}

    byte[] encode() {
        Buffer out = Buffer.buffer()
                .appendLong(id.getMostSignificantBits())
                .appendLong(id.getLeastSignificantBits())
                .appendLong(sequence);
        append(out, sender);
        append(out, traceHeader);
        append(out, deduplicationId);
        out.appendUnsignedShort(attributes.size());
        for (Typed attribute : attributes) {
            append(out, attribute.name);
            append(out, attribute.type);
            byte[] value = attribute.value;
            out.appendByte((byte) (value == null ? 1 : 0));
            if (value != null) {
                out.appendInt(value.length).appendBytes(value);
            }
        }
        return out.getBytes();
    }

    private static void append(Buffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.appendUnsignedShort(bytes.length).appendBytes(bytes);
    }

    /** Null for what is not in this layout: any client can publish an origin section. */
    static @Nullable Metadata decode(byte[] bytes) {
        try {
            return read(Unpooled.wrappedBuffer(bytes));
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Metadata read(ByteBuf in) {
        UUID id = new UUID(in.readLong(), in.readLong());
        long sequence = in.readLong();
        String sender = text(in);
        String traceHeader = text(in);
        String deduplicationId = text(in);
        List<Typed> attributes = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            String name = text(in);
            String type = text(in);
            boolean inHeader = in.readByte() == 1;
            attributes.add(new Typed(name, type, inHeader ? null : ByteBufUtil.getBytes(in.readSlice(in.readInt()))));
        }
        return new Metadata(id, sequence, sender, traceHeader, deduplicationId, attributes);
    }

    private static String text(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
    }
}
