package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SequenceStep;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.PartitionOutboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import io.sluice.queuegroups.machine.transaction.TransactionBranches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends Kafka batches with a producer {@link Stamp} to the streams of one group, for {@link PublishCommands}. A batch
 * is stored completely or not at all, and in its producer's order. It is stored only once, as long as
 * {@link ProducerSequences} has the producer's {@link ProducerBatchHistory}.
 */
final class IdempotentBatches {
    private static final Refused OPEN_TRANSACTION =
            new Refused(ErrorCode.FORBIDDEN, "the producer has an open transaction: mark its batches as transactional");
    private static final Refused NO_TRANSACTION = new Refused(
            ErrorCode.ALREADY_EXISTS,
            "the transaction is not open: it has timed out or was aborted, or another producer has its id");

    private final GroupMachine group;
    private final Queues queues;
    private final ProducerSequences sequences;

    /** The reason for rejecting a batch. */
    private record Refused(ErrorCode code, String message) {}

    IdempotentBatches(GroupMachine group) {
        this.group = group;
        this.queues = group.queues();
        this.sequences = group.producers().sequences;
    }

    /**
     * Stores or rejects the batch. A duplicate of one of the last {@link Stamp#REMEMBERED_BATCHES} batches is confirmed
     * with the offset of the original. An older duplicate is rejected as out of order. So is a transactional batch
     * whose original belongs to an earlier Kafka transaction, which may have been aborted.
     *
     * @param digest identifies the batch's contents; see {@link ProducerSequences#digestOf}
     */
    void append(
            PublishCommands.Part batch,
            PublishCommand publish,
            long digest,
            CommandReader command,
            PublishOutcomes outcomes) {
        Stamp stamp = Objects.requireNonNull(publish.stamp());
        Queue queue = batch.queue();
        int count = batch.count();
        if (queue == null) {
            outcomes.reject(count, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
            return;
        }
        long queueId = queue.definition().queueId();
        GroupTransactions transactions = group.transactions();
        TransactionBranches branches =
                transactions != null && transactions.branches().isOpen(stamp) ? transactions.branches() : null;
        if (stamp.transactional() != (branches != null)) {
            Refused refused = stamp.transactional() ? NO_TRANSACTION : OPEN_TRANSACTION;
            outcomes.reject(count, refused.code, refused.message);
            return;
        }
        long duplicateOffset = sequences.offsetOf(queueId, stamp, count, digest);
        // A match with a batch of an earlier Kafka transaction is not a duplicate, since that batch may have been
        // aborted.
        if (duplicateOffset != 0 && (branches == null || branches.includes(stamp, queueId, duplicateOffset))) {
            outcomes.confirmAt(count, duplicateOffset);
            return;
        }
        SequenceStep step = publish.step();
        String conflict = step == null ? null : group.producers().conflict(step, command.origin());
        if (conflict != null) {
            outcomes.reject(count, ErrorCode.CONFLICT, conflict);
            return;
        }
        long firstOffset = store(queue, batch, stamp, command.entry(), outcomes);
        if (firstOffset != 0) {
            sequences.recordBatch(queueId, stamp, count, digest, firstOffset);
            if (branches != null) {
                branches.recordBatch(stamp, queueId, firstOffset, count);
            }
            if (step != null) {
                group.producers().take(step);
            }
            outcomes.confirmAt(count, firstOffset);
        }
    }

    /** Stores a batch that is no duplicate, and returns its first offset. Returns 0 if it rejects the batch. */
    private long store(
            Queue queue, PublishCommands.Part batch, Stamp stamp, ByteBuffer entry, PublishOutcomes outcomes) {
        int count = batch.count();
        queues.scheduler().touch(queue);
        Refused refused = checkQueue(queue, stamp, batch.newRuns(), entry);
        refused = refused == null ? checkOrderAndFreeCapacity(queue.definition().queueId(), stamp, count) : refused;
        if (refused != null) {
            outcomes.reject(count, refused.code, refused.message);
            return 0;
        }
        Check.same(
                count, queues.intake().offer(queue, batch.newRuns(), entry), "messages that a stream took of a batch");
        return nextOffset(queue) - count;
    }

    private static long nextOffset(Queue stream) {
        NamedSubscriptions subscriptions = Objects.requireNonNull(stream.namedSubscriptions());
        return subscriptions.topicSubscriptions().openUnfilteredList().ready.end();
    }

    /**
     * Returns why the queue cannot store the batch, whatever its sequence number is, or null if it can. The check for
     * capacity may remove old messages; see {@link Queue#tryFreeCapacityFor}.
     */
    private @Nullable Refused checkQueue(Queue queue, Stamp stamp, List<NewRun> newRuns, ByteBuffer entry) {
        QueueDefinition definition = queue.definition();
        if (!definition.isStream() || definition.dedupes() || PartitionOutboxes.anyForOtherPartition(queue, newRuns)) {
            return new Refused(
                    ErrorCode.FORBIDDEN,
                    "queue " + definition.name()
                            + " cannot number a batch: use one partition of a stream without dedupeHeader");
        }
        if (stamp.transactional() && ((TopicQueue) queue).hasFilteredLists()) {
            return new Refused(
                    ErrorCode.FORBIDDEN,
                    "stream " + definition.name() + " takes no transactions while it has filtered subscriptions"
                            + " from its time as a topic: delete them, and make them again");
        }
        if (queues.outboxes().has(definition.queueId()) || queues.uncommitted().isChangingForm(definition.queueId())) {
            return new Refused(
                    ErrorCode.THROTTLED, "stream " + definition.name() + " is changing its form; retry later");
        }
        if (queue.foundTooCostly()) {
            return new Refused(RejectReason.TOO_COSTLY.code(), RejectReason.TOO_COSTLY.message(queue));
        }
        // A batch may be larger than the stream's retention. It then evicts its own first messages.
        if (!queue.tryFreeCapacityFor(newRuns, entry)
                && !NewRun.singles(newRuns, entry).stream()
                        .allMatch(one -> queue.tryFreeCapacityFor(List.of(one), entry))) {
            return new Refused(
                    ErrorCode.QUOTA_EXCEEDED,
                    "a message exceeds the " + definition.maxBytes() + " bytes that stream " + definition.name()
                            + " retains: raise that bound");
        }
        return null;
    }

    /**
     * Returns why the batch may not follow the producer's earlier ones, or null if it may. For a producer without a
     * history, it also frees capacity for one by evicting idle histories of the tenant, and refuses if that fails.
     */
    private @Nullable Refused checkOrderAndFreeCapacity(long queueId, Stamp stamp, int count) {
        ProducerBatchHistory history = sequences.find(queueId, stamp);
        if (history == null && sequences.precedesEviction(queueId, stamp)) {
            // After an error about the order, clients would send the batch again under a new epoch by themselves.
            return new Refused(ErrorCode.FORBIDDEN, RefusalCause.EVICTED_PRODUCER.text());
        }
        if (history != null && stamp.epoch() < history.epoch) {
            return new Refused(
                    ErrorCode.ALREADY_EXISTS, "epoch " + history.epoch + " has replaced epoch " + stamp.epoch());
        }
        if (history != null && history.has(stamp, count)) {
            return new Refused(
                    ErrorCode.CONFLICT,
                    "other records were stored with sequence " + stamp.sequence() + " of epoch " + stamp.epoch()
                            + ": send these again with a new epoch or producer");
        }
        int expected = history != null && stamp.epoch() == history.epoch ? history.nextSequence() : 0;
        if (stamp.sequence() != expected && (history != null || !stamp.leads())) {
            return new Refused(
                    ErrorCode.CONFLICT, "sequence " + stamp.sequence() + " came where " + expected + " is due");
        }
        if (history == null && !sequences.ensureCapacity()) {
            return new Refused(
                    ErrorCode.THROTTLED,
                    group.context().shard().hasOverdraft()
                            ? "too many producers wrote within a minute (groups.maxProducerBytesPerTenant): use fewer"
                            : StateHeap.refusal("use fewer producers"));
        }
        return null;
    }
}
