package io.sluice.queuegroups.shard.memory;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.TransactionParts;

/** Keeps outboxes for other groups out of memory. A gateway may have admitted a transaction before its group moved. */
public final class TwinTransactions {
    private TwinTransactions() {}

    /** The command, or its rejection. A transaction that was committed before still gets its recorded outcome. */
    public static ShardCommand confine(ShardCommand command) {
        if (command.type() != CommandType.PUBLISH || !PublishCommand.isTransaction(command.flags())) {
            return command;
        }
        PublishCommand publish = PublishCommand.read(new PayloadReader(command));
        TransactionParts parts = publish.transaction();
        if (parts == null || parts.groupIds().stream().allMatch(groupId -> groupId == command.groupId())) {
            return command;
        }
        String why = "the queue group is in memory now, so it cannot publish to another one: keep both on disk";
        return new SkipSequencesCommand(
                        publish.epoch(), publish.firstSequence(), publish.firstSequence(), ErrorCode.FORBIDDEN, why)
                .from(command.tenantId(), command.groupId(), command.origin(), command.sender());
    }
}
