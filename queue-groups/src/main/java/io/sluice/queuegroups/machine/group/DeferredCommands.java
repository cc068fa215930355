package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PutScheduleCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.deferred.DeferredRuns;
import io.sluice.queuegroups.machine.queue.deferred.PreparedMessages;
import io.sluice.queuegroups.machine.queue.deferred.QueueDeferrals;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedules;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Accepts the scheduled and prepared messages of a publish, and applies the other commands that concern them. */
record DeferredCommands(GroupContext context, Queues queues) {
    private static final Rejection MALFORMED = new Rejection(ErrorCode.BAD_FRAME, "the deferral is malformed");

    private record Rejection(ErrorCode code, String message) {}

    /** Stores one message that has a deferral, and confirms or rejects it. */
    void defer(Queue queue, NewRun single, ByteBuffer entry, PublishOutcomes outcomes) {
        Deferral deferral = Deferral.of(entry, single.offset());
        if (deferral == null || !isWellFormed(deferral)) {
            outcomes.rejectNext(MALFORMED.code, MALFORMED.message);
            return;
        }
        boolean replaces = hasSchedule(entry, single);
        Rejection rejection =
                replaces ? checkPut(queue, deferral, single, entry) : check(queue, deferral, single, entry);
        if (rejection != null) {
            outcomes.rejectNext(rejection.code, rejection.message);
        } else if (replaces) {
            boolean replaced = put(queue, deferral, single, entry);
            queues.deferred()
                    .getOrCreate(queue.definition().queueId())
                    .rememberPut(outcomes.confirmScheduled(replaced), replaced);
        } else if (add(queue, deferral, single, entry, outcomes)) {
            outcomes.confirm(1);
        } else {
            String remedy = deferral.isPrepared()
                    ? "commit it or roll it back"
                    : context.shard().has(FormatFeature.SCHEDULES) ? "replace it, cancel it" : "cancel it";
            outcomes.rejectNext(
                    ErrorCode.ALREADY_EXISTS,
                    "a message with this id waits for queue "
                            + queue.definition().name() + " already: " + remedy + " first, or choose another id");
        }
    }

    /**
     * Stores and confirms all messages, or rejects them all, and returns which it did. Each must be scheduled. One
     * whose id is in use counts as stored.
     */
    boolean deferAll(Queue queue, List<NewRun> newRuns, ByteBuffer entry, PublishOutcomes outcomes) {
        List<NewRun> singles = NewRun.singles(newRuns, entry);
        for (NewRun single : singles) {
            Deferral deferral = Deferral.isIn(entry, single.offset()) ? Deferral.of(entry, single.offset()) : null;
            Rejection rejection = deferral == null || !isWellFormed(deferral) || deferral.isPrepared()
                    ? MALFORMED
                    : check(queue, deferral, single, entry);
            if (rejection != null) {
                outcomes.reject(singles.size(), rejection.code, rejection.message);
                return false;
            }
        }
        for (NewRun single : singles) {
            add(queue, Objects.requireNonNull(Deferral.of(entry, single.offset())), single, entry, outcomes);
        }
        outcomes.confirm(singles.size());
        return true;
    }

    private boolean hasSchedule(ByteBuffer entry, NewRun single) {
        return (MessageFormat.flags(entry, single.offset()) & MessageFormat.HAS_SCHEDULE) != 0
                && context.shard().has(FormatFeature.SCHEDULES);
    }

    /** Stores a message that has passed {@link #checkPut}, and returns whether it has replaced one. */
    private boolean put(Queue queue, Deferral deferral, NewRun single, ByteBuffer entry) {
        ScheduleSection section = Objects.requireNonNull(ScheduleSection.of(entry, single.offset()));
        queue.totals().markUsed();
        queues.scheduler().touch(queue);
        return queues.deferred()
                .getOrCreate(queue.definition().queueId())
                .put(DeferredRuns.of(single, entry, deferral, queue.definition()), deferral, section.repetition());
    }

    /** As {@link #check}, for a message with a {@link ScheduleSection}. */
    private @Nullable Rejection checkPut(Queue queue, Deferral deferral, NewRun single, ByteBuffer entry) {
        ScheduleSection section = ScheduleSection.of(entry, single.offset());
        if (section == null || section.problem(deferral) != null) {
            return MALFORMED;
        }
        QueueDefinition definition = queue.definition();
        String name = "queue " + definition.name();
        QueueDeferrals waiting = queues.deferred().find(definition.queueId());
        long hash = DeferredRuns.hashOf(deferral.id(), false);
        boolean repeats = section.repetition() != null;
        boolean isSchedule = waiting != null && waiting.schedules().find(hash) != null;
        if (repeats ? waiting != null && waiting.scheduled().has(hash) : isSchedule) {
            return new Rejection(
                    ErrorCode.ALREADY_EXISTS,
                    "a " + (repeats ? "scheduled message" : "repeating schedule") + " of " + name
                            + " has this id: cancel it first, or choose another id");
        } else if (repeats
                && !isSchedule
                && waiting != null
                && waiting.schedules().count() >= RepeatingSchedules.MAX_COUNT) {
            return new Rejection(
                    ErrorCode.QUOTA_EXCEEDED,
                    name + " has " + RepeatingSchedules.MAX_COUNT
                            + " repeating schedules: cancel some, or use another queue");
        }
        Rejection ofOccurrence = repeats ? checkOccurrence(definition, single, entry) : null;
        return ofOccurrence != null ? ofOccurrence : check(queue, deferral, single, entry);
    }

    /** An occurrence has two more headers than the stored message, and always the same other ones. */
    private static @Nullable Rejection checkOccurrence(QueueDefinition queue, NewRun single, ByteBuffer entry) {
        String header = queue.options().get(QueueOption.DEDUPE_HEADER);
        String dropped = "queue " + queue.name() + " would drop occurrences as duplicates: ";
        if (header.equals(Repetition.ID_HEADER) || header.equals(Repetition.DUE_HEADER)) {
            return new Rejection(ErrorCode.FORBIDDEN, dropped + "give it another dedupeHeader");
        } else if (MessageFormat.headerPosition(entry, single.offset(), header.getBytes(StandardCharsets.UTF_8)) >= 0) {
            return new Rejection(ErrorCode.FORBIDDEN, dropped + "remove the header " + header);
        } else if (queue.maxBytes() > 0
                && single.countedBytes() + ScheduleSection.OCCURRENCE_BYTES > queue.maxBytes()) {
            return new Rejection(
                    ErrorCode.TOO_LARGE,
                    "an occurrence would exceed the maxBytes of queue " + queue.name() + ": raise that limit");
        }
        return null;
    }

    /** Tells the sender of a retransmitted publish again which of its first messages have replaced others. */
    void resendPuts(ClientKey client, String producer, PublishCommand publish, int duplicateCount) {
        long sequence = publish.firstSequence();
        for (PublishCommand.Section section : publish.sections()) {
            QueueDeferrals waiting = queues.deferred().find(section.queueId());
            long end = Math.min(sequence + section.count(), publish.firstSequence() + duplicateCount);
            for (; sequence < end; sequence++) {
                Boolean replaced =
                        waiting == null ? null : waiting.hasReplaced(DeferredRuns.publishOf(producer, sequence));
                if (replaced != null) {
                    context.emit(client, new ShardEvent.Scheduled(client.sender(), sequence, replaced));
                }
            }
        }
    }

    private static boolean isWellFormed(Deferral deferral) {
        return deferral.timeMs() >= 0 && deferral.partition() >= Partitioner.ANY;
    }

    /** Returns false if a message with that id waits already. */
    private boolean add(Queue queue, Deferral deferral, NewRun single, ByteBuffer entry, PublishOutcomes outcomes) {
        boolean isNew = queues.deferred()
                .getOrCreate(queue.definition().queueId())
                .add(DeferredRuns.of(single, entry, deferral, queue.definition()), deferral, outcomes.keyName());
        if (isNew) {
            queue.totals().markUsed();
            queues.scheduler().touch(queue);
        }
        return isNew;
    }

    /** Finds what would keep the message from its queue later, while its publisher can still be told. */
    private @Nullable Rejection check(Queue queue, Deferral deferral, NewRun single, ByteBuffer entry) {
        QueueDefinition definition = queue.definition();
        String name = "queue " + definition.name();
        QueueDeferrals waiting = queues.deferred().find(definition.queueId());
        if (context.isSibling()) {
            return new Rejection(
                    ErrorCode.FORBIDDEN, "a scheduled or prepared message needs the plain name of " + name);
        } else if (LocalQueueIds.isLocal(definition.queueId())) {
            return new Rejection(
                    ErrorCode.FORBIDDEN,
                    name + " is temporary, and could end before a scheduled or prepared message: define it");
        } else if (deferral.partition() >= definition.partitions()) {
            return new Rejection(
                    ErrorCode.NOT_FOUND, name + " has only the partitions 0 to " + (definition.partitions() - 1));
        } else if (deferral.dueMs(context.nowMs()) - context.nowMs() > MessageValidator.MAX_DURATION_MS) {
            return new Rejection(
                    ErrorCode.BAD_FRAME, "the due time is more than ten years ahead: give milliseconds since 1970");
        } else if (definition.maxBytes() > 0 && single.countedBytes() > definition.maxBytes()) {
            return new Rejection(
                    ErrorCode.TOO_LARGE, "the message alone exceeds the maxBytes of " + name + ": raise that limit");
        } else if (deferral.isPrepared()
                && waiting != null
                && waiting.prepared().count() >= PreparedMessages.MAX_COUNT) {
            return new Rejection(
                    ErrorCode.QUOTA_EXCEEDED,
                    name + " has " + PreparedMessages.MAX_COUNT + " prepared messages: commit them or roll them back");
        }
        RejectReason why = queue.rejectReason(single, entry, false);
        return why == null ? null : new Rejection(why.code(), why.message(queue));
    }

    void apply(CommandReader command, MessageArea area, int firstOrdinal) {
        switch (command.type()) {
            case DECIDE -> decide(command);
            case PUT_SCHEDULE -> putSchedule(command, area, firstOrdinal);
            case ADVANCE_SCHEDULES -> advance(AdvanceSchedulesCommand.read(command.payload()));
            default -> checkPrepared(command);
        }
    }

    private void putSchedule(CommandReader command, MessageArea area, int firstOrdinal) {
        Queue queue = queues.find(PutScheduleCommand.read(command.payload()).queueId());
        ByteBuffer entry = command.entry();
        if (area.count() != 1) {
            throw new MalformedCommandException("the message of a PUT_SCHEDULE does not add up");
        } else if (queue == null) {
            context.fail(command, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
            return;
        }
        NewRun single = new MessageScanner(entry, area, firstOrdinal, context)
                .read(1, MessageFormat.flags(entry, area.position()), queue.definition())
                .getFirst();
        Deferral deferral = Deferral.of(entry, single.offset());
        Rejection rejection = deferral == null ? MALFORMED : checkPut(queue, deferral, single, entry);
        if (rejection != null) {
            context.fail(command, rejection.code, rejection.message);
        } else {
            respond(command, put(queue, Objects.requireNonNull(deferral), single, entry) ? 1 : 0);
        }
    }

    private void advance(AdvanceSchedulesCommand command) {
        Queue queue = queues.find(command.queueId());
        if (queue != null) {
            queues.deferred().advance(queue.definition(), command);
            queues.scheduler().touch(queue);
        }
    }

    private void decide(CommandReader command) {
        DecideCommand decide = DecideCommand.read(command.payload());
        Queue queue = queues.find(decide.queueId());
        if (queue == null) {
            context.fail(command, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
        } else {
            long before = queues.deferred().count(decide.queueId());
            DeferralOutcome outcome = queues.deferred().decide(queue.definition(), decide);
            boolean unchanged = queues.deferred().count(decide.queueId()) == before;
            respond(command, outcome.ordinal() | (unchanged ? DecideCommand.UNCHANGED : 0));
            queues.scheduler().touch(queue);
        }
    }

    private void checkPrepared(CommandReader command) {
        long taken = 0;
        long bit = 1;
        for (CheckPreparedCommand.Overdue each :
                CheckPreparedCommand.read(command.payload()).messages()) {
            Queue queue = queues.find(each.queueId());
            QueueDeferrals waiting = queues.deferred().find(each.queueId());
            if (queue != null && waiting != null) {
                long hash = DeferredRuns.hashOf(each.id(), true);
                taken |= waiting.prepared().check(hash, each.checkCount(), context.nowMs()) ? bit : 0;
                queue.markChanged();
            }
            bit <<= 1;
        }
        respond(command, taken);
    }

    private void respond(CommandReader command, long response) {
        context.emit(ClientKey.of(command), new ShardEvent.Decided(command.sender(), response));
    }
}
