package io.sluice.queuegroups.api.transaction;

import java.util.Map;

/**
 * The answer to a {@link TransactionStep}. Immutable.
 *
 * @param number of the latest transaction in the writer's epoch, from 1, unless the step's factory method says
 *     otherwise
 * @param entries only for {@link TransactionStep#readOffsets}
 */
public record StepOutcome(Status status, TransactionStep.Writer writer, long number, Map<String, String> entries) {

    /** Their ordinals travel between nodes. */
    public enum Status {
        DONE,
        /** The client must send its request again. */
        AGAIN,
        /** Another producer has taken over, or the transaction was aborted against this producer's will. */
        FENCED,
        /** The transactional id is unknown, or has another producer id. */
        UNKNOWN_PRODUCER,
        /** The transaction is not open, has ended otherwise, or does not include the consumer group. */
        WRONG_STATE,
        TOO_MANY_IDS,
        TOO_MANY_OPEN,
        TOO_MANY_OFFSETS,
        NO_HEAP,
        /** Another node coordinates the consumer group. */
        DEPOSED,
        /** See {@link TransactionPhase#TIMED_OUT}. */
        TIMED_OUT
    }

    public static StepOutcome of(Status status) {
        return new StepOutcome(status, TransactionStep.Writer.NONE, 0, Map.of());
    }

    /** For a step whose answer is only a number. */
    public static StepOutcome done(long number) {
        return new StepOutcome(Status.DONE, TransactionStep.Writer.NONE, number, Map.of());
    }
}
