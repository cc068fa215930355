package io.sluice.queuegroups.machine;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.PulledAcks;
import io.sluice.queuegroups.machine.group.ShardTransaction;
import io.sluice.queuegroups.machine.move.Moves;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.UnreadablePageException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the commands and ticks of a {@link ShardMachine} to its groups, after checking that each group may accept
 * them. If a bug throws an exception while groups change, this class quarantines those groups and no others.
 */
final class GroupCommands {
    private static final String MOVING_MESSAGE = "the queue group moves to another shard; retry";

    private final ShardContext shardContext;
    private final Groups groups;
    private final Moves moves;

    GroupCommands(ShardContext shardContext, Groups groups, Moves moves) {
        this.shardContext = shardContext;
        this.groups = groups;
        this.moves = moves;
    }

    void refuse(CommandReader command, ErrorCode code, String message) {
        shardContext.emit(command.groupId(), command.origin(), RefusedCommand.effect(command, code, message));
    }

    /**
     * Applies a command to its group. {@linkplain #dropForMove Drops} it if the group is held or has moved. Refuses it
     * if the group is missing, of another tenant, deleted, soft-deleted or quarantined, with these exceptions:
     *
     * <ul>
     *   <li>A deleted group accepts FORWARDED, and a FORWARD to it gets the response that its target was deleted.
     *   <li>A soft-deleted group accepts what {@link #isAllowedWhileSoftDeleted} lists.
     *   <li>A quarantined group can be deleted, if the format version allows that, and ignores soft deletions.
     * </ul>
     */
    void applyToGroup(CommandReader command, MessageArea area, int firstOrdinal) {
        GroupMachine group = groups.find(command.groupId());
        if (moves.isHeldOrMoved(command.groupId())) {
            dropForMove(command);
        } else if (command.type() == CommandType.FORWARD && groups.wasDeleted(command.groupId())) {
            shardContext.emit(
                    command.groupId(),
                    command.origin(),
                    new Effect.Redriven(command.sender(), ForwardedCommand.TARGET_DELETED));
        } else if (group == null
                || group.deleted() && command.type() != CommandType.FORWARDED
                || group.isSoftDeleted() && !isAllowedWhileSoftDeleted(command.type())
                || group.tenantId() != command.tenantId()) {
            refuse(command, ErrorCode.NOT_FOUND, "the queue group does not exist");
        } else if (group.quarantinedIndex() != 0
                && command.type() == CommandType.DELETE_GROUP
                && shardContext.has(FormatFeature.DELETION_IN_QUARANTINE)) {
            // The read throws for a malformed command. The control index needs no check: a quarantined group is deleted
            // permanently, so no later definition can exist.
            DeleteGroupCommand.read(command.payload());
            groups.discard(group);
        } else if (group.quarantinedIndex() != 0 && command.type() == CommandType.KEEP_DELETED) {
            // A quarantined group does not change anyway. A refusal would block the final deletion that follows.
            SoftDeleteCommand.read(command.payload());
        } else if (group.quarantinedIndex() != 0 && command.type() == CommandType.KEEP_SUBSCRIPTION) {
            SoftDeleteSubscriptionCommand.read(command.payload());
        } else if (group.quarantinedIndex() != 0) {
            refuse(command, ErrorCode.UNAVAILABLE, group.quarantineNotice());
        } else if (command.type() == CommandType.PUBLISH && PublishCommand.isTransaction(command.flags())) {
            applyShardTransaction(group, command, area, firstOrdinal);
        } else if (command.type() == CommandType.PUBLISH && PublishCommand.acks(command.flags())) {
            publishAndAck(group, command, area, firstOrdinal);
        } else {
            guarded(group, () -> group.apply(command, area, firstOrdinal, PulledAcks.NONE), () -> {
                refuse(command, ErrorCode.UNAVAILABLE, group.quarantineNotice());
            });
        }
    }

    /** Whether a soft-deleted group accepts this type of command. */
    private static boolean isAllowedWhileSoftDeleted(CommandType type) {
        return switch (type) {
            case KEEP_DELETED,
                    KEEP_SUBSCRIPTION,
                    DEFINE_QUEUE,
                    DELETE_QUEUE,
                    DELETE_GROUP,
                    RELOCATE,
                    EVICT_PRODUCERS,
                    FORWARD,
                    FORWARDED,
                    SUSPEND_GROUP,
                    HOLD_EXPIRY -> true;
            default -> false;
        };
    }

    /**
     * Applies a PUBLISH that also acks pulled messages. Those may be in other groups of the tenant, which change
     * atomically with this one. Refuses the command if one of them is held or has moved.
     */
    private void publishAndAck(GroupMachine group, CommandReader command, MessageArea area, int firstOrdinal) {
        List<Ack> acks = PublishCommand.read(command.payload()).acks();
        if (acks.stream().anyMatch(ack -> moves.isHeldOrMoved(ack.groupId()))) {
            refuse(command, ErrorCode.UNAVAILABLE, MOVING_MESSAGE);
            return;
        }
        PulledAcks pulled = PulledAcks.of(acks, groupId -> changeable(command.tenantId(), groupId));
        Set<GroupMachine> others = pulled.groups();
        others.remove(group);
        Set<GroupMachine> all = new LinkedHashSet<>(others);
        all.add(group);
        guarded(
                all,
                () -> {
                    group.apply(command, area, firstOrdinal, pulled);
                    others.forEach(GroupMachine::dispatchAndSchedule);
                },
                () -> refuse(command, ErrorCode.UNAVAILABLE, group.quarantineNotice()));
    }

    /** Applies a {@link ShardTransaction}. Refuses it if it settles messages in a group that is held or has moved. */
    private void applyShardTransaction(GroupMachine group, CommandReader command, MessageArea area, int firstOrdinal) {
        ShardTransaction transaction =
                new ShardTransaction(group, command, groupId -> changeable(command.tenantId(), groupId));
        if (transaction.settledGroupIds().anyMatch(moves::isHeldOrMoved)) {
            refuse(command, ErrorCode.UNAVAILABLE, MOVING_MESSAGE);
            return;
        }
        guarded(
                transaction.groups(),
                () -> transaction.apply(area, firstOrdinal),
                () -> refuse(command, ErrorCode.UNAVAILABLE, group.quarantineNotice()));
    }

    /** Returns the group if a command of this tenant may change it now, and otherwise null. */
    private @Nullable GroupMachine changeable(long tenantId, long groupId) {
        GroupMachine group = groups.find(groupId);
        boolean changes = group != null
                && group.tenantId() == tenantId
                && !group.deleted()
                && !group.isStopped()
                && !group.isSoftDeleted();
        return changes ? group : null;
    }

    /**
     * Drops a command for a group that is held or has moved. A client's gateway retransmits the command, and finds the
     * group's new shard by then. A command from the node itself gets an explicit refusal instead.
     */
    private void dropForMove(CommandReader command) {
        if (command.origin() == Origin.INTERNAL.pack()) {
            refuse(command, ErrorCode.UNAVAILABLE, MOVING_MESSAGE);
        }
    }

    /** Passes a command of a move to {@link Moves#apply}, and sends the refusal if there is one. */
    void move(CommandReader command, MessageArea area, int firstOrdinal) {
        GroupMachine group = groups.find(command.groupId());
        Runnable change = () -> {
            Moves.Refusal refusal = moves.apply(command, area, firstOrdinal);
            if (refusal != null) {
                refuse(command, refusal.code(), refusal.message());
            }
        };
        if (group == null) {
            change.run();
        } else {
            guarded(group, change, () -> refuse(command, ErrorCode.FORBIDDEN, group.quarantineNotice()));
        }
    }

    /**
     * Runs a change, and then updates the shard's indexes for the group. If the change throws because of a bug,
     * discards the command's effects and quarantines the group. That happens at the same index on every replica.
     *
     * <p>A malformed command and an unreadable index page are not such bugs, and their exceptions are rethrown. An
     * {@link Error} is not caught and ends the node, because running out of stack or heap is not a function of the log.
     *
     * @param onQuarantine sends the response in place of the discarded effects
     */
    private void guarded(GroupMachine group, Runnable change, Runnable onQuarantine) {
        guarded(List.of(group), change, onQuarantine);
    }

    private void guarded(Collection<GroupMachine> changing, Runnable change, Runnable onQuarantine) {
        try {
            change.run();
        } catch (MalformedCommandException | UnreadablePageException e) {
            throw e;
        } catch (RuntimeException e) {
            shardContext.discardEffects();
            changing.forEach(group -> group.quarantine(e));
            changing.forEach(group -> groups.recount(group.tenantId()));
            onQuarantine.run();
        } finally {
            changing.forEach(groups::changed);
        }
    }

    /**
     * Ticks the groups that are due, the longest overdue first. They share one work budget, so some may have to wait.
     */
    void tick(ApplyListener listener) {
        WorkBudget budget = new WorkBudget(shardContext.limits().tickWorkCount());
        var due = groups.dueGroupIds();
        listener.applied(0, CommandType.TICK);
        for (long groupId : due) {
            if (budget.exhausted() || !budget.visit()) {
                return;
            }
            GroupMachine group = Objects.requireNonNull(groups.find(groupId));
            guarded(group, () -> group.tick(budget), () -> {});
            listener.applied(group.tenantId(), CommandType.TICK);
        }
    }

    /** Applies a change for which no client expects a response, and dispatches. A bug in it quarantines the group. */
    void change(GroupMachine group, Runnable change) {
        guarded(
                group,
                () -> {
                    change.run();
                    group.dispatchAndSchedule();
                },
                () -> {});
    }

    /**
     * Applies a DEFINE_GROUP, which creates a group, changes its name or queue type, or undeletes it. Refuses the id of
     * a deleted group or of another tenant's group. {@linkplain #dropForMove Drops} the command during or after a move.
     */
    void defineGroup(CommandReader command) {
        DefineGroupCommand define = DefineGroupCommand.read(command.payload());
        String name = define.tenant() + "/" + define.group();
        GroupMachine group = groups.find(command.groupId());
        if (moves.isHeldOrMoved(command.groupId())) {
            dropForMove(command);
            return;
        }
        boolean foreign = group != null && group.tenantId() != command.tenantId();
        if (foreign || groups.wasDeleted(command.groupId())) {
            refuse(command, ErrorCode.NOT_FOUND, "the queue group was deleted; its id is not used again");
        } else if (group != null && group.isSoftDeleted() && !group.isStopped()) {
            change(group, () -> group.redefine(define.controlIndex(), define.form(), name));
        } else if (group != null) {
            group.redefine(define.controlIndex(), define.form(), name);
        } else {
            GroupContext context = groups.createContext(command.tenantId(), command.groupId());
            groups.add(new GroupMachine(context, define.form(), define.controlIndex(), name));
        }
    }
}
