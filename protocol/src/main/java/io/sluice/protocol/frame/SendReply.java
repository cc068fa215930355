package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** Client: one message for the connection with this address, at most once. Only a refusal is answered. */
public record SendReply(int requestId, String address, ByteBuffer messages) implements Carrier {
    /** The header in which a request carries the address. */
    public static final String HEADER = "reply-to";

    public static final int MAX_ADDRESS_CHARS = 128;

    static Frame read(BodyReader in) {
        return new SendReply(in.u32("requestId"), in.string("address"), in.message());
    }

    @Override
    public FrameType type() {
        return FrameType.REPLY;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
        BodyWriter.string(out, address);
    }
}
