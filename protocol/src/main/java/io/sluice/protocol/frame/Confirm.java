package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: these sequences are on disk on a majority.
 *
 * @param firstOffset in its stream, if they are one batch with a stamp; else 0. It is not on the wire
 */
public record Confirm(int handle, Ranges sequences, long firstOffset) implements Frame {
    /** One without an offset. */
    public Confirm(int handle, Ranges sequences) {
        this(handle, sequences, 0);
    }

    static Frame read(BodyReader in) {
        return new Confirm(in.u32("handle"), Ranges.read(in));
    }

    @Override
    public FrameType type() {
        return FrameType.CONFIRM;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle);
        sequences.write(out);
    }
}
