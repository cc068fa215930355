package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.store.Run;
import org.jspecify.annotations.Nullable;

/** The way to the other queues of a group: to dead-letter queues, and back. */
public interface DeadLetters {
    /** How many of the first messages that queue would take; 0 where there is none. */
    int room(long queueId, Run run);

    /** The group's queue for poison messages that have no other place. It is made if it is missing. */
    long defaultQueueId();

    /** The queue's name, empty where there is none. */
    String name(long queueId);

    /** From where the messages came to this queue, null if they are no dead letters. */
    @Nullable
    DeadLetter describe(Run run);

    /**
     * How many of the first messages would be taken so that none is dropped for them; -1 where they have nowhere to go.
     *
     * @param toQueueId of a work queue for them, 0 for where they came from
     */
    int free(long toQueueId, Run run);

    /** Gives that many there. */
    void takeBack(long toQueueId, Run run);

    /** Gives it messages for which it has room. */
    void accept(long queueId, Run run);

    /** Holds messages for the dead-letter exchange of their queue. The caller still has to release them. */
    void republish(QueueDefinition from, Run run, DeadLetterReason reason);

    /** Whether redriven messages have yet to reach their partitions. @param toQueueId 0 for any queue */
    default boolean isReturning(long toQueueId) {
        return false;
    }
}
