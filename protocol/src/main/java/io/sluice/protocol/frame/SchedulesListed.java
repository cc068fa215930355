package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.ScheduleStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Server: the response to a {@link ListSchedules}.
 *
 * @param next where the next page begins; empty after the last page
 */
public record SchedulesListed(int requestId, String next, List<Item> items) implements Frame {
    private static final int MIN_ITEM_BYTES = 5 * Long.BYTES + 1 + MessageFormat.FIXED_BYTES;

    /**
     * One repeating schedule.
     *
     * @param message in wire form, with its {@link io.sluice.protocol.ScheduleSection}; must not be moved
     */
    public record Item(long storedMs, ScheduleStatus status, ByteBuffer message) {}

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        String next = in.string("next");
        int count = in.count16("items", Receive.MAX_MESSAGES, MIN_ITEM_BYTES);
        List<Item> items = new ArrayList<>(count);
        for (int i = 0; i < count && in.problem() == null; i++) {
            items.add(new Item(in.i64("storedMs"), status(in), in.message()));
        }
        return new SchedulesListed(requestId, next, List.copyOf(items));
    }

    private static ScheduleStatus status(BodyReader in) {
        return new ScheduleStatus(
                in.u8("paused") != 0,
                in.i64("dueMs"),
                in.i64("lastDueMs"),
                in.i64("occurrenceCount"),
                in.i64("skippedCount"));
    }

    @Override
    public FrameType type() {
        return FrameType.SCHEDULES_LISTED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out.writeInt(requestId), next);
        out.writeShort(items.size());
        for (Item item : items) {
            ScheduleStatus status = item.status();
            out.writeLong(item.storedMs()).writeBoolean(status.paused());
            out.writeLong(status.dueMs()).writeLong(status.lastDueMs());
            out.writeLong(status.occurrenceCount()).writeLong(status.skippedCount());
            out.writeBytes(item.message().duplicate());
        }
    }
}
