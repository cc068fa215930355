package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: mandatory messages of a transaction reached no queue. The transaction is committed, and its {@link Confirm}
 * follows. A confirm that the shard had to repeat comes without this frame.
 *
 * @param firstIndex of these messages within the transaction, from 0
 */
public record Unrouted(int handle, long sequence, int firstIndex, int count) implements Frame {
    static Frame read(BodyReader in) {
        return new Unrouted(in.u32("handle"), in.u64("sequence"), in.u32("firstIndex"), in.u32("count"));
    }

    @Override
    public FrameType type() {
        return FrameType.UNROUTED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeLong(sequence).writeInt(firstIndex).writeInt(count);
    }
}
