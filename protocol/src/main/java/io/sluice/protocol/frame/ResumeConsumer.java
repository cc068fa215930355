package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Client: takes over a consumer of the connection whose resume token CONNECT carried, on whichever node that was;
 * answered by {@link Subscribed} (tags go on), or by {@link Failure} with {@code NOT_FOUND} after the grace: then
 * subscribe again.
 *
 * @param consumerId from the {@link Subscribed} of the old connection
 * @param lastTag highest tag received; what was sent above it comes again under the same tags
 * @param prefetchCount as in {@link Subscribe}, in force from now on; 0 from a client that does not say what follows:
 *     it can't resume
 * @param prefetchBytes as in {@link Subscribe}
 * @param queue that the consumer reads, as {@code group/queue}
 * @param repeatedFrames nothing is delivered until so many ACK and NACK frames are applied under the new handle
 * @param received the last deliveries under the old handle, oldest first; null if none ever had a partition's tag
 */
public record ResumeConsumer(
        int requestId,
        long consumerId,
        long lastTag,
        int prefetchCount,
        int prefetchBytes,
        String queue,
        int repeatedFrames,
        @Nullable List<PartitionTags> received)
        implements Frame {
    /** For a client that does not note what it received. */
    public ResumeConsumer(
            int requestId,
            long consumerId,
            long lastTag,
            int prefetchCount,
            int prefetchBytes,
            String queue,
            int repeatedFrames) {
        this(requestId, consumerId, lastTag, prefetchCount, prefetchBytes, queue, repeatedFrames, null);
    }

    /** For a client that takes deliveries at once. */
    public ResumeConsumer(
            int requestId, long consumerId, long lastTag, int prefetchCount, int prefetchBytes, String queue) {
        this(requestId, consumerId, lastTag, prefetchCount, prefetchBytes, queue, /* repeatedFrames= */ 0);
    }

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        long consumerId = in.i64("consumerId");
        long lastTag = in.u64("lastTag");
        // The first clients ended here.
        return in.atEnd()
                ? new ResumeConsumer(requestId, consumerId, lastTag, /* prefetchCount= */ 0, /* prefetchBytes= */ 0, "")
                : new ResumeConsumer(
                        requestId,
                        consumerId,
                        lastTag,
                        in.u32("prefetchCount"),
                        in.u32("prefetchBytes"),
                        in.string("queue"),
                        in.atEnd() ? 0 : in.u32("repeatedFrames"),
                        in.atEnd() ? null : PartitionTags.read(in));
    }

    @Override
    public FrameType type() {
        return FrameType.RESUME_CONSUMER;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeLong(consumerId).writeLong(lastTag);
        out.writeInt(prefetchCount).writeInt(prefetchBytes);
        BodyWriter.string(out, queue);
        out.writeInt(repeatedFrames);
        if (received != null) {
            PartitionTags.write(received, out);
        }
    }
}
