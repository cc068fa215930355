package io.sluice.queuegroups.machine.entry;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PutScheduleCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import java.nio.ByteBuffer;

/**
 * The part of an entry's buffer that contains the messages of one command.
 *
 * <p>Only this class decides which messages get ordinals, so that the machine and every other reader of an entry assign
 * the same ones. A command has no messages if its payload cannot be parsed, or if the lengths of its messages do not
 * add up. A command that the machine refuses for any other reason keeps its ordinals.
 *
 * @param position the position in the buffer of the first message
 * @param count the number of messages
 */
public record MessageArea(int position, int count) {
    static final MessageArea NONE = new MessageArea(0, 0);

    /** Returns whether commands of this type can have messages. The reason of a nack counts as a message. */
    public static boolean canHaveMessages(CommandType type, int flags) {
        return switch (type) {
            case PUBLISH, PUT_SCHEDULE, CLAIM, FORWARD, RELOCATE, INDEX_PAGE, IMPORT_MESSAGES, RESTORE_MESSAGES -> true;
            case SETTLE, SETTLE_RECEIPTS -> (flags & FailureReasons.FLAG) != 0;
            default -> false;
        };
    }

    /**
     * Returns the area of the reader's current command. Its count is 0 if the command has no messages or is malformed.
     */
    public static MessageArea of(CommandReader reader) {
        if (!canHaveMessages(reader.type(), reader.flags())) {
            return NONE;
        }
        try {
            return switch (reader.type()) {
                case PUBLISH -> of(reader, PublishCommand.read(reader.payload()));
                case PUT_SCHEDULE ->
                    scan(reader, PutScheduleCommand.read(reader.payload()).message(), 1);
                case CLAIM -> of(reader, ClaimCommand.read(reader.payload()));
                case FORWARD -> of(reader, ForwardCommand.read(reader.payload()));
                case INDEX_PAGE ->
                    scan(reader, IndexPageCommand.read(reader.payload()).message(), 1);
                case RELOCATE -> of(reader, RelocateCommand.read(reader.payload()));
                case IMPORT_MESSAGES -> of(reader, ImportMessagesCommand.read(reader.payload()));
                case RESTORE_MESSAGES -> of(reader, RestoreMessagesCommand.read(reader.payload()));
                case SETTLE -> of(reader, SettleCommand.read(reader.payload()).reasons());
                case SETTLE_RECEIPTS ->
                    of(reader, SettleReceiptsCommand.read(reader.payload()).reasons());
                default -> NONE;
            };
        } catch (MalformedCommandException e) {
            return NONE;
        }
    }

    private static MessageArea of(CommandReader reader, PublishCommand publish) {
        return publish.hasAllBytes() ? scan(reader, publish.messages(), publish.count()) : NONE;
    }

    private static MessageArea of(CommandReader reader, RelocateCommand relocate) {
        return scan(reader, relocate.messages(), MessageRange.messages(relocate.moves()));
    }

    private static MessageArea of(CommandReader reader, ImportMessagesCommand imported) {
        return scan(reader, imported.messages(), MessageRange.messages(imported.ranges()));
    }

    private static MessageArea of(CommandReader reader, RestoreMessagesCommand restore) {
        return scan(reader, restore.messages(), restore.count());
    }

    private static MessageArea of(CommandReader reader, ForwardCommand forward) {
        return scan(reader, forward.messages(), forward.count());
    }

    private static MessageArea of(CommandReader reader, ClaimCommand claim) {
        return scan(reader, claim.will(), claim.willCount());
    }

    private static MessageArea of(CommandReader reader, FailureReasons reasons) {
        return scan(reader, reasons.messages(), reasons.count());
    }

    private static MessageArea scan(CommandReader reader, ByteBuffer messages, long count) {
        int end = reader.payloadEnd();
        int start = end - messages.remaining();
        return containsExactly(reader.entry(), start, end, count) ? new MessageArea(start, (int) count) : NONE;
    }

    /**
     * Returns whether the bytes from {@code start} to {@code end} consist of exactly {@code count} messages. Checks
     * only their lengths, and not their fields.
     */
    public static boolean containsExactly(ByteBuffer bytes, int start, int end, long count) {
        int at = start;
        for (int i = 0; i < count; i++) {
            if (end - at < MessageFormat.FIXED_BYTES) {
                return false;
            }
            int length = bytes.getInt(at);
            if (length < MessageFormat.FIXED_BYTES - 4 || length > end - at - 4) {
                return false;
            }
            at += 4 + length;
        }
        return at == end;
    }
}
