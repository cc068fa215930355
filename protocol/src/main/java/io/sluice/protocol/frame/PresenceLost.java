package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.ErrorCode;

/**
 * Server: the connection no longer has its presence in the group. Open changes get no answer. An adapter closes the
 * connection with its protocol's reason.
 *
 * @param code {@code ALREADY_EXISTS}: another connection took it over. {@code NOT_FOUND}: an operator ended it, or the
 *     group was deleted. {@code UNAVAILABLE}: the shard gave it up while this node was out of reach
 */
public record PresenceLost(String group, ErrorCode code, String message) implements Frame {
    static Frame read(BodyReader in) {
        return new PresenceLost(in.string("group"), in.code(), in.string("message"));
    }

    @Override
    public FrameType type() {
        return FrameType.PRESENCE_LOST;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, group);
        out.writeByte(code.wire());
        BodyWriter.text(out, message);
    }
}
