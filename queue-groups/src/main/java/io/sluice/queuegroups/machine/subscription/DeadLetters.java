package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.store.Run;
import org.jspecify.annotations.Nullable;

/**
 * Moves messages between the queues of a group: to a dead-letter queue, and back in a redrive. A subscription reaches
 * the other queues only through this interface, which {@code DeadLetterPaths} implements.
 */
public interface DeadLetters {
    /**
     * Returns how many messages from the start of the run a dead-letter queue would accept. If that queue's overflow
     * policy is to drop its oldest messages, the capacity that this would free counts too. Returns 0 if the queue is
     * missing, soft-deleted, about to be deleted, or no work queue.
     */
    int capacity(long queueId, Run run);

    /** Returns whether a dead-letter queue would accept this much, possibly by dropping its oldest messages. */
    boolean canTake(long queueId, long messages, long bytes);

    /** Returns how many dead letters of the queue wait in the outbox for its dead-letter exchange. */
    long exchangeOutboxCount(QueueDefinition from);

    /**
     * Returns the id of the group's default dead-letter queue, and creates that queue if it is missing. It takes the
     * exhausted messages of queues without a dead-letter queue or exchange, as {@link ReturnedMessages} describes.
     */
    long findOrCreateDefaultQueue();

    /** Returns the name of a queue, even of a soft-deleted one, or an empty string if there is no such queue. */
    String name(long queueId);

    /** Returns where the messages came from and why, or null if they are not dead letters. */
    @Nullable
    DeadLetter describe(Run run);

    /**
     * Returns how many messages from the start of the run can be redriven without pushing others out of the
     * destination. Returns -1 if the run has no destination, or one that never accepts redriven messages, such as a
     * stream.
     *
     * @param toQueueId the id of a work queue, or 0 for the queue from which the messages came
     */
    int redriveCapacity(long toQueueId, Run run);

    /** Redrives the run, for which {@link #redriveCapacity} must have reported enough capacity. */
    void redrive(long toQueueId, Run run);

    /**
     * As {@link #redrive}, for a merge. Dead letters keep their origin, so that a later redrive can still return them,
     * unless the successor has become a topic.
     */
    void merge(long successorId, Run run);

    /**
     * Adds dead letters to the queue, which may drop its oldest messages for them. {@link #capacity} must have reported
     * enough capacity.
     */
    void accept(long queueId, Run run);

    /**
     * Adds the messages to an outbox, from which the leader later publishes them to their queue's dead-letter exchange.
     * The caller must still release its own reference to them.
     */
    void addToExchangeOutbox(QueueDefinition from, Run run, DeadLetterReason reason);

    /**
     * Returns whether redriven messages are still on their way to their partitions.
     *
     * @param toQueueId their destination, or 0 for any queue
     */
    default boolean isRedriving(long toQueueId) {
        return false;
    }
}
