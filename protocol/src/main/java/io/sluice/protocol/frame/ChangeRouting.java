package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.RoutingChange;

/**
 * Client: changes the exchanges or bindings of a queue group. The answer is {@link RoutingChanged} or {@link Failure}.
 * It may overtake publishes that have no outcome yet.
 */
public record ChangeRouting(int requestId, String group, RoutingChange change) implements Frame {
    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        String group = in.string("group");
        try {
            return new ChangeRouting(requestId, group, RoutingChange.ofBytes(in.bytes("change")));
        } catch (IllegalArgumentException e) {
            in.fail("change: " + e.getMessage());
            return new ChangeRouting(requestId, group, new RoutingChange.FindExchange(""));
        }
    }

    @Override
    public FrameType type() {
        return FrameType.CHANGE_ROUTING;
    }

    @Override
    public long neededFeatures() {
        return Features.EXCHANGES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
        BodyWriter.string(out, group);
        BodyWriter.bytes(out, change.toBytes());
    }
}
