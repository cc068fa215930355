package io.sluice.queuegroups.api;

import io.sluice.queuegroups.api.command.FailureReason;

/**
 * The reference by which the machine's state knows why a message last failed. The reason itself is in the log, as a
 * {@link FailureReason} in the form of a message (ADR 0315).
 *
 * @param index the log index of the entry that has the reason
 * @param ordinal the reason's number among the messages of that entry
 * @param bytes its size there
 * @param atMs the machine time of the nack
 */
public record FailureRef(long index, int ordinal, int bytes, long atMs) {
    /** The heap of one reference outside a sealed chunk. */
    public static final int HEAP_BYTES = 40;

    public FailureRef storedAt(long newIndex, int newOrdinal) {
        return new FailureRef(newIndex, newOrdinal, bytes, atMs);
    }
}
