package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Server: messages checked out to a consumer, tags {@code firstTag … firstTag + count - 1}.
 *
 * @param deliveryCount 1 for the first delivery; the same for all of the frame
 * @param timestampMs when they were published
 * @param settledFrames number of the consumer's last ACK or NACK frame that was applied when they were given out: in a
 *     queue with order by key, a later NACK may have taken them back
 * @param deadLetter where they come from, in a dead-letter queue; else null
 * @param firstOffset of the first in its stream; 0 in other forms. On the wire it follows the messages, unless it is 0
 * @param failureCount earlier deliveries that failed. Unless it is 0, it follows the offset, which is then always sent
 * @param partition of the queue. Unless it is 0, it follows the failure count, which is then always sent
 * @param partitionTag of the first, in its partition; 0 unless the consumer reads several and can be resumed. Unless it
 *     is 0, it follows the partition, which is then always sent
 */
public record Deliver(
        int handle,
        long firstTag,
        int count,
        int deliveryCount,
        long timestampMs,
        long settledFrames,
        @Nullable DeadLetter deadLetter,
        ByteBuffer messages,
        long firstOffset,
        int failureCount,
        int partition,
        long partitionTag)
        implements Carrier {
    /** Without a partition's tag. */
    public Deliver(
            int handle,
            long firstTag,
            int count,
            int deliveryCount,
            long timestampMs,
            long settledFrames,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages,
            long firstOffset,
            int failureCount,
            int partition) {
        this(
                handle,
                firstTag,
                count,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                messages,
                firstOffset,
                failureCount,
                partition,
                /* partitionTag= */ 0);
    }

    /** Of a queue without partitions. */
    public Deliver(
            int handle,
            long firstTag,
            int count,
            int deliveryCount,
            long timestampMs,
            long settledFrames,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages,
            long firstOffset,
            int failureCount) {
        this(
                handle,
                firstTag,
                count,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                messages,
                firstOffset,
                failureCount,
                /* partition= */ 0);
    }

    /** Of messages that never failed. */
    public Deliver(
            int handle,
            long firstTag,
            int count,
            int deliveryCount,
            long timestampMs,
            long settledFrames,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages,
            long firstOffset) {
        this(
                handle,
                firstTag,
                count,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                messages,
                firstOffset,
                /* failureCount= */ 0);
    }

    /** Of a queue that is no stream. */
    public Deliver(
            int handle,
            long firstTag,
            int count,
            int deliveryCount,
            long timestampMs,
            long settledFrames,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages) {
        this(
                handle,
                firstTag,
                count,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                messages,
                /* firstOffset= */ 0,
                /* failureCount= */ 0);
    }

    /** @deprecated Name {@code settledFrames} and {@code deadLetter} too. */
    @Deprecated
    public Deliver(int handle, long firstTag, int count, int deliveryCount, long timestampMs, ByteBuffer messages) {
        this(handle, firstTag, count, deliveryCount, timestampMs, /* settledFrames= */ 0, null, messages);
    }

    /** Offset of the message with that tag; 0 outside a stream. */
    public long offsetOf(long tag) {
        return firstOffset == 0 ? 0 : firstOffset + tag - firstTag;
    }

    static Frame read(BodyReader in) {
        int handle = in.u32("handle");
        long firstTag = in.u64("firstTag");
        int count = in.u32("count");
        int deliveryCount = in.u32("deliveryCount");
        long timestampMs = in.i64("timestampMs");
        long settledFrames = in.u64("settledFrames");
        DeadLetter deadLetter = DeadLetterField.read(in);
        int bytes = in.u32("bytes");
        if ((long) count * MessageFormat.FIXED_BYTES > bytes) {
            in.fail("count is " + count + ", but there are only " + bytes + " bytes of messages");
        }
        ByteBuffer messages = in.view("messages", bytes);
        long firstOffset = in.optional64("firstOffset");
        return new Deliver(
                handle,
                firstTag,
                count,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                messages,
                firstOffset,
                in.optional32("failureCount"),
                in.optional32("partition"),
                in.optional64("partitionTag"));
    }

    /** What follows the messages. */
    void writeEnd(ByteBuf out) {
        boolean withPartition = partition != 0 || partitionTag != 0;
        boolean withFailures = failureCount != 0 || withPartition;
        if (firstOffset != 0 || withFailures) {
            out.writeLong(firstOffset);
        }
        if (withFailures) {
            out.writeInt(failureCount);
        }
        if (withPartition) {
            out.writeInt(partition);
        }
        if (partitionTag != 0) {
            out.writeLong(partitionTag);
        }
    }

    @Override
    public FrameType type() {
        return FrameType.DELIVER;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeLong(firstTag).writeInt(count).writeInt(deliveryCount);
        out.writeLong(timestampMs).writeLong(settledFrames);
        DeadLetterField.write(deadLetter, out);
        out.writeInt(messages.remaining());
    }
}
