package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A <em>run</em>: messages with consecutive delivery tags that the server delivered in one frame, still encoded, with
 * their delivery metadata.
 *
 * @param generation a number that increases whenever the consumer subscribes again; tags are valid only within it
 * @param settledFrames how many of this consumer's ACK and NACK frames, counted over all connections, the server had
 *     applied when it dispatched these messages
 * @param deadLetter the queue that dead letters came from, and the reason; null for other messages
 * @param messages the encoded messages, from position 0
 * @param firstOffset the offset of the first message in its stream; 0 for other queue types
 */
record DeliveredRun(
        long generation,
        long firstTag,
        int count,
        int deliveryCount,
        long timestampMs,
        long settledFrames,
        @Nullable DeadLetter deadLetter,
        ByteBuffer messages,
        long firstOffset,
        int partition) {
    /** Returns a run of the first message, without the bytes of the others. */
    DeliveredRun head() {
        return part(0, 1, messages.slice(0, HandlerRunner.skip(messages, 1)));
    }

    /** Returns a run of all messages but the first. */
    DeliveredRun tail() {
        return after(1);
    }

    /** Returns a run without the first {@code skippedCount} messages. */
    DeliveredRun after(int skippedCount) {
        int at = HandlerRunner.skip(messages, skippedCount);
        return part(skippedCount, count - skippedCount, messages.slice(at, messages.limit() - at));
    }

    long lastTag() {
        return firstTag + count - 1;
    }

    /** Returns a run of the first {@code firstCount} messages. */
    DeliveredRun first(int firstCount) {
        return part(0, firstCount, messages);
    }

    private DeliveredRun part(int skippedCount, int partCount, ByteBuffer bytes) {
        return new DeliveredRun(
                generation,
                firstTag + skippedCount,
                partCount,
                deliveryCount,
                timestampMs,
                settledFrames,
                deadLetter,
                bytes,
                firstOffset == 0 ? 0 : firstOffset + skippedCount,
                partition);
    }
}
