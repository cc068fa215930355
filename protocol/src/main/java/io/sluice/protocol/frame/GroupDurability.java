package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.Durability;

/** Server: what confirms of a group mean from now on. Sent when the connection first uses it, and after a change. */
public record GroupDurability(String group, Durability durability) implements Frame {
    static Frame read(BodyReader in) {
        return new GroupDurability(in.string("group"), Durability.ofWire(in.u8("durability")));
    }

    @Override
    public FrameType type() {
        return FrameType.DURABILITY;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, group);
        out.writeByte(durability.ordinal());
    }
}
