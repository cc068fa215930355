package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: another node leads all that this connection uses. A client that moves there saves each message a hop.
 *
 * @param endpoint {@code host:port} of that node
 */
public record LeaderHint(String endpoint) implements Frame {
    static Frame read(BodyReader in) {
        return new LeaderHint(in.string("endpoint"));
    }

    @Override
    public FrameType type() {
        return FrameType.LEADER_HINT;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, endpoint);
    }
}
