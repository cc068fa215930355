package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Server: the answer to a {@link Browse}.
 *
 * @param next where to continue, also if there are no items; 0 at the end of the queue
 * @param items without receipts; their counts are those of past deliveries
 */
public record Browsed(int requestId, long next, List<Received.Item> items) implements Frame {
    static Frame read(BodyReader in) {
        return new Browsed(in.u32("requestId"), in.u64("next"), Received.readItems(in));
    }

    @Override
    public FrameType type() {
        return FrameType.BROWSED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeLong(next);
        Received.writeItems(items, false, out);
    }
}
