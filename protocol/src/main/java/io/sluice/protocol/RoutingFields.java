package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes and reads the fields of exchanges, bindings and histories. A text is {@code u16 length, UTF-8}. */
final class RoutingFields {
    static final int MAX_NAME_BYTES = 255;

    private RoutingFields() {}

    static void text(ByteBuf out, String text) {
        out.writeShort(ByteBufUtil.utf8Bytes(text)).writeCharSequence(text, StandardCharsets.UTF_8);
    }

    static String text(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
    }

    static int textBytes(String text) {
        return Short.BYTES + ByteBufUtil.utf8Bytes(text);
    }

    static int tableBytes(Map<String, String> table) {
        int bytes = Short.BYTES;
        for (Map.Entry<String, String> entry : table.entrySet()) {
            bytes += textBytes(entry.getKey()) + textBytes(entry.getValue());
        }
        return bytes;
    }

    static byte[] encode(Consumer<ByteBuf> writer) {
        ByteBuf out = Unpooled.buffer(64);
        writer.accept(out);
        return ByteBufUtil.getBytes(out);
    }

    /** @throws IllegalArgumentException unless the reader takes exactly these bytes */
    static <T> T decode(byte[] bytes, Function<ByteBuf, T> reader) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        try {
            T value = reader.apply(in);
            if (in.isReadable()) {
                throw new IllegalArgumentException(in.readableBytes() + " bytes follow the last field");
            }
            return value;
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the fields end early", e);
        }
    }

    /** Why one of these names or keys is too long, or null. */
    static @Nullable String lengthProblem(String... names) {
        for (String name : names) {
            int bytes = ByteBufUtil.utf8Bytes(name);
            if (bytes > MAX_NAME_BYTES) {
                return "a name or key has " + bytes + " bytes: shorten it to " + MAX_NAME_BYTES;
            }
        }
        return null;
    }

    static void texts(ByteBuf out, List<String> texts) {
        out.writeByte(texts.size());
        texts.forEach(text -> text(out, text));
    }

    static List<String> texts(ByteBuf in) {
        List<String> texts = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            texts.add(text(in));
        }
        return texts;
    }

    static void table(ByteBuf out, Map<String, String> table) {
        out.writeShort(table.size());
        table.forEach((name, value) -> {
            text(out, name);
            text(out, value);
        });
    }

    static Map<String, String> table(ByteBuf in) {
        Map<String, String> table = new TreeMap<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            table.put(text(in), text(in));
        }
        return table;
    }
}
