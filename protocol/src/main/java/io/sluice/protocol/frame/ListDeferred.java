package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: lists the scheduled or the prepared messages of a queue. The response is {@link DeferredListed} or
 * {@link Failure}.
 *
 * @param maxMessages the server keeps it within 1 and its limit
 * @param queue {@code group/queue}
 * @param after empty for the first page, then {@link DeferredListed#next}
 */
public record ListDeferred(int requestId, boolean prepared, int maxMessages, String queue, String after)
        implements Frame {
    static Frame read(BodyReader in) {
        return new ListDeferred(
                in.u32("requestId"),
                in.u8("prepared") != 0,
                in.u32("maxMessages"),
                in.string("queue"),
                in.string("after"));
    }

    @Override
    public long neededFeatures() {
        return Features.DEFERRED_MESSAGES;
    }

    @Override
    public FrameType type() {
        return FrameType.LIST_DEFERRED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeBoolean(prepared).writeInt(maxMessages);
        BodyWriter.string(out, queue);
        BodyWriter.string(out, after);
    }
}
