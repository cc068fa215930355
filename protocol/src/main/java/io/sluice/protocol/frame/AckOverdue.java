package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: the queue's {@code ackTimeoutMs} has passed for this message. The client requeues it if a handler has started
 * it, and releases it otherwise. Without a response, the server fails the message itself. Needs
 * {@link Features#OVERDUE_ACKS}.
 */
public record AckOverdue(int handle, long tag) implements Frame {
    static Frame read(BodyReader in) {
        return new AckOverdue(in.u32("handle"), in.u64("tag"));
    }

    @Override
    public FrameType type() {
        return FrameType.ACK_OVERDUE;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeLong(tag);
    }
}
