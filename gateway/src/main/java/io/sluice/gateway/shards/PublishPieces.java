package io.sluice.gateway.shards;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Section;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts a PUBLISH command that is not atomic into smaller commands. When a shard has accepted only the first messages of
 * a command, {@link InFlightPublishes} sends the rest in such pieces.
 */
final class PublishPieces {
    private PublishPieces() {}

    /** Returns a copy of the command that contains only the messages in this range of sequence numbers. */
    static ShardCommand cut(ShardCommand whole, long firstSequence, long lastSequence) {
        PublishCommand publish = PublishCommand.read(new PayloadReader(whole));
        ByteBuffer messages = whole.tail();
        List<Section> sections = new ArrayList<>();
        long sequence = publish.firstSequence();
        int start = messages.position();
        int end = start;
        for (Section section : publish.sections()) {
            int count = 0;
            int bytes = 0;
            for (int i = 0; i < section.count() && sequence <= lastSequence; i++, sequence++) {
                int size = MessageFormat.sizeBytes(messages, end);
                end += size;
                if (sequence < firstSequence) {
                    start = end;
                } else {
                    count++;
                    bytes += size;
                }
            }
            if (count > 0) {
                sections.add(new Section(
                        section.queueId(), count, bytes, section.flags(), section.routing(), section.sessionState()));
            }
        }
        ShardCommand piece = new PublishCommand(
                        publish.epoch(), firstSequence, false, sections, messages.slice(start, end - start))
                .forShard();
        return new ShardCommand(
                whole.type(),
                whole.layout(),
                (whole.flags() & ~ShardCommand.FENCED) | piece.flags(),
                whole.tenantId(),
                whole.groupId(),
                whole.origin(),
                whole.sender(),
                piece.head(),
                piece.tail());
    }

    static boolean canCut(ShardCommand command) {
        return command.type() == CommandType.PUBLISH
                && !PublishCommand.read(new PayloadReader(command)).atomic();
    }
}
