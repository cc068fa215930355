package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/** Server: a {@link ChangePresence} is on disk on a majority. */
public record PresenceChanged(int requestId) implements Frame {
    static Frame read(BodyReader in) {
        return new PresenceChanged(in.u32("requestId"));
    }

    @Override
    public FrameType type() {
        return FrameType.PRESENCE_CHANGED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
    }
}
