package io.sluice.gatewayamqp091.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a frame in order. Malformed input causes a {@link ReplyException}, and no other exception. */
public final class FieldReader {
    private static final int MAX_DEPTH = 32;

    private final ByteBuf in;

    public FieldReader(ByteBuf in) {
        this.in = in;
    }

    private ByteBuf need(long bytes) {
        if (bytes > in.readableBytes()) {
            throw ReplyCode.FRAME_ERROR.because(
                    "a field needs " + bytes + " bytes, but " + in.readableBytes() + " are left");
        }
        return in;
    }

    public FieldReader skip(long bytes) {
        need(bytes).skipBytes((int) bytes);
        return this;
    }

    /** Skips the unused field with which many methods begin. */
    public FieldReader skipTicket() {
        return skip(2);
    }

    public int u8() {
        return need(1).readUnsignedByte();
    }

    public int u16() {
        return need(2).readUnsignedShort();
    }

    public long u32() {
        return need(4).readUnsignedInt();
    }

    public long i64() {
        return need(8).readLong();
    }

    /** Adjacent flags share one byte. */
    public record Bits(int all) {
        public boolean at(int index) {
            return (all >> index & 1) != 0;
        }
    }

    public Bits bits() {
        return new Bits(u8());
    }

    public String shortText() {
        int bytes = u8();
        return need(bytes).readCharSequence(bytes, UTF_8).toString();
    }

    /** The name of a queue or an exchange; RabbitMQ removes line breaks from those. */
    public String name() {
        return shortText().replace("\n", "").replace("\r", "");
    }

    /** A view of a long string. */
    public ByteBuf longBytes() {
        long bytes = u32();
        return need(bytes).readSlice((int) bytes);
    }

    /**
     * Values are Boolean, Long, Float, Double, BigDecimal, String, byte[], Instant, List or Map. A void value is null.
     */
    public Map<String, @Nullable Object> table() {
        return new FieldReader(longBytes()).entries(1);
    }

    /** All that is left, as a table without its length. */
    public Map<String, @Nullable Object> entries() {
        return entries(1);
    }

    private Map<String, @Nullable Object> entries(int depth) {
        Map<String, @Nullable Object> table = new LinkedHashMap<>();
        while (in.isReadable()) {
            table.putIfAbsent(shortText(), value(depth));
        }
        return table;
    }

    private List<@Nullable Object> elements(int depth) {
        List<@Nullable Object> array = new ArrayList<>();
        while (in.isReadable()) {
            array.add(value(depth));
        }
        return array;
    }

    @Nullable
    Object value(int depth) {
        if (depth > MAX_DEPTH) {
            throw ReplyCode.FRAME_ERROR.because("tables and arrays may nest " + MAX_DEPTH + " levels deep at most");
        }
        int type = u8();
        return switch (type) {
            case 't' -> u8() != 0;
            case 'b' -> (long) (byte) u8();
            case 'B' -> (long) u8();
            case 's' -> (long) (short) u16();
            case 'u' -> (long) u16();
            case 'I' -> (long) (int) u32();
            case 'i' -> u32();
            case 'l', 'L' -> i64();
            case 'f' -> need(4).readFloat();
            case 'd' -> need(8).readDouble();
            case 'D' -> decimal();
            case 'S' -> longBytes().toString(UTF_8);
            case 'x' -> ByteBufUtil.getBytes(longBytes());
            case 'T' -> Instant.ofEpochSecond(Math.max(0, Math.min(i64(), Long.MAX_VALUE / 1000)));
            case 'A' -> new FieldReader(longBytes()).elements(depth + 1);
            case 'F' -> new FieldReader(longBytes()).entries(depth + 1);
            case 'V' -> null;
            default -> throw ReplyCode.FRAME_ERROR.because("a table has a value of the unknown type " + type);
        };
    }

    private BigDecimal decimal() {
        int scale = u8();
        return BigDecimal.valueOf((int) u32(), scale);
    }
}
