package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the start, the end and the cancellation of a queue group's move to another data shard.
 *
 * <p>The start adds a {@link ShardTask} that makes the old shard copy the group to the new one. Once that task is
 * confirmed, clients are routed to the new shard, and a second task makes the old shard release the group's data. A
 * group has one move at a time.
 */
public final class MoveRules {
    private MoveRules() {}

    public static @Nullable Refused move(ChangeSet pending, ControlCommand.MoveGroup move) {
        TenantRecord tenant = pending.state().tenant(move.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(move.tenant());
        }
        GroupRecord group = tenant.groups().get(move.group());
        if (group == null) {
            return GroupRules.noGroup(tenant, move.group());
        }
        int placed = pending.state().cluster().replicas().size();
        int shards = placed > 0 ? placed : move.shardCount();
        Refused refused = check(pending, group, move.shard(), shards);
        refused = refused == null ? PlacementRules.admitMove(pending, tenant, group, move.shard()) : refused;
        if (refused == null) {
            pending.tenant = tenant;
            pending.moveGroup(tenant, group, GroupStorage.of(group.shard()).in(move.shard()));
            pending.changes.add(Change.update(
                    Change.SHARD_OF + group.name(),
                    String.valueOf(ShardNumbers.home(group.shard())),
                    String.valueOf(move.shard())));
        }
        return refused;
    }

    private static @Nullable Refused check(ChangeSet pending, GroupRecord group, int shard, int shards) {
        if (shard < 0 || shard >= shards) {
            return Refused.invalid("shard", "there is no shard " + shard + ": shards are 0 to " + (shards - 1));
        }
        if (shard == shards - 1 && pending.state().cluster().forming()) {
            return Refused.conflict(
                    "shard",
                    "shard " + shard + " has no leader yet: wait until GET /v1/cluster shows nothing under 'changing'");
        }
        if (!group.ready()) {
            return Refused.conflict(
                    "", "group '" + group.name() + "' is not made yet: GET /v1/pending says what it waits for");
        }
        Refused moving = refuseWhileMoving(pending.state(), group);
        if (moving != null) {
            return moving;
        }
        return shard == ShardNumbers.home(group.shard())
                ? Refused.conflict("shard", "group '" + group.name() + "' is in shard " + shard + " already")
                : null;
    }

    /** Refuses to delete or move a group that is being moved. */
    static @Nullable Refused refuseWhileMoving(ControlState state, GroupRecord group) {
        for (ShardTask task : state.tasks().values()) {
            if (task.groupId() == group.id() && task.moves()) {
                return Refused.conflict(
                        "",
                        "group '" + group.name() + "' is being moved (" + task.describe()
                                + "): try again when GET /v1/pending no longer shows it");
            }
        }
        return null;
    }

    static @Nullable Refused refuseWhileMoving(ControlState state, TenantRecord tenant) {
        for (GroupRecord group : tenant.groups().values()) {
            Refused refused = refuseWhileMoving(state, group);
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    /** Cancels a move. The group stays in its shard, and the target shard releases the data that has arrived. */
    public static @Nullable Refused callOff(ChangeSet pending, ControlCommand.CallOffMove callOff) {
        ShardTask task = pending.state().task(callOff.task());
        if (task == null || task.kind() != ShardTask.Kind.MOVE_GROUP) {
            return null;
        }
        pending.tenant = pending.state().tenant(task.tenant());
        pending.droppedTasks.add(task.id());
        PlacementSteps.calledOff(pending, task, callOff.reason());
        pending.tasks.add(task.then(pending.nextId(), ShardTask.Kind.FORGET_IMPORT, task.toShard()));
        pending.changes.add(Change.update(
                Change.SHARD_OF + task.group(),
                String.valueOf(task.toShard()),
                task.shard() + ": " + callOff.reason()));
        return null;
    }

    /**
     * Completes a move: the group and its open tasks go to the new shard. Returns the id of the task that cleans up the
     * old shard.
     */
    static long moved(ControlState state, ShardTask move, int ordinal) {
        TenantRecord tenant = state.tenant(move.tenant());
        GroupRecord group = tenant == null ? null : tenant.groups().get(move.group());
        if (tenant != null && group != null && group.id() == move.groupId()) {
            state.put(tenant.withGroup(group.inShard(move.toShard()), tenant.changedMs()));
        }
        for (ShardTask task : List.copyOf(state.tasks().values())) {
            if (task.groupId() == move.groupId() && !task.moves()) {
                state.put(task.inShard(move.toShard()));
            }
        }
        long id = state.counters().lastIndex() << 16 | ordinal;
        state.put(move.then(id, ShardTask.Kind.LEAVE_GROUP, move.shard()));
        return id;
    }
}
