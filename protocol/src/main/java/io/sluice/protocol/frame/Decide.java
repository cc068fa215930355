package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.Decision;
import io.sluice.protocol.FormatFeature;

/**
 * Client: cancels a scheduled message, or commits or rolls back a prepared one. The response is {@link Decided} or
 * {@link Failure}.
 *
 * @param queue {@code group/queue}
 * @param token random, and the same in each repeat of this decision, so that a late one spares a newer message
 */
public record Decide(int requestId, Decision decision, String queue, String id, long token) implements Frame {
    static Frame read(BodyReader in) {
        return new Decide(
                in.u32("requestId"),
                in.ordinal("decision", Decision.values()),
                in.string("queue"),
                in.string("id"),
                in.i64("token"));
    }

    @Override
    public long neededFeatures() {
        return decision.feature() == FormatFeature.SCHEDULES ? Features.SCHEDULES : Features.DEFERRED_MESSAGES;
    }

    @Override
    public FrameType type() {
        return FrameType.DECIDE;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeByte(decision.ordinal());
        BodyWriter.string(out, queue);
        BodyWriter.string(out, id);
        out.writeLong(token);
    }
}
