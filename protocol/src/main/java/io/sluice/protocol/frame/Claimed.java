package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.Map;

/**
 * Server: the connection has the presence.
 *
 * @param presenceId stays when the presence is resumed, and is never given to another one of the group
 * @param resumed whether it existed before
 * @param state as {@link ChangePresence} left it
 */
public record Claimed(int requestId, long presenceId, boolean resumed, Map<String, String> state) implements Frame {
    static Frame read(BodyReader in) {
        return new Claimed(in.u32("requestId"), in.u64("presenceId"), in.u8("resumed") != 0, PresenceFields.state(in));
    }

    @Override
    public FrameType type() {
        return FrameType.CLAIMED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeLong(presenceId).writeBoolean(resumed);
        PresenceFields.write(out, state);
    }
}
