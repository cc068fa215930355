package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: says whether a message with a {@link io.sluice.protocol.ScheduleSection} has replaced another one. Its
 * {@link Confirm} follows. A confirm that the shard repeats after it has forgotten this comes without the frame.
 */
public record Scheduled(int handle, long sequence, boolean replaced) implements Frame {
    static Frame read(BodyReader in) {
        return new Scheduled(in.u32("handle"), in.u64("sequence"), in.u8("replaced") != 0);
    }

    @Override
    public FrameType type() {
        return FrameType.SCHEDULED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeLong(sequence).writeBoolean(replaced);
    }
}
