package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Server: the response to a {@link ListDeferred} or a {@link CheckPrepared}.
 *
 * @param next where the next page begins; empty after the last page, and after a check
 */
public record DeferredListed(int requestId, String next, List<Item> items) implements Frame {
    private static final int MIN_ITEM_BYTES = 2 + 8 + 8 + 4 + 1 + MessageFormat.FIXED_BYTES;

    /**
     * One waiting message.
     *
     * @param queue the name of its queue, without the group
     * @param dueMs when it enters its queue if it is scheduled; when its owner is asked if it is prepared
     * @param checkCount how often its owner was asked before
     * @param parked whether it is prepared, and no owner is asked any more
     * @param message in wire form, with its {@link io.sluice.protocol.Deferral}; must not be moved
     */
    public record Item(String queue, long storedMs, long dueMs, int checkCount, boolean parked, ByteBuffer message) {}

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        String next = in.string("next");
        int count = in.count16("items", Receive.MAX_MESSAGES, MIN_ITEM_BYTES);
        List<Item> items = new ArrayList<>(count);
        for (int i = 0; i < count && in.problem() == null; i++) {
            items.add(new Item(
                    in.string("queue"),
                    in.i64("storedMs"),
                    in.i64("dueMs"),
                    in.u32("checkCount"),
                    in.u8("parked") != 0,
                    in.message()));
        }
        return new DeferredListed(requestId, next, List.copyOf(items));
    }

    @Override
    public FrameType type() {
        return FrameType.DEFERRED_LISTED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out.writeInt(requestId), next);
        out.writeShort(items.size());
        for (Item item : items) {
            BodyWriter.string(out, item.queue());
            out.writeLong(item.storedMs()).writeLong(item.dueMs());
            out.writeInt(item.checkCount()).writeBoolean(item.parked());
            out.writeBytes(item.message().duplicate());
        }
    }
}
