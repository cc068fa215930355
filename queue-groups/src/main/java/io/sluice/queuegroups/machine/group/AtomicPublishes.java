package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.group.PublishCommands.Part;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.routing.AtomicMessages;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks and stores a publish that is atomic within one group, for {@link PublishCommands}. Either all its messages are
 * stored and all its acks are applied, or the whole publish is rejected. {@link ShardTransaction} does the same across
 * the groups of a shard. Neither is a Kafka transaction. A {@link Part} has the messages for one queue.
 *
 * <p>The capacity checks change state even if the publish is then rejected: they remove expired or fully read messages
 * and expired deduplication ids, and touch the queues.
 */
record AtomicPublishes(GroupContext context, Queues queues) {
    private static final String STALE_RECEIPT =
            " of those to ack is no longer yours: it was settled before, its lease is over"
                    + " and somebody else got it or it left its queue, or its queue group went to another shard";

    /**
     * Stores all parts and applies the acks, or rejects everything. All checks, summed over the parts, come first. The
     * caller must finish the outcomes. Returns whether the parts were stored.
     */
    boolean storeAtomically(
            ClientKey client, PulledAcks acks, List<Part> parts, CommandReader command, PublishOutcomes outcomes) {
        int count = parts.stream().mapToInt(Part::count).sum();
        if (!checkAcks(acks, parts, outcomes)) {
            return false;
        }
        if (parts.stream().anyMatch(part -> part.queue() == null)) {
            outcomes.reject(count, ErrorCode.NOT_FOUND, PublishIntake.NO_QUEUE);
            return false;
        }
        if (!checkAcceptable(parts, command, count, outcomes)) {
            return false;
        }
        AtomicMessages atomicMessages = new AtomicMessages(queues, command.entry());
        atomicMessages.settlesIn(acks::concerns);
        parts.forEach(part -> atomicMessages.add(Objects.requireNonNull(part.queue()), part.newRuns()));
        AtomicMessages.Shortage shortage = atomicMessages.prepareAndCheck(0);
        if (shortage == null) {
            // The acks are still valid. The capacity check removed only expired messages that were not checked out, and
            // checkAcks refuses an ack of such a message.
            ack(client, acks);
            atomicMessages.store();
            outcomes.confirm(count);
        } else {
            new PublishIntake(context, queues).rejectAsFull(shortage.queue(), count, shortage.ids(), outcomes);
        }
        return shortage == null;
    }

    /**
     * Checks an atomic publish under format version 1. Returns whether all acks are valid and every part fits. If not,
     * rejects all messages. To free capacity, it may expire or dead-letter older messages, whatever the result is.
     */
    boolean checkVersion1(PulledAcks acks, List<Part> parts, ByteBuffer entry, PublishOutcomes outcomes) {
        // The acks are checked twice: to free capacity, a queue may dead-letter a live message whose lease has expired.
        return checkAcks(acks, parts, outcomes)
                && tryFreeCapacity(parts, entry, outcomes)
                && checkAcks(acks, parts, outcomes);
    }

    /** Returns whether the client can still ack all the messages that it names. If not, rejects all parts. */
    private static boolean checkAcks(PulledAcks acks, List<Part> parts, PublishOutcomes outcomes) {
        int staleNumber = acks.firstStale();
        if (staleNumber > 0) {
            int count = parts.stream().mapToInt(Part::count).sum();
            outcomes.reject(count, ErrorCode.CONFLICT, "nothing was stored: message " + staleNumber + STALE_RECEIPT);
        }
        return staleNumber == 0;
    }

    /** Applies the acks, and sends their number to the client unless it is 0. */
    void ack(ClientKey client, PulledAcks acks) {
        int acked = acks.apply();
        if (acked > 0) {
            context.emit(client, new ShardEvent.ReceiptsSettled(client.sender(), new BitSet(), acked));
        }
    }

    /**
     * Frees capacity in the queues, and returns whether every part then fits, including its deduplication ids. If one
     * does not, or its queue is missing, rejects all parts.
     */
    private boolean tryFreeCapacity(List<Part> parts, ByteBuffer entry, PublishOutcomes outcomes) {
        Map<Queue, List<NewRun>> all = new LinkedHashMap<>();
        int count = 0;
        for (Part part : parts) {
            count += part.count();
            if (part.queue() != null) {
                all.computeIfAbsent(part.queue(), queue -> new ArrayList<>())
                        .addAll(queues.deduplication().withoutDuplicates(part.queue(), part.newRuns(), entry));
            }
        }
        // Prepare all queues before checking any of them: the overflow of one queue may fill its dead-letter queue.
        all.forEach((queue, newRuns) -> {
            WorkBacklog backlog = queue.backlog();
            if (backlog != null) {
                backlog.freeCapacityBeforeCheck(newRuns);
            }
            queues.scheduler().touch(queue);
        });
        for (Part part : parts) {
            if (part.queue() == null) {
                outcomes.reject(count, ErrorCode.NOT_FOUND, PublishIntake.NO_QUEUE);
                return false;
            }
            List<NewRun> newRuns = all.getOrDefault(part.queue(), List.of());
            long messages = NewRun.messages(newRuns);
            if (!part.queue().tryFreeCapacityFor(newRuns, entry)
                    || !queues.deduplication().tryFreeIdCapacity(part.queue(), messages)) {
                new PublishIntake(context, queues).rejectAsFull(part.queue(), count, messages, outcomes);
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether no message of an atomic publish has a {@link RejectReason}. If one has, rejects the publish.
     * Parts without a queue are skipped.
     *
     * @param count the number of sequence numbers to reject
     */
    static boolean checkAcceptable(List<Part> parts, CommandReader command, int count, PublishOutcomes outcomes) {
        for (Part part : parts) {
            Queue queue = part.queue();
            if (queue == null || !PublishIntake.checksEachMessage(queue, command)) {
                continue;
            }
            for (NewRun single : NewRun.singles(part.newRuns(), command.entry())) {
                RejectReason why = queue.rejectReason(single, command.entry(), PublishIntake.isMandatory(command));
                if (why != null) {
                    outcomes.reject(count, why.code(), "nothing was stored: " + why.message(queue));
                    return false;
                }
            }
        }
        return true;
    }
}
