package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/** Client: asks for the address at which this connection gets replies. */
public record OpenReplies(int requestId) implements Frame {
    static Frame read(BodyReader in) {
        return new OpenReplies(in.u32("requestId"));
    }

    @Override
    public FrameType type() {
        return FrameType.OPEN_REPLIES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
    }

    @Override
    public long neededFeatures() {
        return Features.REPLIES;
    }
}
