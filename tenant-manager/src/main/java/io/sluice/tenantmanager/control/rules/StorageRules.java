package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import org.jspecify.annotations.Nullable;

/**
 * Validates queue groups that keep their messages only in memory, and changes a group's storage between disk and
 * memory. Each data shard has a companion <em>memory shard</em> for its in-memory groups, so such a change is a move of
 * the group between the two.
 */
final class StorageRules {
    /**
     * The default {@code maxBytes} of an in-memory topic, so that a subscriber that does not read cannot take all of
     * its tenant's memory.
     */
    private static final long TOPIC_BYTES = 4L << 20;

    private StorageRules() {}

    /** Adapts the defaults of a new queue to the storage of its group. */
    static QueueOptions defaults(GroupRecord group, QueueOptions onDisk) {
        boolean bounded = ShardNumbers.isMemoryShard(group.shard()) && onDisk.get(QueueOption.FORM) == GroupForm.TOPIC;
        return bounded ? onDisk.with(QueueOption.MAX_BYTES, TOPIC_BYTES) : onDisk;
    }

    /**
     * Checks the group against its storage, and starts a move if another storage is requested.
     *
     * @param wanted null to keep the storage
     */
    static @Nullable Refused apply(
            ChangeSet pending, TenantRecord tenant, GroupRecord group, @Nullable GroupStorage wanted, String field) {
        GroupStorage planned = planned(pending.state(), group);
        boolean inMemory = ShardNumbers.isMemoryShard(group.shard())
                || planned == GroupStorage.MEMORY
                || wanted == GroupStorage.MEMORY;
        Refused refused = inMemory ? refuseInMemory(group, field) : null;
        if (refused != null || wanted == null || wanted == planned) {
            return refused;
        }
        if (!group.ready()) {
            return Refused.conflict(
                    field + "storage", "group '" + group.name() + "' is not made yet: try again when it is ready");
        }
        if (MoveRules.refuseWhileMoving(pending.state(), group) != null) {
            return Refused.conflict(
                    field + "storage", "group '" + group.name() + "' is being moved: try again when that has ended");
        }
        pending.moveGroup(tenant, group, wanted.in(group.shard()));
        pending.changes.add(Change.update(Change.STORAGE_OF + group.name(), planned.label(), wanted.label()));
        return null;
    }

    /** The storage that the group has after its current move, if any. */
    private static GroupStorage planned(ControlState state, GroupRecord group) {
        for (ShardTask task : state.tasks().values()) {
            if (task.groupId() == group.id() && task.kind() == ShardTask.Kind.MOVE_GROUP) {
                return GroupStorage.of(task.toShard());
            }
        }
        return GroupStorage.of(group.shard());
    }

    private static @Nullable Refused refuseInMemory(GroupRecord group, String field) {
        for (QueueRecord queue : group.queues().values()) {
            if (queue.partitions() > 1) {
                return Refused.invalid(
                        field + "storage",
                        "queue " + group.name() + "/" + queue.name()
                                + " cannot have partitions in memory, since each would lose its subscriptions apart:"
                                + " use a group on disk");
            }
            if (queue.form() == GroupForm.STREAM) {
                return Refused.invalid(
                        field + "storage",
                        "stream " + group.name() + "/" + queue.name()
                                + " cannot be in memory, since a restart would repeat its offsets:"
                                + " use a group on disk");
            }
        }
        return null;
    }
}
