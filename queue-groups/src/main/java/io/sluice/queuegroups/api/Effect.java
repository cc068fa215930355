package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetter;
import io.sluice.queuegroups.api.transaction.ExtensionLimit;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a command led to, as data: a {@link ShardEvent}, which the leader passes on as it is, or something that it turns
 * into one. Immutable.
 *
 * <p>{@code sender} is the number that the origin gave to the producer, consumer or request.
 */
public sealed interface Effect
        permits ShardEvent,
                Effect.Deliver,
                Effect.Settled,
                Effect.Redriven,
                Effect.OutboxOpened,
                Effect.QueueDeleted,
                Effect.EndedUnused,
                Effect.TransactionTimedOut,
                Effect.Departed,
                Effect.LanesWanted {
    /** 0 if the effect is for no producer, consumer or request. */
    default long sender() {
        return 0;
    }

    /**
     * Messages checked out to a consumer: {@code count} messages of the log entry {@code index} from
     * {@code firstOrdinal} on, with ascending tags from {@code firstTag} on. Repeated, with the same tags, when a
     * client takes its consumer over.
     *
     * @param previousTag tag that comes before {@code firstTag} among what the consumer still has:
     *     {@code firstTag - 1}, or lower if those between are settled and the rest is repeated
     * @param deliveryCount 1 for the first delivery
     * @param timestampMs machine time of publishing
     * @param settledFrames number of the consumer's last settlement that was applied when this was made
     * @param bytes size of the messages in wire form, for accounting: exact for whole runs, else a share of the run's
     *     bytes
     * @param deadLetter where they come from, in a dead-letter queue; else null
     * @param firstOffset of the first in its stream; 0 in other forms
     */
    record Deliver(
            long sender,
            int epoch,
            long previousTag,
            long firstTag,
            int count,
            int deliveryCount,
            long queueId,
            long timestampMs,
            long index,
            int firstOrdinal,
            long settledFrames,
            long bytes,
            @Nullable DeadLetter deadLetter,
            long firstOffset,
            int failureCount)
            implements Effect {}

    /**
     * The consumer's settlements up to {@code settledFrames} are applied.
     *
     * @param acked messages that this one acked, 0 if it was applied before
     */
    record Settled(long sender, int epoch, long settledFrames, long acked) implements Effect {}

    /** So many messages go to another queue, or are dropped: for the node that asked for it. */
    record Redriven(long sender, long messages) implements Effect {}

    /** A queue went with so many messages in it: for the node that leads, not for a client. */
    record QueueDeleted(long tenantId, String queue, long messages) implements Effect {}

    /**
     * A local queue or a subscription ended for lack of use, with so many messages: for the node that leads.
     *
     * @param subscription empty for a queue, whose messages {@link QueueDeleted} counts
     */
    record EndedUnused(long tenantId, String queue, String subscription, long messages) implements Effect {}

    /**
     * One of Kafka's transactions was aborted after its timeout: for the node that leads.
     *
     * @param name the transactional id
     */
    record TransactionTimedOut(long tenantId, String name, int timeoutMs, ExtensionLimit limit) implements Effect {}

    /** An outbox got its first messages: for the forwarder of the node that leads. */
    record OutboxOpened(OutboxId id) implements Effect {}

    /** The leader is to read these messages, given by their positions, and to log their lanes. */
    record LanesWanted(
            long tenantId, long queueId, long controlIndex, String fairBy, SortedMap<Long, LanesWanted.Stored> messages)
            implements Effect {
        /** Messages next to each other in the log entry {@code index}. */
        public record Stored(long index, int firstOrdinal, int count) {}
    }

    /**
     * Messages of the log entry {@code index} became dead letters or were dropped: for a leader that traces.
     *
     * @param reason name of a {@link DropReason}, or of the reason of a dead letter
     */
    record Departed(
            long tenantId,
            long groupId,
            String queue,
            long index,
            int firstOrdinal,
            int count,
            boolean deadLetter,
            String reason)
            implements Effect {}
}
