package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: lists the repeating schedules of a queue. The response is {@link SchedulesListed} or {@link Failure}. The
 * fields are those of {@link ListDeferred}.
 */
public record ListSchedules(int requestId, int maxMessages, String queue, String after) implements Frame {
    static Frame read(BodyReader in) {
        return new ListSchedules(in.u32("requestId"), in.u32("maxMessages"), in.string("queue"), in.string("after"));
    }

    @Override
    public long neededFeatures() {
        return Features.SCHEDULES;
    }

    @Override
    public FrameType type() {
        return FrameType.LIST_SCHEDULES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeInt(maxMessages);
        BodyWriter.string(out, queue);
        BodyWriter.string(out, after);
    }
}
