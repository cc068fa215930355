package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: takes overdue prepared messages of an owner, in order to decide them. The response is {@link DeferredListed}
 * or {@link Failure}, and does not wait for a message.
 *
 * @param maxMessages the server keeps it within 1 and its limit
 */
public record CheckPrepared(int requestId, int maxMessages, String group, String owner) implements Frame {
    static Frame read(BodyReader in) {
        return new CheckPrepared(in.u32("requestId"), in.u32("maxMessages"), in.string("group"), in.string("owner"));
    }

    @Override
    public long neededFeatures() {
        return Features.DEFERRED_MESSAGES;
    }

    @Override
    public FrameType type() {
        return FrameType.CHECK_PREPARED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeInt(maxMessages);
        BodyWriter.string(out, group);
        BodyWriter.string(out, owner);
    }
}
