package io.sluice.queuegroups.shard.leader;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.machine.CommandCheck;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the refusals for commands that a shard does not log as they are. */
final class ShardRefusals {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRefusals.class);

    private ShardRefusals() {}

    /** Why no replica could read the command, or null. That is a bug of the node that made it, so it is reported. */
    static @Nullable String malformed(ShardCommand command) {
        String problem = CommandCheck.problem(command);
        if (problem == null) {
            return null;
        }
        LOG.warn(
                "a malformed command for queue group {} was refused: {}. This is a bug: report it with this" + " log",
                command.groupId(),
                problem);
        return "malformed command: " + problem;
    }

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
