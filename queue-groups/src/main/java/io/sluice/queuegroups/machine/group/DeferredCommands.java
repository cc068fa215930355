package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitioner;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RejectReason;
import io.sluice.queuegroups.machine.queue.deferred.DeferredRuns;
import io.sluice.queuegroups.machine.queue.deferred.PreparedMessages;
import io.sluice.queuegroups.machine.queue.deferred.QueueDeferrals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Accepts the scheduled and prepared messages of a publish, and applies DECIDE and CHECK_PREPARED. */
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
        Rejection rejection = check(queue, deferral, single, entry);
        if (rejection != null) {
            outcomes.rejectNext(rejection.code, rejection.message);
        } else if (add(queue, deferral, single, entry, outcomes)) {
            outcomes.confirm(1);
        } else {
            String remedy = deferral.isPrepared() ? "commit it or roll it back" : "cancel it";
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

    void apply(CommandReader command) {
        if (command.type() == CommandType.DECIDE) {
            decide(command);
        } else {
            checkPrepared(command);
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
