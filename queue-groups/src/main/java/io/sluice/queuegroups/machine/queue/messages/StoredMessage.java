package io.sluice.queuegroups.machine.queue.messages;

import io.sluice.protocol.DeadLetter;
import io.sluice.queuegroups.api.FailureRef;
import org.jspecify.annotations.Nullable;

/**
 * One message that a peek has found: its location in the log, and its delivery history. For a dead letter, the
 * deliveries and failures include those in the queue that it came from.
 *
 * @param peekIndex the number after which the next peek can continue; {@code PeekList} defines it. See
 *     {@link io.sluice.queuegroups.api.InspectedMessage#place}
 * @param index the index of the log entry that contains the message
 * @param bytes its size, estimated as the average of its run
 * @param expiryMs when the message expires if no pause applies, or 0 for never
 * @param deadLetter the queue from which it was dead-lettered and why, or null if it is no dead letter
 * @param failure why it last failed, or null if no consumer gave a reason
 */
public record StoredMessage(
        long peekIndex,
        long index,
        int ordinal,
        long bytes,
        int deliveries,
        int failures,
        long publishedMs,
        long expiryMs,
        @Nullable DeadLetter deadLetter,
        @Nullable FailureRef failure) {}
