package io.sluice.queuegroups.api;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a shard tells the gateway loop that a command came from. Immutable.
 *
 * <p>Events of one sender arrive in the order in which the machine made them. Events of other senders may overtake a
 * delivery whose bodies come from disk. Receiving one twice must be harmless.
 */
public sealed interface ShardEvent extends Effect {
    /**
     * The producer is open under {@code epoch}, and continues at {@code lastSequence + 1}. Everything up to
     * {@code lastSequence} has an outcome, which answers it if it is sent again. 0: the shard does not know this
     * producer.
     */
    record ProducerOpened(long sender, int epoch, long lastSequence) implements ShardEvent {}

    /** The producer was not opened: it belongs to the key of this name. */
    record ProducerOwned(long sender, String keyName) implements ShardEvent {}

    /** Another connection opened the same producer under a newer epoch. */
    record ProducerFenced(long sender, int epoch) implements ShardEvent {}

    /**
     * On disk on a majority: sequences {@code first..last}.
     *
     * @param firstOffset in its stream, if they are one batch with a stamp that is still remembered; else 0
     */
    record Confirmed(long sender, long firstSequence, long lastSequence, long firstOffset) implements ShardEvent {
        /** One without an offset. */
        public Confirmed(long sender, long firstSequence, long lastSequence) {
            this(sender, firstSequence, lastSequence, 0);
        }
    }

    /**
     * Logged, and on their way to other partitions. {@link Confirmed} or {@link Rejected} follows for each sequence,
     * perhaps after the outcomes of later ones. From format version 5 on.
     */
    record Forwarding(long sender, long firstSequence, long lastSequence) implements ShardEvent {}

    /**
     * Not stored, or under {@code INTERNAL} no longer known. {@link ErrorCode#usesSequence()} says whether the
     * sequences are used up.
     */
    record Rejected(long sender, long firstSequence, long lastSequence, ErrorCode code, String message)
            implements ShardEvent {
        public RefusalCause cause() {
            return RefusalCause.of(message);
        }
    }

    /** The consumer exists; deliveries of this epoch follow. @param bounds of what the queue keeps */
    record Subscribed(long sender, int epoch, boolean ordersByKey, QueueBounds bounds) implements ShardEvent {
        /** Of a queue without bounds. */
        public Subscribed(long sender, int epoch, boolean ordersByKey) {
            this(sender, epoch, ordersByKey, QueueBounds.NONE);
        }
    }

    /**
     * The consumer was taken over.
     *
     * @param subscription with which another partition would be entered for it
     * @param held what the client of a part has, by ascending tag. Messages behind the last one are sent again
     */
    record Resumed(Subscribed consumer, SubscriptionSpec subscription, List<Held> held) implements ShardEvent {
        /**
         * @param key see {@link KeyHashes#fold}; 0 if no message follows these when they return
         * @param failed whether they have failed before
         */
        public record Held(ClientTags tags, int key, long bytes, boolean failed) {
            /** In the partition; 0 if there is none. */
            public static long lastTag(List<Held> all) {
                return all.isEmpty() ? 0 : all.get(all.size() - 1).tags().lastTag();
            }
        }

        @Override
        public long sender() {
            return consumer.sender();
        }
    }

    /**
     * A consumer has had its oldest message for the queue's {@code ackTimeoutMs}. Only its gateway knows how long the
     * client has had it, and whether the client has an older one. This is repeated after each such time.
     */
    record AckOverdue(long sender, int epoch, long tag, long timeoutMs) implements ShardEvent {}

    /**
     * Messages checked out to a consumer.
     *
     * @param previousTag tag that comes before {@code firstTag} among what the consumer still has. A gateway that has
     *     not received it has lost a delivery, and asks for it ({@link ConsumerAsk})
     * @param firstTag tag of the first; a tag is given out once
     * @param count messages in {@code messages}
     * @param deliveryCount 1 for the first delivery
     * @param timestampMs machine time at which they were published
     * @param settledFrames number of the consumer's last settlement that was applied when this was made; messages that
     *     a later one returned may be among these
     * @param deadLetter where they come from, in a dead-letter queue; else null
     * @param firstOffset of the first in its stream; 0 in other forms
     * @param messages the messages in wire form, one after the other, exactly as published
     */
    record Delivered(
            long sender,
            int epoch,
            long previousTag,
            long firstTag,
            int count,
            int deliveryCount,
            long queueId,
            long timestampMs,
            long settledFrames,
            @Nullable DeadLetter deadLetter,
            ByteBuffer messages,
            long firstOffset,
            int failureCount)
            implements ShardEvent {
        /** Of a queue that is no stream. */
        public Delivered(
                long sender,
                int epoch,
                long previousTag,
                long firstTag,
                int count,
                int deliveryCount,
                long queueId,
                long timestampMs,
                long settledFrames,
                @Nullable DeadLetter deadLetter,
                ByteBuffer messages) {
            this(
                    sender,
                    epoch,
                    previousTag,
                    firstTag,
                    count,
                    deliveryCount,
                    queueId,
                    timestampMs,
                    settledFrames,
                    deadLetter,
                    messages,
                    0,
                    0);
        }

        /** Offset of the message with that tag; 0 outside a stream. */
        public long offsetOf(long tag) {
            return firstOffset == 0 ? 0 : firstOffset + tag - firstTag;
        }
    }

    /** Follows the {@link ConsumerState} that answers a SET_PREFETCH with this number, and has its last tag. */
    record PrefetchApplied(long sender, int epoch, int number, long lastTag) implements ShardEvent {}

    /**
     * Precedes the delivery of a suspect to one partition of a consumer. Its gateway keeps the other partitions'
     * messages away. It also precedes a partition's first delivery if that has failed before, so that it can go first.
     *
     * @param ownFailures those that count for {@code maxDeliveries}
     * @param aloneMs length of the trial if the client holds nothing else; 0 if it is no suspect
     */
    record OnTrial(long sender, int epoch, long tag, int ownFailures, long aloneMs, long besideOthersMs)
            implements ShardEvent {}

    /** This consumer's settlements up to {@code settledFrames} are applied. */
    record Settled(long sender, int epoch, long settledFrames) implements ShardEvent {}

    /**
     * What the shard knows of a consumer. It answers SET_PREFETCH and DETACH_CONSUMER, and a leader sends it if a
     * consumer does not move, so that lost messages are detected. It may overtake deliveries.
     *
     * @param lastTag last tag that is still checked out, 0 if none is
     * @param settledFrames last settlement applied
     * @param attached whether a connection holds it
     */
    record ConsumerState(
            long sender,
            int epoch,
            long lastTag,
            long settledFrames,
            int prefetchCount,
            long prefetchBytes,
            boolean attached)
            implements ShardEvent {}

    /**
     * The answer to a pull receive. Its messages are {@link Delivered} under these tags, before or after this event.
     *
     * @param subscriptionId of a topic; 0 in a work queue
     * @param parts by ascending tag; none: nothing came in time, or the request was given up
     */
    record Received(long sender, long subscriptionId, List<Part> parts) implements ShardEvent {
        /**
         * @param firstDeliveredMs machine time at which a pull receive got them first
         * @param firstPosition of the messages in their queue, which they keep as long as they are there
         */
        public record Part(long firstTag, int count, long firstDeliveredMs, long firstPosition) {}
    }

    /**
     * The settlements of a SETTLE_RECEIPTS are applied.
     *
     * @param gone indexes of those whose message was no longer leased to the client
     * @param acked messages that it acked
     */
    record ReceiptsSettled(long sender, BitSet gone, int acked) implements ShardEvent {}

    /** The producer does not belong to this sender (any more): the answer to CLOSE_PRODUCER. */
    record ProducerLeft(long sender) implements ShardEvent {}

    /**
     * This node's port noticed a newer leader of the shard: commands without an answer may be lost. Never on the wire;
     * {@code sender} is 0.
     */
    record LeaderChanged(int shard) implements ShardEvent {}

    /**
     * This node's port hears from the shard again, after a silence so long that the shard may have given up this
     * gateway. Never on the wire; {@code sender} is 0.
     */
    record ContactRegained(int shard) implements ShardEvent {}

    /** The shard's tenants share its log in another way than before. Never on the wire; {@code sender} is 0. */
    record SharingChanged(int shard, Sharing sharing) implements ShardEvent {}

    /** The consumer is gone (unsubscribed, queue deleted, group quarantined, grace over). */
    record ConsumerClosed(long sender, int epoch, ErrorCode code, String message) implements ShardEvent {}

    /**
     * A command other than PUBLISH was refused, or any command could not be logged ({@code UNAVAILABLE}). The outcome
     * of a PUBLISH is then unknown: it must be sent again under the same sequence.
     */
    record Failed(long sender, CommandType type, ErrorCode code, String message) implements ShardEvent {
        public RefusalCause cause() {
            return RefusalCause.of(message);
        }

        /** For clients. */
        public String explanation() {
            return RefusalCause.explain(message);
        }
    }

    /**
     * A memory shard was replaced, and knows no producer or consumer of before. Never on the wire; {@code sender} is 0.
     */
    record MemoryLost(int shard) implements ShardEvent {}

    /** The answer to CHANGE_ROUTING. */
    record RoutingApplied(long sender) implements ShardEvent {}

    /** The answer to a CHANGE_ROUTING that changed nothing, from format version 5 on. */
    record RoutingUnchanged(long sender) implements ShardEvent {}

    /** Mandatory messages of the transaction with this sequence reached no queue. Its confirm follows. */
    record Returned(long sender, long sequence, int firstIndex, int count) implements ShardEvent {}

    /**
     * The connection has a presence. {@link Settled} answers a change of it, and {@link ConsumerClosed} tells of its
     * loss.
     */
    record Claimed(long sender, long presenceId, boolean resumed, Map<String, String> state) implements ShardEvent {}

    /** A DECLARE is applied; see {@link io.sluice.protocol.frame.Declared}. */
    record Declared(long sender, boolean created, boolean local, long messages, int consumers, LocalQueueSpec spec)
            implements ShardEvent {}

    /** The answer to TRANSACT. */
    record Transacted(long sender, StepOutcome outcome) implements ShardEvent {}
}
