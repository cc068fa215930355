package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: reads ready messages of a queue and leaves them there; answered by {@link Browsed} or {@link Failure}.
 *
 * @param after 0 to begin, then {@link Browsed#next}
 * @param maxMessages to look at; the server keeps it within 1 and {@link Receive#MAX_MESSAGES}
 * @param queue {@code group/queue}
 * @param where a selector without XPATH, or empty
 */
public record Browse(int requestId, long after, int maxMessages, String queue, String where) implements Frame {
    static Frame read(BodyReader in) {
        return new Browse(
                in.u32("requestId"), in.u64("after"), in.u32("maxMessages"), in.string("queue"), in.string("where"));
    }

    @Override
    public long neededFeatures() {
        return Features.SUBSCRIPTION_OPTIONS;
    }

    @Override
    public FrameType type() {
        return FrameType.BROWSE;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeLong(after).writeInt(maxMessages);
        BodyWriter.string(out, queue);
        BodyWriter.string(out, where);
    }
}
