package io.sluice.gatewayamqp091.codec;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** The envelope of every frame: {@code u8 type, u16 channel, u32 size, payload, u8 0xCE}. */
public final class FrameLayout {
    public static final int METHOD = 1;
    public static final int HEADER = 2;
    public static final int BODY = 3;
    public static final int HEARTBEAT = 8;
    public static final int OVERHEAD_BYTES = 8;
    /** {@code AMQP 0 0 9 1}, with which a connection begins. */
    public static final long PROTOCOL_HEADER = 0x414D_5150_0000_0901L;

    private static final int HEAD_BYTES = 7;
    private static final int END = 0xCE;

    private FrameLayout() {}

    /** Size of the whole frame at the reader index, or 0 if its head is incomplete. */
    public static int sizeBytes(ByteBuf in, int maxFrameBytes) {
        if (in.readableBytes() < HEAD_BYTES) {
            return 0;
        }
        long payloadBytes = in.getUnsignedInt(in.readerIndex() + 3);
        // Like RabbitMQ, this tolerates clients that do not count the envelope.
        if (payloadBytes > maxFrameBytes) {
            throw ReplyCode.FRAME_ERROR.because(
                    "a frame has " + payloadBytes + " bytes, but frame_max is " + maxFrameBytes);
        }
        return (int) payloadBytes + OVERHEAD_BYTES;
    }

    public static int type(ByteBuf frame) {
        return frame.getUnsignedByte(0);
    }

    public static int channel(ByteBuf frame) {
        return frame.getUnsignedShort(1);
    }

    /** Checks a whole frame that begins at index 0, and narrows it to its payload. */
    public static ByteBuf payload(ByteBuf frame) {
        int end = frame.writerIndex() - 1;
        int type = type(frame);
        if (frame.getUnsignedByte(end) != END) {
            throw ReplyCode.FRAME_ERROR.because(
                    "a frame ends with the byte " + frame.getUnsignedByte(end) + ", not " + END);
        }
        if (type < METHOD || type > BODY && type != HEARTBEAT) {
            throw ReplyCode.FRAME_ERROR.because("unknown frame type " + type);
        }
        return frame.setIndex(HEAD_BYTES, end);
    }

    public static void method(ByteBuf out, int channel, MethodId method, Consumer<FieldWriter> fields) {
        int start = begin(out, METHOD, channel);
        fields.accept(new FieldWriter(out.writeInt(method.wire())));
        end(out, start);
    }

    /** Writes the content header and the body frames. It does not move {@code body}. */
    public static void content(
            ByteBuf out, int channel, ContentProperties properties, ByteBuffer body, int maxFrameBytes) {
        int start = begin(out, HEADER, channel);
        out.writeShort(MethodId.BASIC_CLASS).writeShort(0).writeLong(body.remaining());
        properties.writeTo(out);
        end(out, start);
        int step = maxFrameBytes - OVERHEAD_BYTES;
        for (int at = body.position(); at < body.limit(); at += step) {
            start = begin(out, BODY, channel);
            out.writeBytes(body.slice(at, Math.min(step, body.limit() - at)));
            end(out, start);
        }
    }

    public static void heartbeat(ByteBuf out) {
        end(out, begin(out, HEARTBEAT, 0));
    }

    private static int begin(ByteBuf out, int type, int channel) {
        return out.writeByte(type).writeShort(channel).writeInt(0).writerIndex();
    }

    private static void end(ByteBuf out, int start) {
        out.setInt(start - 4, out.writerIndex() - start).writeByte(END);
    }
}
