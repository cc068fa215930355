package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;

/**
 * Applies the commands with which {@code ArchiveImport} restores the messages, counters and producers of an archive
 * into a group. They emit a response only if they are refused.
 */
record RestoreCommands(GroupContext context, Queues queues, Producers producers) {
    /** The command does not say which optional fields its messages have, so the scanner must check for all of them. */
    private static final int ANY_FLAGS = 0xFFFF;

    /**
     * Adds messages to a work queue. Refuses for other queue types, and if requeued messages would follow ready ones.
     */
    void restoreMessages(CommandReader command, MessageArea area, int firstOrdinal) {
        if (area.count() == 0) {
            throw new MalformedCommandException("messages of a RESTORE_MESSAGES do not add up");
        }
        RestoreMessagesCommand restore = RestoreMessagesCommand.read(command.payload());
        Queue queue = queues.find(restore.queueId());
        WorkBacklog backlog = queues.backlog(restore.queueId());
        if (queue == null || backlog == null) {
            refuseQueue(command);
        } else if (!backlog.archiveRestore().accepts(restore.state())) {
            context.fail(command, ErrorCode.CONFLICT, "returned messages must come before the queue has ready ones");
        } else {
            MessageScanner scanner = new MessageScanner(command.entry(), area, firstOrdinal, context);
            backlog.archiveRestore().add(restore, scanner.read(area.count(), ANY_FLAGS, queue.definition()));
            queues.scheduler().touch(queue);
        }
    }

    void restoreCounters(CommandReader command) {
        RestoreCountersCommand counters = RestoreCountersCommand.read(command.payload());
        WorkBacklog backlog = queues.backlog(counters.queueId());
        if (backlog != null) {
            backlog.archiveRestore().addCounters(counters);
            queues.scheduler().touch(counters.queueId());
        } else {
            refuseQueue(command);
        }
    }

    /** Restores a producer. Returns its epoch, which the group must never assign again, or 0 after a refusal. */
    int restoreProducer(CommandReader command) {
        RestoreProducerCommand restore = RestoreProducerCommand.read(command.payload());
        if (!producers.restore(Producer.restored(restore, context.nowMs()))) {
            context.fail(command, ErrorCode.ALREADY_EXISTS, "producer " + restore.name() + " exists already");
            return 0;
        }
        return restore.epoch();
    }

    private void refuseQueue(CommandReader command) {
        context.fail(command, ErrorCode.NOT_FOUND, "the queue does not exist, or is not a work queue");
    }
}
