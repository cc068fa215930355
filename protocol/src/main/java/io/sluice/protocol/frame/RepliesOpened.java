package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/** Server: the address for replies, valid until the connection ends. A client may append a dot and a number. */
public record RepliesOpened(int requestId, String address) implements Frame {
    static Frame read(BodyReader in) {
        return new RepliesOpened(in.u32("requestId"), in.string("address"));
    }

    @Override
    public FrameType type() {
        return FrameType.REPLIES_OPENED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
        BodyWriter.string(out, address);
    }
}
