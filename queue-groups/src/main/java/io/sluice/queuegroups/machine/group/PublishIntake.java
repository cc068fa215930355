package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.group.PublishCommands.Part;
import io.sluice.queuegroups.machine.queue.PartitionOutboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * Puts the new messages of a publish into the queues of one group, and records an outcome for each message.
 * {@link PublishCommands} passes them in, as one {@link Part} for each section of the publish. Some messages may be
 * stored and others rejected; {@link AtomicPublishes} has the checks for all-or-nothing publishes.
 */
record PublishIntake(GroupContext context, Queues queues) {
    static final String NO_QUEUE = RefusalCause.NO_QUEUE.text();

    /**
     * Evaluates the selectors that apply to the messages, and charges that work to the tenant. If the routing budget
     * runs out, or a queue or its partition's outbox is closed for now, removes all remaining messages from
     * {@code parts}. Returns the number of removed messages, which the caller must postpone or reject.
     */
    int evaluateSelectors(List<Part> parts, ByteBuffer entry, RoutingBudget budget) {
        int removed = 0;
        for (int i = 0; i < parts.size() && removed == 0; i++) {
            Queue queue = parts.get(i).queue();
            List<NewRun> allowed = queue == null
                    ? List.of()
                    : queues.intake().admit(budget, queue, parts.get(i).newRuns(), entry);
            if (budget.isExceeded()) {
                List<Part> rest = parts.subList(i, parts.size());
                int count = (int) NewRun.messages(allowed);
                boolean defers = parts.get(i).defers();
                removed = rest.stream().mapToInt(Part::count).sum() - count;
                rest.clear();
                if (count > 0) {
                    parts.add(new Part(queue, count, allowed, /* fenced= */ false, defers));
                }
            }
        }
        budget.charge();
        return removed;
    }

    /**
     * Stores each part in its queue, and confirms or rejects each message. A duplicate in a queue that deduplicates is
     * confirmed without being stored.
     */
    void store(List<Part> parts, CommandReader command, PublishOutcomes outcomes) {
        for (Part part : parts) {
            if (part.fenced()) {
                outcomes.reject(part.count(), ErrorCode.CONFLICT, SessionStateCommands.LOST_MESSAGE);
                continue;
            }
            if (part.queue() == null) {
                outcomes.reject(part.count(), ErrorCode.NOT_FOUND, NO_QUEUE);
                continue;
            }
            if (part.defers()) {
                storeOrDefer(part.queue(), part.newRuns(), command, outcomes);
                continue;
            }
            if (PartitionOutboxes.anyForOtherPartition(part.queue(), part.newRuns())) {
                storeByPartition(part.queue(), part.newRuns(), command, outcomes);
                continue;
            }
            if (checksEachMessage(part.queue(), command)) {
                storeEach(part.queue(), part.newRuns(), command, outcomes);
                continue;
            }
            int storedCount = queues.intake().offer(part.queue(), part.newRuns(), command.entry());
            outcomes.confirm(storedCount);
            if (storedCount < part.count()) {
                rejectAsFull(part.queue(), part.count() - storedCount, 1, outcomes);
            }
            queues.scheduler().touch(part.queue());
        }
    }

    /** Stores the messages one by one, since only some may have a deferral. */
    private void storeOrDefer(Queue queue, List<NewRun> newRuns, CommandReader command, PublishOutcomes outcomes) {
        DeferredCommands deferring = new DeferredCommands(context, queues);
        for (NewRun single : NewRun.singles(newRuns, command.entry())) {
            if (Deferral.isIn(command.entry(), single.offset())) {
                deferring.defer(queue, single, command.entry(), outcomes);
            } else {
                store(List.of(new Part(queue, 1, List.of(single))), command, outcomes);
            }
        }
    }

    /** Whether the publish requests the rejection of a message that no subscription of its topic matches. */
    static boolean isMandatory(CommandReader command) {
        return (command.payload().flags() & ShardCommand.MANDATORY) != 0;
    }

    /** Whether the queue must check each message separately, because it may reject one and accept the next. */
    static boolean checksEachMessage(Queue queue, CommandReader command) {
        return queue.definition().isState()
                || queue.foundTooCostly()
                || isMandatory(command) && queue.definition().form() == GroupForm.TOPIC;
    }

    /** Stores the messages one by one. Once a queue other than a state queue is full, rejects all the rest. */
    private void storeEach(Queue queue, List<NewRun> newRuns, CommandReader command, PublishOutcomes outcomes) {
        List<NewRun> singles = NewRun.singles(newRuns, command.entry());
        for (int i = 0; i < singles.size(); i++) {
            RejectReason why = queue.rejectReason(singles.get(i), command.entry(), isMandatory(command));
            if (why != null) {
                outcomes.rejectNext(why.code(), why.message(queue));
            } else if (queues.intake().offer(queue, List.of(singles.get(i)), command.entry()) == 1) {
                outcomes.confirm(1);
            } else if (queue.definition().isState()) {
                // A full state queue may still accept updates of other message keys, so the loop continues.
                queue.countFullRejection();
                outcomes.rejectNext(ErrorCode.QUOTA_EXCEEDED, fullMessage(queue));
            } else {
                rejectAsFull(queue, singles.size() - i, 1, outcomes);
                break;
            }
        }
        queues.scheduler().touch(queue);
    }

    /**
     * Stores messages of which some are addressed to other partitions. A full partition refuses the rest of its
     * messages, except in a state queue, while the other partitions continue. Partition 0, which is this queue, decides
     * for all of them whether a message has a {@link RejectReason}.
     */
    private void storeByPartition(Queue queue, List<NewRun> newRuns, CommandReader command, PublishOutcomes outcomes) {
        boolean checksEach = checksEachMessage(queue, command);
        BitSet full = new BitSet();
        for (NewRun each : checksEach ? NewRun.singles(newRuns, command.entry()) : newRuns) {
            RejectReason why = checksEach ? queue.rejectReason(each, command.entry(), isMandatory(command)) : null;
            if (why != null) {
                outcomes.rejectNext(why.code(), why.message(queue));
                continue;
            }
            int storedCount =
                    full.get(each.partition()) ? 0 : queues.intake().offer(queue, List.of(each), command.entry());
            int refusedCount = each.run().count() - storedCount;
            outcomes.confirm(storedCount);
            full.set(each.partition(), refusedCount > 0 && !queue.definition().isState());
            if (refusedCount > 0 && each.partition() == 0) {
                rejectAsFull(queue, refusedCount, 1, outcomes);
            } else if (refusedCount > 0) {
                queue.countFullRejection();
                outcomes.reject(
                        refusedCount, ErrorCode.QUOTA_EXCEEDED, PartitionOutboxes.fullMessage(queue, each.partition()));
            }
        }
        queues.scheduler().touch(queue);
    }

    /**
     * Rejects the next {@code count} sequence numbers, either because the queue is full or because the tenant has
     * reached its limit of deduplication ids. To tell which, it may remove the queue's expired ids.
     *
     * @param neededIds the number of deduplication ids that the failed attempt needed
     */
    void rejectAsFull(Queue queue, int count, long neededIds, PublishOutcomes outcomes) {
        if (queues.deduplication().tryFreeIdCapacity(queue, neededIds)) {
            queue.countFullRejection();
            outcomes.reject(count, ErrorCode.QUOTA_EXCEEDED, fullMessage(queue));
        } else {
            outcomes.reject(
                    count,
                    ErrorCode.THROTTLED,
                    "the tenant has reached its limit of message ids for deduplication ("
                            + context.limits().maxDedupeIdsPerTenant()
                            + "): publish more slowly, or lower dedupeWindowMs of"
                            + " queue " + queue.definition().name());
        }
    }

    private String fullMessage(Queue queue) {
        return fullMessage(queue.definition())
                + (queues.claims().isClaimed(queue) ? "; confirmed messages wait for its room" : "");
    }

    static String fullMessage(QueueDefinition definition) {
        if (definition.isStream()) {
            return "stream " + definition.name() + " retains less than this publish: maxMessages "
                    + definition.maxMessages() + ", maxBytes " + definition.maxBytes()
                    + " (0 for none); publish less at once, or raise the bound";
        }
        boolean deadLetters = definition.overflow() == OverflowPolicy.DEAD_LETTER;
        return "queue " + definition.name() + " is full: maxMessages " + definition.maxMessages() + ", maxBytes "
                + definition.maxBytes() + " (0 for none)"
                + (deadLetters ? ", and its dead-letter queue takes no more" : "")
                + (definition.isState() ? "; delete keys" : "; consume") + ", or raise the bound";
    }
}
