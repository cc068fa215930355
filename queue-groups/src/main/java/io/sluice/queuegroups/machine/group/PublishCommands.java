package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SequenceStep;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.machine.context.Advice;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the PUBLISH and SKIP_SEQUENCES commands of one group, and processes each sequence number of a producer
 * exactly once and in order.
 *
 * <p>Each sequence number gets one <em>outcome</em>: confirmed, or rejected with a reason. If a gateway retransmits a
 * sequence number, nothing is stored. The recorded outcome is sent again, or an error if it is no longer recorded. A
 * sequence number after a gap, or one that is <em>postponed</em>, gets no outcome and must be sent again. Messages are
 * postponed if the {@link RoutingBudget} runs out, or if their queue or its partition's outbox is closed for now.
 *
 * <p>New messages go to {@link PublishIntake}, {@link AtomicPublishes}, {@link IdempotentBatches} or
 * {@link RoutingCommands}, depending on the kind of publish.
 */
final class PublishCommands {
    private final GroupContext context;
    private final Queues queues;
    private final Producers producers;
    private final SessionStates sessionStates;
    private final IdempotentBatches batches;
    private final ForwardedPublishes forwarded;
    private final LinkCursors linkCursors;

    PublishCommands(GroupMachine group) {
        this.context = group.context();
        this.queues = group.queues();
        this.producers = group.producers();
        this.sessionStates = group.sessionStates();
        this.forwarded = group.forwarded();
        this.linkCursors = group.linkCursors();
        this.batches = new IdempotentBatches(group);
    }

    /**
     * The new messages of one {@link PublishCommand.Section}, which are addressed to one queue.
     *
     * @param queue null if the queue does not exist or is soft-deleted, or if {@code fenced} is true
     * @param newRuns the messages; empty if {@code queue} is null
     * @param fenced whether the messages require a session state that their connection has lost
     * @param defers whether some of the messages may be scheduled or prepared
     */
    record Part(@Nullable Queue queue, int count, List<NewRun> newRuns, boolean fenced, boolean defers) {
        Part(@Nullable Queue queue, int count, List<NewRun> newRuns) {
            this(queue, count, newRuns, /* fenced= */ false, /* defers= */ false);
        }
    }

    /**
     * Applies a PUBLISH. A {@link ShardTransaction} uses {@link #transactOnce} instead.
     *
     * @param area the messages of the command
     * @param firstOrdinal the ordinal of the first of those messages in the log entry
     * @param acks the pulled messages to ack together with the publish
     */
    void publish(CommandReader command, MessageArea area, int firstOrdinal, PulledAcks acks) {
        if (area.count() == 0) {
            throw new MalformedCommandException("messages of a PUBLISH do not add up");
        }
        ClientKey client = ClientKey.of(command);
        PublishCommand publish = PublishCommand.read(command.payload());
        long first = publish.firstSequence();
        long last = publish.lastSequence();
        checkSequences(first, last);
        Producer producer = validateProducer(client, command.type(), publish.epoch(), first, last);
        if (producer == null) {
            return;
        }
        int duplicateCount = (int) Math.min(last - first + 1, Math.max(0, producer.lastSequence() - first + 1));
        MessageScanner scanner = queues.partitions().scanner(command, area, firstOrdinal);
        List<Part> parts =
                publish.isRouted() ? List.of() : readParts(client.origin(), publish, scanner, duplicateCount);
        Stamp stamp = publish.stamp();
        long duplicateOffset = stamp == null || duplicateCount == 0
                ? 0
                : producers.sequences.offsetOf(
                        publish.sections().get(0).queueId(),
                        stamp,
                        duplicateCount,
                        producers.sequences.digestOf(publish, command.entry()));
        if (duplicateCount > 0 && publish.hasFlag(MessageFormat.HAS_SCHEDULE)) {
            new DeferredCommands(context, queues).resendPuts(client, producer.name(), publish, duplicateCount);
        }
        resendOutcomes(client, producer, first, first + duplicateCount - 1, duplicateOffset);
        if (first + duplicateCount <= last) {
            PublishOutcomes outcomes =
                    new PublishOutcomes(context, producers, client, producer, first + duplicateCount);
            boolean confirmEarly = (command.flags() & ShardCommand.EARLY_CONFIRM) != 0;
            forwarded.store(producer, publish, firstOrdinal, confirmEarly, () -> {
                if (publish.isRouted()) {
                    new RoutingCommands(context, queues, command).publish(publish, scanner, duplicateCount, outcomes);
                } else {
                    store(command, publish, parts, acks, outcomes);
                }
            });
        }
    }

    /** Stores the messages of a publish that names its queues, as opposed to one that exchanges route. */
    private void store(
            CommandReader command,
            PublishCommand publish,
            List<Part> parts,
            PulledAcks acks,
            PublishOutcomes outcomes) {
        ClientKey client = ClientKey.of(command);
        Stamp stamp = publish.stamp();
        LinkStep link = publish.link();
        SequenceStep step = publish.step();
        int count = parts.stream().mapToInt(Part::count).sum();
        RoutingBudget budget = new RoutingBudget(context, publish.atomic());
        PublishIntake intake = new PublishIntake(context, queues);
        AtomicPublishes atomic = new AtomicPublishes(context, queues);
        int postponed = intake.evaluateSelectors(parts, command.entry(), budget);
        if (publish.atomic() && postponed > 0) {
            outcomes.overBudget(count, budget);
        } else if (link != null) {
            storeForLink(command, link, parts, outcomes);
        } else if (stamp != null) {
            long digest = producers.sequences.digestOf(publish, command.entry());
            batches.append(parts.get(0), publish, digest, command, outcomes);
        } else if (step != null) {
            deferWithStep(command, step, parts.get(0), outcomes);
        } else if (publish.atomic() && context.shard().has(FormatFeature.SHARD_TRANSACTIONS)) {
            atomic.storeAtomically(client, acks, parts, command, outcomes);
        } else if (!publish.atomic() || atomic.checkVersion1(acks, parts, command.entry(), outcomes)) {
            atomic.ack(client, acks);
            intake.store(parts, command, outcomes);
            outcomes.postpone(postponed);
        }
        outcomes.finish();
    }

    /** Stores scheduled messages and raises the sequence number of their named producer, or does neither. */
    private void deferWithStep(CommandReader command, SequenceStep step, Part part, PublishOutcomes outcomes) {
        String conflict = producers.conflict(step, command.origin());
        if (part.queue == null) {
            outcomes.reject(part.count, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
        } else if (conflict != null) {
            outcomes.reject(part.count, ErrorCode.CONFLICT, conflict);
        } else if (new DeferredCommands(context, queues)
                .deferAll(part.queue, part.newRuns, command.entry(), outcomes)) {
            producers.take(step);
        }
    }

    /** Stores the batch of a link and moves its cursor, or does neither. */
    private void storeForLink(CommandReader command, LinkStep step, List<Part> parts, PublishOutcomes outcomes) {
        Queue queue = parts.get(0).queue();
        // The gateway finds the queue by its name, which another queue may have taken.
        String conflict = queue != null && queue.definition().queueId() != step.queueId()
                ? "the target queue of the link was replaced"
                : linkCursors.conflict(step);
        if (conflict != null) {
            outcomes.reject(parts.get(0).count(), ErrorCode.CONFLICT, conflict);
        } else if (new AtomicPublishes(context, queues)
                .storeAtomically(ClientKey.of(command), PulledAcks.NONE, parts, command, outcomes)) {
            linkCursors.take(step);
        }
    }

    /**
     * Runs a {@link ShardTransaction} if it has the producer's next sequence number. For an earlier sequence number, it
     * only resends the recorded outcome. It sends an error if {@link #validateProducer} fails.
     *
     * @param transaction must confirm, reject or postpone exactly one sequence number, however many messages it has
     */
    void transactOnce(CommandReader command, PublishCommand publish, Consumer<PublishOutcomes> transaction) {
        ClientKey client = ClientKey.of(command);
        long sequence = publish.firstSequence();
        checkSequences(sequence, sequence);
        Producer producer = validateProducer(client, command.type(), publish.epoch(), sequence, sequence);
        if (producer != null && sequence <= producer.lastSequence()) {
            resendOutcomes(client, producer, sequence, sequence, /* firstOffset= */ 0);
        } else if (producer != null) {
            PublishOutcomes outcomes = new PublishOutcomes(context, producers, client, producer, sequence);
            transaction.accept(outcomes);
            outcomes.finish();
        }
    }

    /** Applies a SKIP_SEQUENCES, which records sequence numbers as rejected so that they leave no gap. */
    void skip(CommandReader command) {
        ClientKey client = ClientKey.of(command);
        SkipSequencesCommand skip = SkipSequencesCommand.read(command.payload());
        long first = skip.firstSequence();
        long last = skip.lastSequence();
        checkSequences(first, last);
        Producer producer = validateProducer(client, command.type(), skip.epoch(), first, last);
        if (producer != null) {
            long lastDuplicate = Math.min(last, producer.lastSequence());
            resendOutcomes(client, producer, first, lastDuplicate, /* firstOffset= */ 0);
            if (lastDuplicate < last) {
                long from = Math.max(first, lastDuplicate + 1);
                PublishOutcomes outcomes = new PublishOutcomes(context, producers, client, producer, from);
                outcomes.reject(last - from + 1, skip.code(), skip.message());
                outcomes.finish();
            }
        }
    }

    private static void checkSequences(long first, long last) {
        if (first < 1 || last < first) {
            throw new MalformedCommandException("sequences " + first + " to " + last);
        }
    }

    /**
     * Returns the client's producer if the client has it open in this epoch, and the sequence numbers leave no gap.
     * Otherwise sends the client the reason, and returns null.
     */
    private @Nullable Producer validateProducer(ClientKey client, CommandType type, int epoch, long first, long last) {
        Producer producer = producers.find(client);
        if (producer == null) {
            // This must not reject the sequence numbers. Some of them may have been stored before the shard closed the
            // producer.
            String closed = "the producer is not open here: open it";
            context.fail(client, type, ErrorCode.NOT_FOUND, closed);
        } else if (!client.equals(producer.owner()) || producer.epoch() != epoch) {
            // This must not reject them either, because they may have been stored under the other epoch.
            context.emit(client, new ShardEvent.ProducerFenced(client.sender(), producer.epoch()));
        } else if (first > producer.lastSequence() + 1) {
            String gap = "sequence " + first + " came where " + (producer.lastSequence() + 1) + " is due";
            sendRejection(client, first, last, ErrorCode.OUT_OF_SEQUENCE, gap);
        } else {
            return producer;
        }
        return null;
    }

    /** Sends a rejection without recording it, so the sequence numbers are not used up. */
    private void sendRejection(ClientKey client, long first, long last, ErrorCode code, String message) {
        context.emit(client, new ShardEvent.Rejected(client.sender(), first, last, code, message));
    }

    /**
     * Resends the outcomes of sequence numbers that were processed before; nothing if {@code last < first}. Those whose
     * outcome is no longer recorded are reported as rejected with INTERNAL, although their messages may be stored.
     *
     * @param firstOffset the offset of the first message if this is a Kafka batch that its producer's history still
     *     records; otherwise 0
     */
    private void resendOutcomes(ClientKey client, Producer producer, long first, long last, long firstOffset) {
        long next = first;
        long floor = Math.min(last, producer.outcomeFloor());
        if (next <= floor) {
            String forgotten = Advice.OUTCOME_LOST.after(
                    "sent before; whether the message was stored is no longer recorded", context.shard());
            producers.sendOutcomes(
                    client,
                    producer,
                    next,
                    floor,
                    (sender, from, to) -> new ShardEvent.Rejected(sender, from, to, ErrorCode.INTERNAL, forgotten));
            next = floor + 1;
        }
        for (Producer.Range range : producer.rejected()) {
            if (range.last() < next || range.first() > last) {
                continue;
            }
            long from = Math.max(next, range.first());
            long to = Math.min(last, range.last());
            confirmAgain(client, producer, next, from - 1, /* firstOffset= */ 0);
            sendRejection(client, from, to, range.code(), RefusalCause.REJECTED_BEFORE.text());
            next = to + 1;
        }
        confirmAgain(client, producer, next, last, firstOffset);
    }

    private void confirmAgain(ClientKey client, Producer producer, long first, long last, long firstOffset) {
        producers.sendOutcomes(
                client,
                producer,
                first,
                last,
                (sender, from, to) -> new ShardEvent.Confirmed(sender, from, to, firstOffset));
    }

    /**
     * Reads all sections of the publish, so that a malformed message is detected before any state changes. Returns a
     * part for each section that has new messages.
     *
     * @param duplicateCount the number of leading messages that already have an outcome, and are skipped
     */
    private List<Part> readParts(long origin, PublishCommand publish, MessageScanner scanner, int duplicateCount) {
        int skip = duplicateCount;
        List<Part> parts = new ArrayList<>(publish.sections().size());
        for (PublishCommand.Section section : publish.sections()) {
            boolean fenced = section.sessionState() != 0
                    && sessionStates.idOf(new ClientKey(origin, section.sessionState())) == 0;
            Queue queue = fenced ? null : queues.find(section.queueId());
            int skipHere = Math.min(skip, section.count());
            scanner.skip(skipHere);
            skip -= skipHere;
            int newCount = section.count() - skipHere;
            if (queue == null) {
                scanner.skip(newCount);
            }
            if (newCount > 0) {
                List<NewRun> newRuns =
                        queue == null ? List.of() : scanner.read(newCount, section.flags(), queue.definition());
                boolean defers = section.defers() && context.shard().has(FormatFeature.DEFERRED_MESSAGES);
                parts.add(new Part(queue, newCount, newRuns, fenced, defers));
            }
        }
        return parts;
    }
}
