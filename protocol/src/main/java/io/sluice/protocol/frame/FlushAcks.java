package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: waits for {@link Settled}, so the server must not delay the acks that this consumer has sent so far. It needs
 * {@link Features#DELAYED_ACKS}, and {@link Settled} does not count it.
 */
public record FlushAcks(int handle) implements Frame {
    static Frame read(BodyReader in) {
        return new FlushAcks(in.u32("handle"));
    }

    @Override
    public FrameType type() {
        return FrameType.FLUSH_ACKS;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle);
    }
}
