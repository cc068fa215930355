package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive messages that the server delivered in one frame, with their delivery metadata.
 *
 * @param generation the generation of the subscription under which they were delivered
 * @param settledFrames the number of this consumer's last settlement frame, counted over all handles, that the server
 *     had applied when it dispatched these messages
 * @param deadLetter the origin of dead letters; null for other messages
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
