package io.sluice.tenantmanager.control.placement;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import org.jspecify.annotations.Nullable;

/**
 * A change, such as creating a queue, that the control shard has accepted and that the data shard of the queue group
 * has yet to confirm. The control shard's leader sends it to that shard. It stays in the replicated control state until
 * it is confirmed, so a new leader sends it again.
 *
 * @param id orders the tasks; never reused
 * @param controlIndex the log index of the command that created the task. A data shard ignores a definition with a
 *     lower index than the one that it has
 * @param queueId 0 if the task concerns the whole group
 * @param toShard the target of a MOVE_GROUP; 0 for other kinds
 * @param subscription only for KEEP_SUBSCRIPTION
 * @param mergesInto the queue into which this undeleted queue is being merged; see {@code QueueRecord}
 */
public record ShardTask(
        long id,
        Kind kind,
        int shard,
        long tenantId,
        String tenant,
        long groupId,
        String group,
        GroupForm form,
        long controlIndex,
        long queueId,
        String queue,
        QueueOptions options,
        long deadLetterQueueId,
        long sinceMs,
        int toShard,
        @Nullable SoftDeleteSubscriptionCommand subscription,
        @Nullable String mergesInto) {

    /** The names of the constants are stored: never rename one. */
    public enum Kind {
        DEFINE_GROUP,
        DEFINE_QUEUE,
        DELETE_QUEUE,
        DELETE_GROUP,
        /** Moves the group to another shard. The task's control index is the id of the move. */
        MOVE_GROUP,
        /** Releases the group's data in the old shard, once the group is in the new one. */
        LEAVE_GROUP,
        /** Releases the data that has arrived in the new shard, after the move was cancelled. */
        FORGET_IMPORT,
        /** Removes a group of a cancelled tenant import, whether or not all of its data has arrived. */
        DROP_IMPORT,
        /** Takes a soft-deleted queue or group out of service for its grace period. */
        KEEP_DELETED,
        /** Deletes a subscription with a grace period, undeletes or erases it. */
        KEEP_SUBSCRIPTION
    }

    /** Whether it is part of a move. */
    public boolean moves() {
        return kind == Kind.MOVE_GROUP || kind == Kind.LEAVE_GROUP || kind == Kind.FORGET_IMPORT;
    }

    /** Returns the same task for another shard. */
    public ShardTask inShard(int other) {
        return with(id, kind, other, toShard, subscription);
    }

    /** Returns the task that cleans up after this move has ended. */
    public ShardTask then(long newId, Kind newKind, int inShard) {
        return with(newId, newKind, inShard, 0, null);
    }

    public ShardTask with(SoftDeleteSubscriptionCommand command) {
        return with(id, kind, shard, toShard, command);
    }

    private ShardTask with(
            long newId, Kind newKind, int newShard, int newToShard, @Nullable SoftDeleteSubscriptionCommand command) {
        return new ShardTask(
                newId,
                newKind,
                newShard,
                tenantId,
                tenant,
                groupId,
                group,
                form,
                controlIndex,
                queueId,
                queue,
                options,
                deadLetterQueueId,
                sinceMs,
                newToShard,
                command,
                mergesInto);
    }

    /** Describes the task for the operator. */
    public String describe() {
        String what = kind.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
        return what + " " + group + (queue.isEmpty() ? "" : "/" + queue)
                + (kind == Kind.MOVE_GROUP ? " to " + destination() : "");
    }

    private String destination() {
        GroupStorage storage = GroupStorage.of(toShard);
        return storage == GroupStorage.of(shard) ? "shard " + ShardNumbers.home(toShard) : storage.label();
    }
}
