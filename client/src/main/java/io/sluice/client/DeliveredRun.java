package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Messages that came in one frame, checked.
 *
 * @param generation of the subscription they came under
 * @param settledFrames number of the last frame of this consumer, over all handles, that was applied when the server
 *     gave them out
 * @param deadLetter where they come from, in a dead-letter queue; else null
 * @param messages good messages in wire form, from position 0
 * @param firstOffset of the first in its stream; 0 in other forms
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
    /** Its first message, without the bytes of the others. */
    DeliveredRun head() {
        return part(0, 1, messages.slice(0, HandlerRunner.skip(messages, 1)));
    }

    /** All but its first message. */
    DeliveredRun tail() {
        return after(1);
    }

    /** All but so many of its first messages. */
    DeliveredRun after(int skippedCount) {
        int at = HandlerRunner.skip(messages, skippedCount);
        return part(skippedCount, count - skippedCount, messages.slice(at, messages.limit() - at));
    }

    long lastTag() {
        return firstTag + count - 1;
    }

    /** The first of its messages. */
    DeliveredRun first(int good) {
        return part(0, good, messages);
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
