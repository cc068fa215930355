package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetter;
import io.sluice.queuegroups.api.transaction.ExtensionLimit;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An output of the machine: the result of applying a command, as data that the leader acts on. Immutable.
 *
 * <p>The leader sends a {@link ShardEvent} to a gateway unchanged. The records in this interface need more work. The
 * leader turns them into events, for example by adding the message bodies to a {@link Deliver}, or uses them itself.
 *
 * <p>In all effects, {@code sender} is the number that the {@link Origin} gave to the producer, consumer or request.
 */
public sealed interface Effect
        permits ShardEvent,
                Effect.Deliver,
                Effect.Settled,
                Effect.Redriven,
                Effect.OutboxOpened,
                Effect.SchedulesDue,
                Effect.QueueDeleted,
                Effect.EndedUnused,
                Effect.TransactionTimedOut,
                Effect.Departed,
                Effect.LanesWanted {
    /** Returns the number of the producer, consumer or request that receives the effect, or 0 if there is none. */
    default long sender() {
        return 0;
    }

    /**
     * Delivers messages that the machine has checked out to a consumer. The leader reads their bodies, and sends a
     * {@link ShardEvent.Delivered}. When a client takes its consumer over, the machine repeats the effect with the same
     * tags.
     *
     * <p>The messages are {@code count} adjacent ones in the log entry {@code index}, starting at {@code firstOrdinal}.
     * They have consecutive tags, starting at {@code firstTag}.
     *
     * @param previousTag the consumer's last unacked tag before {@code firstTag}. It is {@code firstTag - 1}, unless
     *     this delivery is a repeat and the tags in between are settled
     * @param deliveryCount 1 for the first delivery
     * @param timestampMs the machine time at which the messages were published
     * @param settledFrames the number of the consumer's last settlement that was applied before this effect
     * @param bytes the size of the messages in wire format, for accounting. It is exact for a whole run, and otherwise
     *     a share of the run's bytes
     * @param deadLetter in a dead-letter queue, where the messages came from; otherwise null
     * @param firstOffset the first message's offset in a stream; 0 in other queue types
     * @param failure why the message last failed, or null; {@code count} is then 1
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
            int failureCount,
            @Nullable FailureRef failure)
            implements Effect {}

    /**
     * Reports that the consumer's settlements up to the number {@code settledFrames} are applied.
     *
     * @param acked the number of messages that this command acked; 0 if the command was a repeat
     */
    record Settled(long sender, int epoch, long settledFrames, long acked) implements Effect {}

    /**
     * The numeric response to a command of a node. For a REDRIVE or PICK_MESSAGES, it is the number of messages that
     * move to another queue or are dropped. The payloads of FORWARD and TRUNCATE define their own responses.
     */
    record Redriven(long sender, long messages) implements Effect {}

    /** Reports to the leader, and to no client, that a queue was deleted with this number of messages in it. */
    record QueueDeleted(long tenantId, String queue, long messages) implements Effect {}

    /**
     * Reports to the leader that a temporary queue or a subscription was deleted because it was unused.
     *
     * @param subscription the subscription's name; empty for a queue, whose messages {@link QueueDeleted} counts
     * @param clientId the client id of the expired session that owned the subscription; otherwise empty
     * @param messages the number of messages that it still had
     */
    record EndedUnused(long tenantId, String queue, String subscription, String clientId, long messages)
            implements Effect {}

    /**
     * Reports to the leader that a Kafka transaction was aborted after its timeout.
     *
     * @param name the transactional id
     */
    record TransactionTimedOut(long tenantId, String name, int timeoutMs, ExtensionLimit limit) implements Effect {}

    /**
     * Asks the leader for the next due times of repeating schedules, since replicas may have different time-zone data.
     * It logs them as ADVANCE_SCHEDULES, once the tenant's limits admit the occurrences. The machine repeats the effect
     * until then.
     */
    record SchedulesDue(long tenantId, long queueId, long nowMs, List<SchedulesDue.Due> schedules) implements Effect {
        /**
         * One schedule.
         *
         * @param occurs whether an occurrence is due at {@code dueMs}. Otherwise the schedule was stored or resumed then
         * @param bytes the size of its message
         */
        public record Due(long hash, long revision, Recurrence recurrence, long dueMs, boolean occurs, long bytes) {}
    }

    /** Reports to the leader's forwarder that an outbox has received its first messages. */
    record OutboxOpened(OutboxId id) implements Effect {}

    /**
     * Requests the lanes of messages, since the machine cannot read headers. The leader reads the header {@code fairBy}
     * of each message, and logs the result as SORT_LANES.
     *
     * @param controlIndex identifies the queue definition that named the header
     * @param messages the locations of the messages, by their position in the queue
     */
    record LanesWanted(
            long tenantId, long queueId, long controlIndex, String fairBy, SortedMap<Long, LanesWanted.Stored> messages)
            implements Effect {
        /** The location of adjacent messages in the log entry {@code index}. */
        public record Stored(long index, int firstOrdinal, int count) {}
    }

    /**
     * Reports that messages were dead-lettered or dropped, so that the leader can trace them. They are {@code count}
     * adjacent messages in the log entry {@code index}.
     *
     * @param reason the name of a {@link DropReason}, or of the dead-letter reason if {@code deadLetter} is true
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
