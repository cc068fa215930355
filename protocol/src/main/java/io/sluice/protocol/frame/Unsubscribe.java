package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: ends a consumer; what it has checked out returns to the queue. Answered by {@link ConsumerClosed}.
 *
 * @param delete whether its durable subscription goes too; the answer has the code {@code NOT_FOUND} if it did
 */
public record Unsubscribe(int handle, boolean delete) implements Frame {
    private static final int DELETE = 1;

    public Unsubscribe(int handle) {
        this(handle, false);
    }

    static Frame read(BodyReader in) {
        return new Unsubscribe(in.u32("handle"), !in.atEnd() && (in.u8("flags") & DELETE) != 0);
    }

    @Override
    public long neededFeatures() {
        return delete ? Features.SUBSCRIPTION_OPTIONS : 0;
    }

    @Override
    public FrameType type() {
        return FrameType.UNSUBSCRIBE;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle);
        if (delete) {
            out.writeByte(DELETE);
        }
    }
}
