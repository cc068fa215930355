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
 * An event that a shard sends to a gateway loop, usually in response to a command from that loop. Immutable.
 *
 * <p>The events of one sender arrive in the order in which the machine emitted them. Events of other senders may
 * overtake a delivery whose bodies are read from disk. Receiving an event twice must be harmless.
 *
 * <p>An {@code epoch} identifies one connection's use of a producer or consumer. The shard assigns a new epoch when
 * another connection takes over.
 */
public sealed interface ShardEvent extends Effect {
    /**
     * The response to OPEN_PRODUCER: the producer is open under {@code epoch}, and continues at
     * {@code lastSequence + 1}.
     *
     * @param lastSequence every sequence number up to this one has an outcome, with which the shard responds if the
     *     number is sent again; 0 if the producer is new to the shard
     */
    record ProducerOpened(long sender, int epoch, long lastSequence) implements ShardEvent {}

    /** The producer was not opened, because it belongs to the API key with this name. */
    record ProducerOwned(long sender, String keyName) implements ShardEvent {}

    /** Another connection opened the same producer under a newer epoch. */
    record ProducerFenced(long sender, int epoch) implements ShardEvent {}

    /**
     * The messages from {@code firstSequence} to {@code lastSequence} are on the disks of a majority of the replicas.
     *
     * @param firstOffset the first message's offset in its stream, if the messages are one batch whose producer stamp
     *     the shard still stores; otherwise 0
     */
    record Confirmed(long sender, long firstSequence, long lastSequence, long firstOffset) implements ShardEvent {
        /** Creates a confirm without an offset. */
        public Confirmed(long sender, long firstSequence, long lastSequence) {
            this(sender, firstSequence, lastSequence, 0);
        }
    }

    /**
     * The messages are logged, and are being forwarded to other partitions. {@link Confirmed} or {@link Rejected}
     * follows for each sequence number, possibly after the outcomes of later ones. Sent from format version 5 on.
     */
    record Forwarding(long sender, long firstSequence, long lastSequence) implements ShardEvent {}

    /**
     * The messages were not stored. With the code {@code INTERNAL}, their outcome is no longer known.
     * {@link ErrorCode#usesSequence()} returns whether their sequence numbers are used up.
     */
    record Rejected(long sender, long firstSequence, long lastSequence, ErrorCode code, String message)
            implements ShardEvent {
        public RefusalCause cause() {
            return RefusalCause.of(message);
        }
    }

    /**
     * The consumer exists, and the deliveries of this epoch follow.
     *
     * @param ordersByKey whether the queue delivers the messages of each message key in order
     * @param bounds the queue's limits on the messages that it stores
     * @param offset in a stream, the lowest offset that the subscription has not acked; otherwise 0, and after a
     *     takeover
     */
    record Subscribed(long sender, int epoch, boolean ordersByKey, QueueBounds bounds, long offset, ConsumerRole role)
            implements ShardEvent {
        /** Creates the event without an offset and a role. */
        public Subscribed(long sender, int epoch, boolean ordersByKey, QueueBounds bounds) {
            this(sender, epoch, ordersByKey, bounds, /* offset= */ 0, ConsumerRole.NONE);
        }

        /** Creates the event for a queue without limits. */
        public Subscribed(long sender, int epoch, boolean ordersByKey) {
            this(sender, epoch, ordersByKey, QueueBounds.NONE);
        }
    }

    /**
     * A consumer's role has changed. The shard repeats the event in its response to each {@link ConsumerAsk}.
     *
     * @param demotions how often the consumer has gone back from active to standing by in this epoch
     */
    record RoleChanged(long sender, int epoch, ConsumerRole role, int demotions) implements ShardEvent {
        public RoleChanged(long sender, int epoch, ConsumerRole role) {
            this(sender, epoch, role, /* demotions= */ 0);
        }
    }

    /**
     * The response to ATTACH_CONSUMER: the new connection has taken the consumer over.
     *
     * @param subscription the subscription with which the gateway would subscribe to a further partition for this
     *     consumer
     * @param held for a part of a merged consumer, the unacked messages that its client has received, by ascending
     *     tag. The shard sends the messages after the last of these again (the recorded effects of releases fix the
     *     names {@code held} and {@link Held})
     */
    record Resumed(Subscribed consumer, SubscriptionSpec subscription, List<Held> held) implements ShardEvent {
        /**
         * Adjacent unacked messages that the client has already received.
         *
         * @param key the hash of their message key (see {@link KeyHashes#fold}); 0 if requeuing them requeues no later
         *     message
         * @param failed whether the messages have failed before
         */
        public record Held(ClientTags tags, int key, long bytes, boolean failed) {
            /** Returns the partition's tag of the last message in the list, or 0 if the list is empty. */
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
     * A consumer's oldest message has been unacked for the queue's {@code ackTimeoutMs}. The gateway decides whether
     * the message has timed out: only it can determine how long the client has had the message, and whether the client
     * has an older one. The shard repeats the event after each further {@code ackTimeoutMs}.
     *
     * @param tag {@link #TIMED_OUT} in the response to a gateway's query about a consumer that has timed out
     */
    record AckOverdue(long sender, int epoch, long tag, long timeoutMs) implements ShardEvent {
        public static final long TIMED_OUT = 0;
    }

    /**
     * An ACK_OFFSETS has acked messages that were checked out to this consumer. Their tags and their offsets are
     * consecutive. The event can overtake their delivery, and is not repeated if it is lost.
     */
    record AckedElsewhere(long sender, int epoch, long firstTag, long firstOffset, int count) implements ShardEvent {}

    /**
     * Delivers messages that are checked out to a consumer, with their bodies.
     *
     * @param previousTag the consumer's last unacked tag before {@code firstTag}. A gateway that has not received that
     *     tag has lost a delivery, and requests it with a {@link ConsumerAsk}
     * @param firstTag the tag of the first message; a tag is never assigned twice
     * @param count the number of messages in {@code messages}
     * @param deliveryCount 1 for the first delivery
     * @param timestampMs the machine time at which the messages were published
     * @param settledFrames the number of the consumer's last settlement that was applied before this delivery. The
     *     delivery may include messages that a later settlement has requeued
     * @param deadLetter in a dead-letter queue, where the messages came from; otherwise null
     * @param messages the messages in wire format, one after the other, exactly as they were published
     * @param firstOffset the first message's offset in a stream; 0 in other queue types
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
        /** Creates a delivery without an offset and without failures, for a queue that is not a stream. */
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
                    /* firstOffset= */ 0,
                    /* failureCount= */ 0);
        }

        /** Returns the offset of the message with the given tag, or 0 if the queue is not a stream. */
        public long offsetOf(long tag) {
            return firstOffset == 0 ? 0 : firstOffset + tag - firstTag;
        }
    }

    /**
     * The SET_PREFETCH with this number is applied. The event follows the {@link ConsumerState} that responds to that
     * command, and has the same last tag.
     */
    record PrefetchApplied(long sender, int epoch, int number, long lastTag) implements ShardEvent {}

    /**
     * Announces the delivery of a suspect to one part of a merged consumer. The gateway then withholds the messages of
     * the other partitions from the client. The event also precedes a part's first delivery if that message has failed
     * before, so that the gateway can pass it on first.
     *
     * @param ownFailures the message's failures that count towards {@code maxDeliveries}
     * @param aloneMs the suspect timeout if the client has no other unacked message; 0 if the message is not a suspect
     * @param besideOthersMs the suspect timeout if the client has other unacked messages
     */
    record OnTrial(long sender, int epoch, long tag, int ownFailures, long aloneMs, long besideOthersMs)
            implements ShardEvent {}

    /**
     * The consumer's settlements up to the number {@code settledFrames} are applied. In the response to a change of a
     * session state, that number is the change's serial.
     */
    record Settled(long sender, int epoch, long settledFrames) implements ShardEvent {}

    /**
     * The shard's state of a consumer. It is the response to SET_PREFETCH and DETACH_CONSUMER. The leader also sends it
     * while a consumer makes no progress, so that the gateway can detect lost bus messages. It may overtake deliveries.
     *
     * @param lastTag the highest tag that is still checked out; 0 if there is none
     * @param settledFrames the number of the last applied settlement
     * @param attached whether the consumer has a connection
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
     * The response to a pull receive. The messages themselves arrive as {@link Delivered} with the same tags, before or
     * after this event.
     *
     * @param subscriptionId the subscription of a topic; 0 in a work queue
     * @param parts the messages, by ascending tag; empty if no message arrived in time, or if the request was cancelled
     */
    record Received(long sender, long subscriptionId, List<Part> parts) implements ShardEvent {
        /**
         * Received messages with consecutive tags.
         *
         * @param firstDeliveredMs the machine time at which a pull receive first got these messages
         * @param firstPosition the first message's position, which does not change while the message is in its queue
         */
        public record Part(long firstTag, int count, long firstDeliveredMs, long firstPosition) {}
    }

    /**
     * The settlements of a SETTLE_RECEIPTS are applied.
     *
     * @param gone the indexes of the settlements whose message was no longer leased to the client
     * @param acked the number of messages that the command acked
     */
    record ReceiptsSettled(long sender, BitSet gone, int acked) implements ShardEvent {}

    /** A DECIDE, CHECK_PREPARED or ACK_OFFSETS is applied. Each of those commands says what its response means. */
    record Decided(long sender, long response) implements ShardEvent {}

    /** The response to CLOSE_PRODUCER: the producer does not belong to this sender, or no longer does. */
    record ProducerLeft(long sender) implements ShardEvent {}

    /**
     * This node's port has noticed a newer leader of the shard, so commands without a response may be lost. The event
     * is never sent between nodes, and its {@code sender} is 0.
     */
    record LeaderChanged(int shard) implements ShardEvent {}

    /**
     * This node's port receives responses from the shard again, after a silence so long that the shard may have
     * declared this gateway lost. The event is never sent between nodes, and its {@code sender} is 0.
     */
    record ContactRegained(int shard) implements ShardEvent {}

    /** The shard's {@link Sharing} has changed. The event is never sent between nodes, and its {@code sender} is 0. */
    record SharingChanged(int shard, Sharing sharing) implements ShardEvent {}

    /**
     * The consumer no longer exists: for example, it unsubscribed, its queue was deleted, its group was quarantined, or
     * its grace period ended.
     */
    record ConsumerClosed(long sender, int epoch, ErrorCode code, String message) implements ShardEvent {}

    /**
     * A command other than PUBLISH was refused, or a command of any type could not be logged ({@code UNAVAILABLE}). The
     * outcome of a PUBLISH is then unknown, and the gateway must send it again with the same sequence numbers.
     */
    record Failed(long sender, CommandType type, ErrorCode code, String message) implements ShardEvent {
        public RefusalCause cause() {
            return RefusalCause.of(message);
        }

        /** Returns the text to show to clients. */
        public String explanation() {
            return RefusalCause.explain(message);
        }
    }

    /**
     * A memory shard was replaced, and all its earlier producers and consumers are lost. The event is never sent
     * between nodes, and its {@code sender} is 0.
     */
    record MemoryLost(int shard) implements ShardEvent {}

    /** The response to a successful CHANGE_ROUTING. */
    record RoutingApplied(long sender) implements ShardEvent {}

    /** The response to a CHANGE_ROUTING that changed nothing, from format version 5 on. */
    record RoutingUnchanged(long sender) implements ShardEvent {}

    /**
     * Mandatory messages of the transaction with this sequence number reached no queue. The transaction's confirm
     * follows.
     *
     * @param firstIndex the index of the first such message within the transaction
     */
    record Returned(long sender, long sequence, int firstIndex, int count) implements ShardEvent {}

    /** Says whether the message with this sequence number has replaced one under its id. Its confirm follows. */
    record Scheduled(long sender, long sequence, boolean replaced) implements ShardEvent {}

    /**
     * The response to CLAIM: the connection now owns a session state. {@link Settled} is the response to each change of
     * the state, and {@link ConsumerClosed} reports that the connection has lost the state.
     *
     * @param presenceId the id of the session state
     * @param resumed whether the connection continues an existing session state
     * @param state the entries of the session state
     */
    record Claimed(long sender, long presenceId, boolean resumed, Map<String, String> state) implements ShardEvent {}

    /**
     * The response to DECLARE; see {@link io.sluice.protocol.frame.Declared}.
     *
     * @param local whether the queue is a temporary queue
     */
    record Declared(long sender, boolean created, boolean local, long messages, int consumers, LocalQueueSpec spec)
            implements ShardEvent {}

    /** The response to TRANSACT. */
    record Transacted(long sender, StepOutcome outcome) implements ShardEvent {}
}
