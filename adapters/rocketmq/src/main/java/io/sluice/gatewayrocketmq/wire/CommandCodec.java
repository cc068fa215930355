package io.sluice.gatewayrocketmq.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads and writes frames: {@code u32 length, u8 header type, u24 header length, header, body}. A binary header is
 * {@code i16 code, u8 language, i16 version, i32 opaque, i32 flag, u32 length, remark, u32 length, fields}, and each
 * field is {@code u16 length, name, u32 length, value}. Stateless.
 */
public final class CommandCodec {
    /** The two lengths. */
    public static final int PREFIX_BYTES = 8;

    /** Holds the largest properties, also if JSON escapes each byte. */
    private static final int MAX_HEADER_BYTES = 256 << 10;

    private static final int JSON = 0;
    private static final int BINARY = 1;
    private static final int TYPE_SHIFT = 24;

    private CommandCodec() {}

    /** Returns the size of the frame at the reader index without its body. Needs {@link #PREFIX_BYTES}. */
    public static int headBytes(ByteBuf bytes) {
        return PREFIX_BYTES + bytes.getUnsignedMedium(bytes.readerIndex() + Integer.BYTES + 1);
    }

    /**
     * Reads one frame. All readable bytes behind the header are its body, and its fields are sorted by name.
     *
     * @throws Declined if the frame is malformed
     */
    public static Command read(ByteBuf frame) {
        try {
            int type = frame.skipBytes(Integer.BYTES).readUnsignedByte();
            ByteBuf header = frame.readSlice(frame.readUnsignedMedium());
            if (type > BINARY || header.readableBytes() > MAX_HEADER_BYTES) {
                throw Declined.malformed("its header is of an unknown type, or exceeds " + MAX_HEADER_BYTES + " bytes");
            }
            byte[] body = ByteBufUtil.getBytes(frame);
            return type == JSON ? JsonHeaders.read(header, body) : readBinary(header, body);
        } catch (IndexOutOfBoundsException e) {
            throw Declined.malformed("a length reaches beyond its frame");
        }
    }

    private static Command readBinary(ByteBuf in, byte[] body) {
        int code = in.readShort();
        int version = in.skipBytes(1).readShort();
        int opaque = in.readInt();
        int flag = in.readInt();
        String remark = slice(in, in.readInt()).toString(UTF_8);
        Map<String, String> fields = new TreeMap<>();
        ByteBuf map = slice(in, in.readInt());
        while (map.isReadable()) {
            fields.put(
                    slice(map, map.readUnsignedShort()).toString(UTF_8),
                    slice(map, map.readInt()).toString(UTF_8));
        }
        return new Command(code, version, opaque, flag, /* binary= */ true, remark, fields, body);
    }

    /** @throws IndexOutOfBoundsException also for a negative length */
    static ByteBuf slice(ByteBuf in, int bytes) {
        return in.readSlice(Objects.checkIndex(bytes, in.readableBytes() + 1));
    }

    public static void write(Command command, ByteBuf out) {
        int start = out.writerIndex();
        out.writeLong(0);
        if (command.binary()) {
            writeBinary(command, out);
        } else {
            JsonHeaders.write(command, out);
        }
        int headerBytes = out.writerIndex() - start - PREFIX_BYTES;
        out.writeBytes(command.body());
        out.setInt(start, out.writerIndex() - start - Integer.BYTES);
        out.setInt(start + Integer.BYTES, (command.binary() ? BINARY : JSON) << TYPE_SHIFT | headerBytes);
    }

    private static void writeBinary(Command command, ByteBuf out) {
        out.writeShort(command.code()).writeByte(0).writeShort(command.version());
        out.writeInt(command.opaque()).writeInt(command.flag());
        out.writeInt(ByteBufUtil.utf8Bytes(command.remark())).writeCharSequence(command.remark(), UTF_8);
        int start = out.writerIndex();
        out.writeInt(0);
        command.fields().forEach((name, value) -> {
            out.writeShort(ByteBufUtil.utf8Bytes(name)).writeCharSequence(name, UTF_8);
            out.writeInt(ByteBufUtil.utf8Bytes(value)).writeCharSequence(value, UTF_8);
        });
        out.setInt(start, out.writerIndex() - start - Integer.BYTES);
    }
}
