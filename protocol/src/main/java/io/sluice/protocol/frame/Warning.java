package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: the client has used an option that has no effect. The server sends each text once on a connection. Needs
 * {@link Features#WARNINGS}.
 *
 * @param message names the option and the remedy, for people
 */
public record Warning(String message) implements Frame {
    static Frame read(BodyReader in) {
        return new Warning(in.string("message"));
    }

    @Override
    public FrameType type() {
        return FrameType.WARNING;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, message);
    }
}
