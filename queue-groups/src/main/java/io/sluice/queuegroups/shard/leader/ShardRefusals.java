package io.sluice.queuegroups.shard.leader;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;

/** What a shard answers to commands that it does not take as they are. */
final class ShardRefusals {
    private ShardRefusals() {}

    /**
     * Uses up the sequences of a PUBLISH that is refused, through the log, so that the producer's numbering goes on
     * behind it.
     */
    static ShardCommand skip(ShardCommand publish, ErrorCode code, String message) {
        PublishCommand refused = PublishCommand.read(new PayloadReader(publish));
        return new SkipSequencesCommand(refused.epoch(), refused.firstSequence(), refused.lastSequence(), code, message)
                .from(publish.tenantId(), publish.groupId(), publish.origin(), publish.sender());
    }

    /** The command was not logged, or its outcome is unknown. */
    static ShardEvent failed(ShardCommand command, ErrorCode code, String message) {
        return new ShardEvent.Failed(command.sender(), command.type(), code, message);
    }
}
