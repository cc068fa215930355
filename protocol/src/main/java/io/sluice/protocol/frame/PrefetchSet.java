package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: a {@link SetPrefetch} is in force. This follows every {@link Deliver} that was given out before the change.
 *
 * @param lastTag the highest one that the consumer was sent
 */
public record PrefetchSet(int requestId, int handle, long lastTag) implements Frame {
    static Frame read(BodyReader in) {
        return new PrefetchSet(in.u32("requestId"), in.u32("handle"), in.u64("lastTag"));
    }

    @Override
    public FrameType type() {
        return FrameType.PREFETCH_SET;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeInt(handle).writeLong(lastTag);
    }
}
