package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** Server: one reply, with the number that followed the address, or 0. */
public record Replied(long number, ByteBuffer messages) implements Carrier {
    static Frame read(BodyReader in) {
        return new Replied(in.u64("number"), in.message());
    }

    @Override
    public FrameType type() {
        return FrameType.REPLIED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeLong(number);
    }
}
