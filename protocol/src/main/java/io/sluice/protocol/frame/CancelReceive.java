package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: no longer waits for a {@link Receive}, which is then answered without messages. What was on its way returns
 * to the queue uncounted. If the answer has left already, the client gets that one: it should release its messages.
 */
public record CancelReceive(int requestId) implements Frame {
    static Frame read(BodyReader in) {
        return new CancelReceive(in.u32("requestId"));
    }

    @Override
    public FrameType type() {
        return FrameType.CANCEL_RECEIVE;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
    }
}
