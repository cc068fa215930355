package io.sluice.queuegroups.machine.transaction;

import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.util.Map;

/** Where the offsets of open transactions wait. A consumer group is named by the client id of its presence. */
public interface OffsetStage {
    /** By how many bytes that step would make the staged offsets grow. */
    long growth(TransactionStep step);

    StepOutcome.Status stage(TransactionStep step);

    /** Stores or forgets what the producer has staged. */
    void end(String consumerGroup, long producerId, boolean commit);

    /** See {@link TransactionStep#readOffsets}. */
    Map<String, String> read(TransactionStep step);
}
