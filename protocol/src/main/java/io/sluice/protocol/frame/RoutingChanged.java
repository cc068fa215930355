package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/** Server: a {@link ChangeRouting} is stored. It holds for every later publish, through any node. */
public record RoutingChanged(int requestId) implements Frame {
    static Frame read(BodyReader in) {
        return new RoutingChanged(in.u32("requestId"));
    }

    @Override
    public FrameType type() {
        return FrameType.ROUTING_CHANGED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
    }
}
