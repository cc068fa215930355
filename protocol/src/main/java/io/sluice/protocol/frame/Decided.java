package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.DeferralOutcome;

/** Server: the response to a {@link Decide}. */
public record Decided(int requestId, DeferralOutcome outcome) implements Frame {
    static Frame read(BodyReader in) {
        return new Decided(in.u32("requestId"), in.ordinal("outcome", DeferralOutcome.values()));
    }

    @Override
    public FrameType type() {
        return FrameType.DECIDED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeByte(outcome.ordinal());
    }
}
