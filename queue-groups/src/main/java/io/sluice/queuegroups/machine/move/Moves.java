package io.sluice.queuegroups.machine.move;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.MoveStatus.Stage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.GroupState;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand.Step;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PinTable;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.store.UnreadablePageException;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that move groups out of this shard or into it, and stores the state of those moves. The source
 * shard's leader sends these commands to both shards; see {@code GroupMove}.
 *
 * <p>A move has these stages:
 * <ol>
 *   <li>The group's messages are copied to the target shard while the group stays in service.
 *   <li>The source shard <em>holds</em> the group, which then does not change. The remaining messages and the group's
 *       image are copied.
 *   <li>The source shard <em>seals</em> the hold. From then on, the target shard's log decides whether that shard
 *       adopts the group or discards the copy.
 *   <li>The source shard removes the group if it was adopted, and otherwise lifts the hold.
 * </ol>
 *
 * <p>The moves of one group have ascending ids. The outcome of the last move that ended in this shard is stored. So a
 * late command changes nothing: it is refused, unless it belongs to that move and agrees with its outcome.
 */
public final class Moves implements MoveQueries {
    private static final Stage[] STAGES = Stage.values();

    private final ShardContext shardContext;
    private final Groups groups;
    private final Long2ObjectLinkedOpenHashMap<Hold> holds = new Long2ObjectLinkedOpenHashMap<>(2);
    private final Long2ObjectLinkedOpenHashMap<IncomingGroup> incomingGroups = new Long2ObjectLinkedOpenHashMap<>(2);
    /** The last move that ended in this shard, by group id. */
    private final Long2ObjectLinkedOpenHashMap<End> ends = new Long2ObjectLinkedOpenHashMap<>(2);

    /** The groups that have moved to another shard, and have not moved back. */
    private final LongLinkedOpenHashSet movedAway = new LongLinkedOpenHashSet(2);

    /**
     * The hold of a group that is moving out.
     *
     * @param sealed whether the target shard may already have adopted the group, so that only LIFT_SEALED lifts the
     *     hold
     * @param atMs the machine time since which the group has not changed
     */
    private record Hold(long moveId, boolean sealed, long atMs) {}

    /**
     * The outcome of a move in this shard: CALLED_OFF or LEFT in the source shard, and ADOPTED or FORGOTTEN in the
     * target.
     */
    private record End(long moveId, Stage stage) {}

    public Moves(ShardContext shardContext, Groups groups) {
        this.shardContext = shardContext;
        this.groups = groups;
    }

    /**
     * Returns the log index from which on messages must not be relocated: 0 while any group is held, and otherwise the
     * index of the first incoming copy, or {@link Long#MAX_VALUE}. A held group must not change, and incoming messages
     * belong to no group that could be updated yet.
     */
    @Override
    public long noRelocationFromIndex() {
        return holds.isEmpty()
                ? incomingGroups.values().stream()
                        .mapToLong(IncomingGroup::firstIndex)
                        .min()
                        .orElse(Long.MAX_VALUE)
                : 0;
    }

    /**
     * Whether the group is held, or has moved to another shard. The commands of its clients are then dropped as if they
     * were lost, and their gateways send them again.
     */
    public boolean isHeldOrMoved(long groupId) {
        return holds.containsKey(groupId) || movedAway.contains(groupId);
    }

    @Override
    public MoveStatus status(long groupId, long moveId) {
        End end = ends.get(groupId);
        if (end != null && end.moveId() >= moveId) {
            return MoveStatus.of(end.stage());
        }
        Hold hold = holds.get(groupId);
        if (hold != null) {
            return MoveStatus.of(hold.sealed() ? Stage.SEALED : Stage.HELD);
        }
        IncomingGroup incoming = incomingGroups.get(groupId);
        if (incoming != null && incoming.moveId() == moveId) {
            return incoming.status();
        }
        GroupMachine group = groups.find(groupId);
        if (group != null && group.movedAway()) {
            return MoveStatus.of(Stage.LEFT);
        }
        return MoveStatus.of(group == null || group.deleted() ? Stage.ABSENT : Stage.HERE);
    }

    @Override
    public Map<Long, Long> inboundMoves() {
        Map<Long, Long> moveIds = new LinkedHashMap<>();
        ends.forEach((groupId, end) -> {
            if (end.stage() == Stage.ADOPTED) {
                moveIds.put(groupId, end.moveId());
            }
        });
        incomingGroups.forEach((groupId, incoming) -> moveIds.put(groupId, incoming.moveId()));
        return moveIds;
    }

    @Override
    public GroupCapture capture(long groupId) {
        return new GroupCapture(Objects.requireNonNull(groups.find(groupId)), shardContext);
    }

    @Override
    public CopyPlan copyPlan(long groupId, long fromLocation, int pieceBytes) {
        GroupMachine group = groups.find(groupId);
        return group == null ? new CopyPlan(List.of(), 0) : CopyPlan.of(group, fromLocation, pieceBytes);
    }

    /**
     * Returns the image of a held group, or null if it is not held. Under one format version, the image is the same at
     * any time and on any replica.
     */
    @Nullable
    @Override
    public GroupImage image(long groupId) {
        Hold hold = holds.get(groupId);
        GroupMachine group = groups.find(groupId);
        return hold == null || group == null ? null : GroupImage.of(group, shardContext.version(), hold.atMs());
    }

    /** The reason for refusing a command. */
    public record Refusal(ErrorCode code, String message) {}

    /** Applies a command of a move. Returns null if it succeeded, now or earlier, and otherwise the refusal. */
    @Nullable
    public Refusal apply(CommandReader command, MessageArea area, int firstOrdinal) {
        // The payload of each of these commands begins with the id of the move.
        long moveId = command.payload().i64();
        End end = ends.get(command.groupId());
        if (end != null && end.moveId() > moveId) {
            return new Refusal(ErrorCode.FORBIDDEN, "a newer move of the queue group was here already");
        }
        Stage ended = end != null && end.moveId() == moveId ? end.stage() : null;
        return switch (command.type()) {
            case HOLD_GROUP -> hold(command, moveId, ended);
            case LEAVE_GROUP -> leave(command, moveId, ended);
            case IMPORT_STATE -> importState(command, moveId, ended);
            case IMPORT_MESSAGES -> importMessages(command, moveId, ended, area, firstOrdinal);
            case ADOPT_GROUP -> adopt(command, moveId, ended);
            case FORGET_IMPORT -> forget(command, moveId, ended);
            default -> throw new MalformedCommandException(command.type() + " is not for a move");
        };
    }

    /** Returns null, for success, if the move has ended as a late command intends; otherwise returns a refusal. */
    private static @Nullable Refusal refuseUnless(Stage wanted, Stage ended) {
        return ended == wanted ? null : new Refusal(ErrorCode.FORBIDDEN, "the move ended here: " + ended);
    }

    /** Returns the command's group, or null if it is missing, deleted or of another tenant. */
    private @Nullable GroupMachine group(CommandReader command) {
        GroupMachine group = groups.find(command.groupId());
        boolean here = group != null && !group.deleted() && group.tenantId() == command.tenantId();
        return here ? group : null;
    }

    /**
     * Applies a HOLD_GROUP, which holds the group, seals its hold or lifts it. Returns null if that succeeded, as do
     * the other methods that return a {@link Refusal}.
     *
     * @param ended here and in the other commands: the outcome of this move in this shard, or null if it has not ended
     */
    private @Nullable Refusal hold(CommandReader command, long moveId, @Nullable Stage ended) {
        Step step = HoldGroupCommand.read(command.payload()).step();
        if (ended != null) {
            boolean lift = step == Step.LIFT || step == Step.LIFT_SEALED;
            return refuseUnless(lift ? Stage.CALLED_OFF : Stage.LEFT, ended);
        }
        GroupMachine group = group(command);
        if (group == null) {
            return new Refusal(ErrorCode.NOT_FOUND, "the queue group is not in this shard");
        }
        if (group.quarantinedIndex() != 0) {
            return new Refusal(ErrorCode.FORBIDDEN, group.quarantineNotice());
        }
        Hold hold = holds.get(group.groupId());
        if (hold != null && hold.moveId() != moveId) {
            return new Refusal(ErrorCode.FORBIDDEN, "the queue group is held for another move");
        }
        return switch (step) {
            case HOLD -> hold(group, moveId, hold);
            case SEAL -> seal(group, hold);
            case LIFT -> lift(group, moveId, hold, false);
            case LIFT_SEALED -> lift(group, moveId, hold, true);
        };
    }

    private @Nullable Refusal hold(GroupMachine group, long moveId, @Nullable Hold hold) {
        if (hold == null) {
            holds.put(group.groupId(), new Hold(moveId, false, shardContext.nowMs()));
            group.hold();
            groups.changed(group);
        }
        return null;
    }

    private @Nullable Refusal seal(GroupMachine group, @Nullable Hold hold) {
        if (hold == null) {
            return new Refusal(ErrorCode.FORBIDDEN, "the queue group is not held");
        }
        holds.put(group.groupId(), new Hold(hold.moveId(), true, hold.atMs()));
        return null;
    }

    /**
     * Calls the move off, and resumes the group if it is held. Later commands of that move can no longer hold it.
     *
     * @param evenIfSealed whether to lift a sealed hold too, which is safe only once the target can no longer adopt the
     *     group
     */
    private @Nullable Refusal lift(GroupMachine group, long moveId, @Nullable Hold hold, boolean evenIfSealed) {
        if (hold != null && hold.sealed() && !evenIfSealed) {
            return new Refusal(ErrorCode.FORBIDDEN, "the queue group is sealed: it may be adopted elsewhere already");
        }
        ends.put(group.groupId(), new End(moveId, Stage.CALLED_OFF));
        if (hold != null) {
            holds.remove(group.groupId());
            group.resume();
            groups.changed(group);
        }
        return null;
    }

    /** Applies a LEAVE_GROUP, which removes the sealed group from this shard after the target has adopted it. */
    private @Nullable Refusal leave(CommandReader command, long moveId, @Nullable Stage ended) {
        LeaveGroupCommand.read(command.payload());
        if (ended != null) {
            return refuseUnless(Stage.LEFT, ended);
        }
        GroupMachine group = group(command);
        Hold hold = holds.get(command.groupId());
        if (group == null || hold == null || hold.moveId() != moveId || !hold.sealed()) {
            return new Refusal(ErrorCode.FORBIDDEN, "the queue group is not sealed for this move");
        }
        holds.remove(group.groupId());
        ends.put(group.groupId(), new End(moveId, Stage.LEFT));
        removeMovedGroup(group);
        return null;
    }

    /**
     * Empties this shard's copy of a group that now belongs to another shard, without notifying its clients. Ticks
     * release the storage of its messages. Later commands for the group are {@linkplain #isHeldOrMoved dropped}.
     */
    public void removeMovedGroup(GroupMachine group) {
        movedAway.add(group.groupId());
        group.clearAfterMove();
        groups.changed(group);
    }

    /** Returns the id of the group's last move that ended in this shard, or 0. */
    public long lastEndedId(long groupId) {
        End end = ends.get(groupId);
        return end == null ? 0 : end.moveId();
    }

    /**
     * Aborts all moves, for a restore or a recovery. Held groups resume in this shard, even sealed ones, and the data
     * of incoming groups is discarded. So a group may then be active in two shards, and the caller must pass one copy
     * to {@link #removeMovedGroup}.
     */
    public void abandonAll() {
        holds.forEach((groupId, hold) -> {
            GroupMachine group = Objects.requireNonNull(groups.find(groupId));
            group.resume();
            groups.changed(group);
        });
        holds.clear();
        incomingGroups.values().forEach(IncomingGroup::release);
        incomingGroups.clear();
    }

    private @Nullable Refusal importState(CommandReader command, long moveId, @Nullable Stage ended) {
        ImportStateCommand imported = ImportStateCommand.read(command.payload());
        long totalBytes = imported.state().sizeBytes();
        long offset = imported.offset();
        if (totalBytes > Integer.MAX_VALUE - 64
                || offset < 0
                || offset + imported.bytes().remaining() > totalBytes) {
            throw new MalformedCommandException("state of " + totalBytes + " bytes from " + offset);
        }
        if (ended == null && imported.state().version() > shardContext.version()) {
            return new Refusal(ErrorCode.UNAVAILABLE, ShardCommand.TOO_NEW);
        }
        return receive(command, moveId, ended, incoming -> incoming.addState(offset, imported.bytes()));
    }

    private @Nullable Refusal importMessages(
            CommandReader command, long moveId, @Nullable Stage ended, MessageArea area, int firstOrdinal) {
        ImportMessagesCommand imported = ImportMessagesCommand.read(command.payload());
        if (area.count() == 0) {
            throw new MalformedCommandException("messages of an IMPORT_MESSAGES do not add up");
        }
        int bytes = command.payloadEnd() - area.position();
        Run copied = new Run(
                /* position= */ 0,
                shardContext.index(),
                firstOrdinal,
                area.count(),
                bytes,
                Run.NEVER,
                /* publishedMs= */ 0,
                Run.VERSION_1,
                /* key= */ 0,
                /* inactiveKey= */ 0,
                /* lane= */ 0,
                /* priorityLane= */ 0,
                null,
                /* overheadEach= */ 0);
        return receive(
                command, moveId, ended, incoming -> incoming.addMessages(imported.from(), imported.ranges(), copied));
    }

    /**
     * Adds data to the incoming group of a move.
     *
     * @param receiver adds the data, and returns false if earlier data is missing
     */
    private @Nullable Refusal receive(
            CommandReader command, long moveId, @Nullable Stage ended, Predicate<IncomingGroup> receiver) {
        if (ended != null) {
            return refuseUnless(Stage.ADOPTED, ended);
        }
        Refusal refusal = begin(command, moveId);
        return refusal != null || receiver.test(incomingGroups.get(command.groupId())) ? refusal : outOfSequence();
    }

    private static Refusal outOfSequence() {
        return new Refusal(ErrorCode.OUT_OF_SEQUENCE, "something that comes before is missing");
    }

    /**
     * Ensures that this move has an {@link IncomingGroup}, and releases that of an older move. Returns a refusal if a
     * newer move is arriving, if the group was deleted, or if the shard still has the group or its remains.
     */
    private @Nullable Refusal begin(CommandReader command, long moveId) {
        long groupId = command.groupId();
        IncomingGroup existing = incomingGroups.get(groupId);
        if (existing != null && existing.moveId() == moveId) {
            return null;
        }
        if (existing != null && existing.moveId() > moveId) {
            return new Refusal(ErrorCode.FORBIDDEN, "a newer move of the queue group is on its way");
        }
        if (groups.wasDeleted(groupId)) {
            return new Refusal(ErrorCode.NOT_FOUND, "the queue group was deleted");
        }
        if (groups.find(groupId) != null) {
            return movedAway.contains(groupId)
                    ? new Refusal(
                            ErrorCode.UNAVAILABLE,
                            "this shard is still releasing the storage" + " from the queue group's last move; retry")
                    : new Refusal(ErrorCode.ALREADY_EXISTS, "the queue group is already in this shard");
        }
        if (existing != null) {
            existing.release();
        }
        incomingGroups.put(groupId, new IncomingGroup(moveId, new TenantLedger(command.tenantId(), groups.pins())));
        return null;
    }

    private @Nullable Refusal adopt(CommandReader command, long moveId, @Nullable Stage ended) {
        GroupState state = AdoptGroupCommand.read(command.payload()).state();
        if (ended != null) {
            return refuseUnless(Stage.ADOPTED, ended);
        }
        IncomingGroup incoming = incomingGroups.get(command.groupId());
        if (incoming == null || incoming.moveId() != moveId || incoming.tenantId() != command.tenantId()) {
            return new Refusal(ErrorCode.FORBIDDEN, "no data of this move has arrived");
        }
        if (!incoming.hasAllBytes(state)) {
            return outOfSequence();
        }
        incomingGroups.remove(command.groupId());
        return adopt(command.groupId(), moveId, incoming, state);
    }

    /**
     * Starts the group from the data that arrived, and releases that data. If it cannot be used, the move ends as
     * FORGOTTEN.
     */
    private @Nullable Refusal adopt(long groupId, long moveId, IncomingGroup incoming, GroupState state) {
        GroupMachine group;
        try {
            group = GroupImage.adopt(incoming, state, groups.createContext(incoming.tenantId(), groupId));
        } catch (UnreadablePageException e) {
            throw e;
        } catch (RuntimeException e) {
            // This is a bug, and happens on every replica alike. The source shard still has the complete group.
            groups.recount(incoming.tenantId());
            ends.put(groupId, new End(moveId, Stage.FORGOTTEN));
            return new Refusal(ErrorCode.INTERNAL, "the state that arrived cannot be used: " + e.getMessage());
        } finally {
            // The group now has its own pins. This also frees copies of messages that were removed before the hold.
            incoming.release();
        }
        ends.put(groupId, new End(moveId, Stage.ADOPTED));
        movedAway.remove(groupId);
        groups.add(group);
        group.enterService();
        group.dispatchAndSchedule();
        groups.changed(group);
        return null;
    }

    /**
     * Applies a FORGET_IMPORT: releases the data of this or an older move, and ensures that this move is never adopted.
     */
    private @Nullable Refusal forget(CommandReader command, long moveId, @Nullable Stage ended) {
        ForgetImportCommand.read(command.payload());
        if (ended != null) {
            return refuseUnless(Stage.FORGOTTEN, ended);
        }
        IncomingGroup incoming = incomingGroups.get(command.groupId());
        if (incoming != null && incoming.moveId() <= moveId) {
            incomingGroups.remove(command.groupId());
            incoming.release();
        }
        ends.put(command.groupId(), new End(moveId, Stage.FORGOTTEN));
        return null;
    }

    /**
     * Checks the invariants of the moves.
     *
     * @param pins receives the pins of all incoming messages
     */
    public void verify(PinTable pins) {
        holds.forEach((groupId, hold) -> {
            GroupMachine group = groups.find(groupId);
            Check.that(group != null && group.held() && !group.deleted(), "a hold without its group");
        });
        long held = groups.all().stream().filter(GroupMachine::held).count();
        Check.same(holds.size(), held, "held groups");
        incomingGroups.forEach((groupId, incoming) -> {
            Check.that(groups.find(groupId) == null, "an incoming group is already in this shard");
            incoming.forEachCopy(new TenantLedger(0, pins)::acquire);
        });
    }

    public void write(StateWriter out) {
        out.varint(holds.size());
        holds.forEach((groupId, hold) -> {
            out.varint(groupId);
            out.varint(hold.moveId());
            out.bool(hold.sealed());
            out.i64(hold.atMs());
        });
        out.varint(ends.size());
        ends.forEach((groupId, end) -> {
            out.varint(groupId);
            out.varint(end.moveId());
            out.u8(end.stage().ordinal());
        });
        out.varint(movedAway.size());
        movedAway.forEach(out::varint);
        out.varint(incomingGroups.size());
        incomingGroups.forEach((groupId, incoming) -> {
            out.varint(groupId);
            incoming.write(out);
        });
    }

    /** Reads the moves. The groups must be read first. */
    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            long groupId = in.varint();
            holds.put(groupId, new Hold(in.varint(), in.bool(), in.i64()));
            GroupMachine group = groups.find(groupId);
            if (group != null) {
                group.setHeld(true);
                groups.changed(group);
            }
        }
        for (int left = in.count(); left > 0; left--) {
            ends.put(in.varint(), new End(in.varint(), STAGES[in.u8()]));
        }
        for (int left = in.count(); left > 0; left--) {
            long groupId = in.varint();
            movedAway.add(groupId);
            groups.markMovedAway(groupId);
        }
        for (int left = in.count(); left > 0; left--) {
            incomingGroups.put(in.varint(), IncomingGroup.read(in, groups.pins()));
        }
    }
}
