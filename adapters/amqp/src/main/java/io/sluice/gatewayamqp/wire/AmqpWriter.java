package io.sluice.gatewayamqp.wire;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.FrameOutput;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes the frames of one connection. <em>Confined to:</em> its event loop. */
public final class AmqpWriter {
    public static final long SASL_HEADER = 0x414D515003010000L;
    public static final long AMQP_HEADER = 0x414D515000010000L;
    public static final int HEAD_BYTES = 8;
    public static final int MAX_FRAME_BYTES = 64 * 1024;
    public static final int SASL_TYPE = 1;

    private static final int MIN_FRAME_BYTES = 512;
    private static final int TRANSFER_FIELDS = 6;
    private static final int TRANSFER_LIST_BYTES = 20;
    private static final int TRANSFER_BYTES = HEAD_BYTES + 5 + TRANSFER_LIST_BYTES;

    private final FrameOutput output;
    private final TypeCodec codec;
    private int frameBytes = MIN_FRAME_BYTES;
    private boolean closed;

    public AmqpWriter(FrameOutput output, TypeCodec codec) {
        this.output = output;
        this.codec = codec;
    }

    /** Keeps transfers within the largest frame that the client takes. */
    public void limitFrames(long bytes) {
        frameBytes = (int) Math.max(MIN_FRAME_BYTES, Math.min(MAX_FRAME_BYTES, bytes));
    }

    public void header(long header) {
        output.begin().writeLong(header);
        output.end(false);
    }

    public void sasl(byte[] body) {
        frame(SASL_TYPE, 0, body);
    }

    /** Drops everything that follows a {@link Close}. */
    public void write(int channel, Performative performative) {
        frame(0, channel, codec.encode(performative));
        closed |= performative instanceof Close;
    }

    public void heartbeat() {
        frame(0, 0, new byte[0]);
    }

    private void frame(int type, int channel, byte[] body) {
        if (!closed) {
            head(HEAD_BYTES + body.length, type, channel).writeBytes(body);
            output.end(false);
        }
    }

    private ByteBuf head(int bytes, int type, int channel) {
        return output.begin()
                .writeInt(bytes)
                .writeByte(HEAD_BYTES / 4)
                .writeByte(type)
                .writeShort(channel);
    }

    /** Writes one frame with as much of the message as fits, and consumes that. The delivery's id is also its tag. */
    public void transfer(int channel, int handle, int deliveryId, boolean settled, ByteBuf message) {
        int bytes = Math.min(message.readableBytes(), frameBytes - TRANSFER_BYTES);
        ByteBuf out = head(TRANSFER_BYTES + bytes, 0, channel);
        out.writeShort(EncodingCodes.SMALLULONG).writeByte(Transfer.DESCRIPTOR_CODE.intValue());
        out.writeByte(EncodingCodes.LIST8).writeByte(TRANSFER_LIST_BYTES).writeByte(TRANSFER_FIELDS);
        out.writeByte(EncodingCodes.UINT).writeInt(handle);
        out.writeByte(EncodingCodes.UINT).writeInt(deliveryId);
        out.writeByte(EncodingCodes.VBIN8).writeByte(Integer.BYTES).writeInt(deliveryId);
        out.writeByte(EncodingCodes.UINT0).writeByte(flag(settled)).writeByte(flag(bytes < message.readableBytes()));
        out.writeBytes(message, bytes);
        output.end(true);
    }

    /** The encoding of a boolean. */
    public static byte flag(boolean value) {
        return value ? EncodingCodes.BOOLEAN_TRUE : EncodingCodes.BOOLEAN_FALSE;
    }
}
