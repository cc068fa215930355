package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends live messages of one queue to the log again, so that their old segments can be reused. For those messages
 * that are still live when the command is applied, the state then refers to this entry.
 *
 * <p>Layout 1: {@code u64 queueId}, the old locations as in {@link MessageRange#write}, then the messages in the same
 * order. Layout 3 adds flag 1: {@code u16 count} and the ids of the other queues follow the ranges. Layout 6 adds flag
 * 2: the ranges may be in any order. Layout 7 adds flag 4: {@code u16 laneId} follows the other queues.
 *
 * @param moves the old locations, without overlaps; sorted by index and ordinal unless {@code inAnyOrder}
 * @param messages the messages in wire format
 * @param otherQueueIds other queues of the group that share some of these messages, and that will share the copies
 * @param laneId the lane whose ready messages get the copies, or {@link #WHOLE_QUEUE}. The lanes of a queue share their
 *     log entries, so a search of the whole queue would decode the runs of all lanes
 */
public record RelocateCommand(
        long queueId,
        List<MessageRange> moves,
        ByteBuffer messages,
        List<Long> otherQueueIds,
        boolean inAnyOrder,
        int laneId)
        implements Payload {
    public static final int WHOLE_QUEUE = -1;

    private static final int SHARED = 1;
    private static final int ANY_ORDER = 2;
    private static final int ONE_LANE = 4;

    public RelocateCommand(
            long queueId, List<MessageRange> moves, ByteBuffer messages, List<Long> otherQueueIds, boolean inAnyOrder) {
        this(queueId, moves, messages, otherQueueIds, inAnyOrder, WHOLE_QUEUE);
    }

    public RelocateCommand(long queueId, List<MessageRange> moves, ByteBuffer messages, List<Long> otherQueueIds) {
        this(queueId, moves, messages, otherQueueIds, /* inAnyOrder= */ false);
    }

    public RelocateCommand(long queueId, List<MessageRange> moves, ByteBuffer messages) {
        this(queueId, moves, messages, List.of());
    }

    @Override
    public int layout() {
        if (laneId != WHOLE_QUEUE) {
            return FormatFeature.CONSOLIDATED_LANES.since();
        }
        return inAnyOrder ? FormatFeature.INDEX_PAGES.since() : otherQueueIds.isEmpty() ? 1 : 3;
    }

    @Override
    public int flags() {
        return (otherQueueIds.isEmpty() ? 0 : SHARED)
                | (inAnyOrder ? ANY_ORDER : 0)
                | (laneId == WHOLE_QUEUE ? 0 : ONE_LANE);
    }

    @Override
    public CommandType type() {
        return CommandType.RELOCATE;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId);
        MessageRange.write(moves, out);
        if (!otherQueueIds.isEmpty()) {
            out.u16(otherQueueIds.size());
            otherQueueIds.forEach(out::i64);
        }
        if (laneId != WHOLE_QUEUE) {
            out.u16(laneId);
        }
    }

    @Override
    public ByteBuffer rest() {
        return messages;
    }

    public static RelocateCommand read(PayloadReader in) {
        long queueId = in.i64();
        boolean inAnyOrder = (in.flags() & ANY_ORDER) != 0;
        List<MessageRange> moves = MessageRange.read(in, inAnyOrder);
        List<Long> others = new ArrayList<>();
        for (int left = (in.flags() & SHARED) == 0 ? 0 : in.u16(); left > 0; left--) {
            others.add(in.i64());
        }
        int laneId = (in.flags() & ONE_LANE) == 0 ? WHOLE_QUEUE : in.u16();
        return new RelocateCommand(queueId, moves, in.rest(), others, inAnyOrder, laneId);
    }
}
