package io.sluice.gateway.spi;

import io.sluice.protocol.DeadLetter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the deliveries and other events of a connection's open consumers. A <em>handle</em> is the number of a
 * consumer within its connection, and a <em>tag</em> is the number of a delivery within its consumer. <em>Confined
 * to:</em> the connection's event loop.
 */
public interface ConsumerListener {
    /**
     * Delivered messages with consecutive tags and the same delivery history.
     *
     * @param settledCount how many calls of {@link Operations#settle} the shard had applied when it delivered them
     * @param firstOffset the offset of the first message in a stream; 0 for other queue types
     * @param partitionTag the first tag within the partition; 0 unless the consumer reads several partitions and can be
     *     resumed
     */
    record Run(
            int handle,
            long firstTag,
            int count,
            int deliveryCount,
            long timestampMs,
            long settledCount,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages,
            long firstOffset,
            int failureCount,
            int partition,
            long partitionTag) {
        /** Returns a copy of this run for another consumer, or with its messages in another buffer. */
        public Run as(int newHandle, long tag, long settled, ByteBuffer buffer) {
            return as(newHandle, tag, settled, buffer, partitionTag);
        }

        public Run as(int newHandle, long tag, long settled, ByteBuffer buffer, long tagInPartition) {
            return new Run(
                    newHandle,
                    tag,
                    count,
                    deliveryCount,
                    timestampMs,
                    settled,
                    deadLetter,
                    buffer,
                    firstOffset,
                    failureCount,
                    partition,
                    tagInPartition);
        }

        public long offsetOf(long tag) {
            return firstOffset == 0 ? 0 : firstOffset + tag - firstTag;
        }
    }

    default void delivered(Run run) {}

    /**
     * Reports how many calls of {@link Operations#settle} the shard has applied. Requires the feature {@code SETTLED}.
     */
    default void settled(int handle, long count) {}

    /**
     * Reports that {@link Operations#ackOffsets} has acked deliveries of this consumer, whose tags and offsets are
     * consecutive. They may not have arrived yet. They count as unacked in the gateway until the link settles them too.
     * A consumer of several partitions gets no such report.
     */
    default void ackedElsewhere(int handle, long firstTag, long firstOffset, int count) {}

    /**
     * Reports that the message's ack is overdue, so the client should requeue it. Requires the feature
     * {@code OVERDUE_ACKS}.
     */
    default void ackOverdue(int handle, long tag) {}

    /**
     * Reports whether a consumer of a subscription in the mode {@code single} is active or on standby. It is called
     * after the consumer has opened, and at each change. A consumer of several partitions is active if it is active in
     * any of them. Requires the feature {@code ACTIVE_CONSUMER}.
     */
    default void activeChanged(int handle, boolean active) {}

    /**
     * Reports that the consumer has ended.
     *
     * @param why has the code {@code NOT_FOUND} after {@link Operations#unsubscribe}
     */
    default void consumerClosed(int handle, Refusal why) {}
}
