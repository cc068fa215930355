package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.CopySubscriptionCommand;
import io.sluice.queuegroups.api.command.CountReadsCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.api.command.EndSessionStateCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.ExpectLockoutCommand;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.LimitAbsentSessionsCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.api.command.MarkedCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.OutageCommand;
import io.sluice.queuegroups.api.command.PauseWorkCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.PutScheduleCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SetModeCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.api.command.StateHashCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a command is well-formed, without a machine. A leader checks each command that it is asked to log. A
 * replica checks an entry only if its machine has found a malformed command in it.
 *
 * <p><em>Invariants:</em> a leader logs only commands that pass this check. So a logged command that fails it was
 * written by a release with another layout, and a replica must stop at that command. Safe for any thread.
 */
public final class CommandCheck {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private CommandCheck() {}

    /** Returns why the command must not be logged, or null if it is well-formed. */
    public static @Nullable String problem(ShardCommand command) {
        if (!command.type().supports(command.layout(), command.flags())) {
            return command.type() + " has no layout " + command.layout() + " with flags " + command.flags();
        }
        ByteBuffer tail = command.tail();
        PayloadReader in = new PayloadReader(command);
        // Other commands are copied into one buffer. Only the messages of a PUBLISH are worth checking without a copy.
        if (tail.hasRemaining() && command.type() != CommandType.PUBLISH) {
            ByteBuffer whole = ByteBuffer.allocate(command.sizeBytes());
            command.writeTo(whole);
            in.set(whole, command.type(), command.flags(), ShardCommand.HEADER_BYTES, whole.limit());
        }
        return problem(command.type(), in, tail);
    }

    /** Describes the first malformed command of a log entry, with its number. Returns null if there is none. */
    public static @Nullable String problemIn(ByteBuffer entry) {
        CommandReader command = new CommandReader(entry);
        int number = 1;
        for (; command.next(); number++) {
            String problem = problem(command.type(), command.payload(), NOTHING);
            if (problem != null) {
                return "command " + number + ", of queue group " + command.groupId() + ": " + problem;
            }
        }
        return command.damaged() ? "command " + number + " is cut off" : null;
    }

    private static @Nullable String problem(CommandType type, PayloadReader in, ByteBuffer tail) {
        try {
            var unused = read(type, in, tail);
            return null;
        } catch (MalformedCommandException e) {
            return e.getMessage();
        }
    }

    /** Decodes the payload. This is a switch expression, so a new command type does not compile until it has a case. */
    private static Object read(CommandType type, PayloadReader in, ByteBuffer tail) {
        return switch (type) {
            case DEFINE_GROUP -> DefineGroupCommand.read(in);
            case DEFINE_QUEUE -> QueueDefinition.of(DefineQueueCommand.read(in));
            case DELETE_QUEUE -> DeleteQueueCommand.read(in);
            case DELETE_GROUP -> DeleteGroupCommand.read(in);
            case KEEP_DELETED -> SoftDeleteCommand.read(in);
            case PURGE_QUEUE -> PurgeQueueCommand.read(in);
            case REDRIVE -> RedriveCommand.read(in);
            case SEEK, ACK_OFFSETS, TRUNCATE, SET_FLOORS, DROP, EVICT_ACKED, TRANSACT, MARK, MARKED ->
                readForStream(type, in);
            case CHANGE_SUBSCRIPTION, KEEP_SUBSCRIPTION, COPY_SUBSCRIPTION, SET_MODE -> readForSubscription(type, in);
            case PICK_MESSAGES -> PickMessagesCommand.read(in);
            case RESTORE_MESSAGES, RESTORE_PRODUCER, RESTORE_COUNTERS -> readRestore(type, in);
            case OPEN_PRODUCER -> OpenProducerCommand.read(in);
            case CLOSE_PRODUCER -> CloseProducerCommand.read(in);
            case PUBLISH -> checkPublish(PublishCommand.read(in), tail);
            case SUBSCRIBE, UNSUBSCRIBE, SETTLE, TIME_OUT, SET_PREFETCH, DETACH_CONSUMER, ATTACH_CONSUMER ->
                readForConsumer(type, in);
            case GATEWAY_LOST -> GatewayLostCommand.read(in);
            case GATEWAY_SILENT -> GatewaySilentCommand.read(in);
            case SKIP_SEQUENCES -> checkSkip(SkipSequencesCommand.read(in));
            case RECEIVE -> ReceiveCommand.read(in);
            case SETTLE_RECEIPTS -> SettleReceiptsCommand.read(in);
            case COUNT_READS -> CountReadsCommand.read(in);
            case MOVE_LINK_CURSOR -> MoveLinkCursorCommand.read(in);
            case DECIDE, CHECK_PREPARED, PUT_SCHEDULE, ADVANCE_SCHEDULES -> readForDeferred(type, in);
            case CHANGE_ROUTING -> ChangeRoutingCommand.read(in);
            case CLAIM, CHANGE_PRESENCE, END_PRESENCE, LIMIT_ABSENT_SESSIONS, RESET_OFFSETS ->
                readForSessionState(type, in);
            case DECLARE -> DeclareCommand.read(in);
            case TICK, FAN_OUT -> checkEmpty(in);
            case SORT_LANES, PAUSE_WORK, INDEX_PAGE, RELOCATE -> readForBacklog(type, in);
            case OUTAGE, SUSPEND_GROUP, EXPECT_LOCKOUT, HOLD_EXPIRY -> readForPause(type, in);
            case FORGET_USAGE -> ForgetUsageCommand.read(in);
            case RAISE_VERSION -> RaiseVersionCommand.read(in);
            case STATE_HASH -> StateHashCommand.read(in);
            case EVICT_PRODUCERS -> EvictProducersCommand.read(in);
            case GRANT_UNACKED -> GrantUnackedCommand.read(in);
            case SET_LIMITS -> MachineLimits.read(in);
            case FORWARD -> checkForward(ForwardCommand.read(in));
            case FORWARDED -> ForwardedCommand.read(in);
            case SCREEN -> SelectorScanCommand.read(in);
            case HOLD_GROUP, LEAVE_GROUP, IMPORT_STATE, IMPORT_MESSAGES, ADOPT_GROUP, FORGET_IMPORT ->
                readMove(type, in);
        };
    }

    private static Object readForDeferred(CommandType type, PayloadReader in) {
        return switch (type) {
            case DECIDE -> DecideCommand.read(in);
            case CHECK_PREPARED -> CheckPreparedCommand.read(in);
            case ADVANCE_SCHEDULES -> AdvanceSchedulesCommand.read(in);
            default -> {
                PutScheduleCommand put = PutScheduleCommand.read(in);
                yield checkMessages(put, put.message(), 1);
            }
        };
    }

    private static Object readForPause(CommandType type, PayloadReader in) {
        return switch (type) {
            case OUTAGE -> OutageCommand.read(in);
            case SUSPEND_GROUP -> SuspendGroupCommand.read(in);
            case EXPECT_LOCKOUT -> ExpectLockoutCommand.read(in);
            default -> HoldExpiryCommand.read(in);
        };
    }

    private static Object readForBacklog(CommandType type, PayloadReader in) {
        return switch (type) {
            case SORT_LANES -> SortLanesCommand.read(in);
            case PAUSE_WORK -> PauseWorkCommand.read(in);
            case INDEX_PAGE -> checkPage(IndexPageCommand.read(in));
            default -> checkRelocate(RelocateCommand.read(in));
        };
    }

    private static Object readForConsumer(CommandType type, PayloadReader in) {
        return switch (type) {
            case SUBSCRIBE -> SubscribeCommand.read(in);
            case UNSUBSCRIBE -> UnsubscribeCommand.read(in);
            case SETTLE -> SettleCommand.read(in);
            case TIME_OUT -> TimeOutCommand.read(in);
            case SET_PREFETCH -> SetPrefetchCommand.read(in);
            case DETACH_CONSUMER -> DetachConsumerCommand.read(in);
            default -> AttachConsumerCommand.read(in);
        };
    }

    private static Object readForSessionState(CommandType type, PayloadReader in) {
        return switch (type) {
            case CLAIM -> checkClaim(ClaimCommand.read(in));
            case CHANGE_PRESENCE -> ChangeSessionStateCommand.read(in);
            case LIMIT_ABSENT_SESSIONS -> LimitAbsentSessionsCommand.read(in);
            case RESET_OFFSETS -> ResetOffsetsCommand.read(in);
            default -> EndSessionStateCommand.read(in);
        };
    }

    private static Payload readForSubscription(CommandType type, PayloadReader in) {
        return switch (type) {
            case CHANGE_SUBSCRIPTION -> ChangeSubscriptionCommand.read(in);
            case KEEP_SUBSCRIPTION -> SoftDeleteSubscriptionCommand.read(in);
            case SET_MODE -> SetModeCommand.read(in);
            default -> CopySubscriptionCommand.read(in);
        };
    }

    private static Payload readForStream(CommandType type, PayloadReader in) {
        return switch (type) {
            case SEEK -> SeekCommand.read(in);
            case ACK_OFFSETS -> AckOffsetsCommand.read(in);
            case TRUNCATE -> TruncateCommand.read(in);
            case SET_FLOORS -> SetFloorsCommand.read(in);
            case DROP -> DropCommand.read(in);
            case EVICT_ACKED -> EvictAckedCommand.read(in);
            case TRANSACT -> TransactCommand.read(in);
            case MARK -> MarkCommand.read(in);
            case MARKED -> MarkedCommand.read(in);
            default -> throw new IllegalArgumentException(type + " is not for a stream");
        };
    }

    private static Payload readRestore(CommandType type, PayloadReader in) {
        return switch (type) {
            case RESTORE_MESSAGES -> checkRestore(RestoreMessagesCommand.read(in));
            case RESTORE_PRODUCER -> RestoreProducerCommand.read(in);
            case RESTORE_COUNTERS -> RestoreCountersCommand.read(in);
            default -> throw new IllegalArgumentException(type + " is not for a restore");
        };
    }

    private static Payload readMove(CommandType type, PayloadReader in) {
        return switch (type) {
            case HOLD_GROUP -> HoldGroupCommand.read(in);
            case LEAVE_GROUP -> LeaveGroupCommand.read(in);
            case IMPORT_STATE -> ImportStateCommand.read(in);
            case IMPORT_MESSAGES -> checkImport(ImportMessagesCommand.read(in));
            case ADOPT_GROUP -> AdoptGroupCommand.read(in);
            case FORGET_IMPORT -> ForgetImportCommand.read(in);
            default -> throw new IllegalArgumentException(type + " is not for a move");
        };
    }

    private static PayloadReader checkEmpty(PayloadReader in) {
        in.end();
        return in;
    }

    private static Payload checkPublish(PublishCommand publish, ByteBuffer tail) {
        ByteBuffer messages = tail.hasRemaining() ? tail : publish.messages();
        long bytes = 0;
        for (PublishCommand.Section section : publish.sections()) {
            bytes += section.bytes();
        }
        if (bytes != messages.remaining() || bytes != publish.messages().remaining() + tail.remaining()) {
            throw new MalformedCommandException("PUBLISH: its messages have other bytes than its sections");
        }
        checkSequences(publish, publish.firstSequence(), publish.lastSequence());
        return checkMessages(publish, messages, publish.count());
    }

    private static Payload checkForward(ForwardCommand forward) {
        return checkMessages(forward, forward.messages(), forward.count());
    }

    private static Payload checkClaim(ClaimCommand claim) {
        return checkMessages(claim, claim.will(), claim.willCount());
    }

    private static Payload checkSkip(SkipSequencesCommand skip) {
        return checkSequences(skip, skip.firstSequence(), skip.lastSequence());
    }

    private static Payload checkPage(IndexPageCommand page) {
        return checkMessages(page, page.message(), 1);
    }

    private static Payload checkRelocate(RelocateCommand relocate) {
        return checkMessages(relocate, relocate.messages(), MessageRange.messages(relocate.moves()));
    }

    private static Payload checkImport(ImportMessagesCommand imported) {
        return checkMessages(imported, imported.messages(), MessageRange.messages(imported.ranges()));
    }

    private static Payload checkRestore(RestoreMessagesCommand restore) {
        return checkMessages(restore, restore.messages(), restore.count());
    }

    private static Payload checkSequences(Payload command, long first, long last) {
        if (first < 1 || last < first) {
            throw new MalformedCommandException(command.type() + ": sequences " + first + " to " + last);
        }
        return command;
    }

    private static Payload checkMessages(Payload command, ByteBuffer messages, long count) {
        if (!MessageArea.containsExactly(messages, messages.position(), messages.limit(), count)) {
            throw new MalformedCommandException(command.type() + ": its messages do not add up");
        }
        for (int at = messages.position(); at < messages.limit(); at += 4 + messages.getInt(at)) {
            MessageScanner.checkFields(messages, at, 4 + messages.getInt(at));
        }
        return command;
    }
}
