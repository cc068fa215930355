package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.LocalQueueSpec;

/**
 * Server: a {@link Declare} is done, on disk on a majority.
 *
 * @param created whether this request made the queue
 * @param local false for a queue that the admin API defined
 * @param messages ready and delayed ones; after a purge or a deletion, those that there were
 * @param spec with which a local queue was made; of a defined queue it has only the option {@code form}
 */
public record Declared(int requestId, boolean created, boolean local, long messages, int consumers, LocalQueueSpec spec)
        implements Frame {
    private static final int CREATED = 1;
    private static final int LOCAL = 2;

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        int flags = in.u8("flags");
        return new Declared(
                requestId,
                (flags & CREATED) != 0,
                (flags & LOCAL) != 0,
                in.u64("messages"),
                in.u32("consumers"),
                PresenceFields.spec(in));
    }

    @Override
    public FrameType type() {
        return FrameType.DECLARED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeByte((created ? CREATED : 0) | (local ? LOCAL : 0));
        out.writeLong(messages).writeInt(consumers);
        PresenceFields.write(out, spec);
    }
}
