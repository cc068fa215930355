package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control commands that soft-delete (<em>retire</em>), undelete and erase a tenant's queues, groups and
 * subscriptions. A soft-deleted item retains its messages, and can be undeleted, until its grace period ends. Erasing
 * it removes them permanently.
 */
public sealed interface SoftDeleteCommand extends ControlCommand {
    String tenant();

    @Override
    default int since() {
        return FormatFeature.KEPT_QUEUES.since();
    }

    /**
     * Soft-deletes a queue or a group, with the grace period {@code keepMs}.
     *
     * @param queue empty for a group
     */
    record RetireItem(
            String tenant,
            String group,
            String queue,
            long keepMs,
            @Nullable KeptContents contents) implements SoftDeleteCommand {
        /** Returns the same deletion without a grace period. */
        public ControlCommand forGood() {
            return queue.isEmpty()
                    ? new ControlCommand.DeleteGroup(tenant, group)
                    : new ControlCommand.DeleteQueue(tenant, group, queue);
        }

        @Override
        public String action() {
            return forGood().action();
        }

        @Override
        public String target() {
            return forGood().target();
        }
    }

    /**
     * Undeletes a soft-deleted queue or group.
     *
     * @param group with {@code queue}, its address from now on; {@code queue} is empty for a group
     * @param merge whether the queue's messages are then moved into the queue that has taken its former name. With
     *     null, the new name decides that, as in format version 5
     */
    record UndeleteItem(
            String tenant,
            long id,
            String group,
            String queue,
            @Nullable Boolean merge) implements SoftDeleteCommand {
        public UndeleteItem(String tenant, long id, String group, String queue) {
            this(tenant, id, group, queue, null);
        }

        /** Returns whether the undeleted queue is to be merged into the queue that now has its former name. */
        public boolean merges(String deleted) {
            return merge == null ? queue.equals(QueueSurvey.mergeName(deleted)) : merge;
        }

        @Override
        public int since() {
            return (merge == null ? FormatFeature.KEPT_QUEUES : FormatFeature.QUEUE_ROLES).since();
        }

        @Override
        public String action() {
            return queue.isEmpty() ? "undelete group" : "undelete queue";
        }

        @Override
        public String target() {
            return tenant + ":" + group + (queue.isEmpty() ? "" : "/" + queue);
        }
    }

    /**
     * Soft-deletes a durable subscription.
     *
     * @param belowIds for each partition, the deletion applies only to a subscription with a lower id. That spares one
     *     of the same name that was created after the request
     */
    record RetireSubscription(
            String tenant,
            String group,
            String queue,
            DurablePage.Durable subscription,
            long keepMs,
            KeptContents contents,
            List<Long> belowIds)
            implements SoftDeleteCommand {
        /** Returns the same deletion without a grace period. */
        public ControlCommand.DropSubscription forGood() {
            return new ControlCommand.DropSubscription(tenant, group, queue, subscription.name(), true);
        }

        @Override
        public int since() {
            return FormatFeature.KEPT_SUBSCRIPTIONS.since();
        }

        @Override
        public String action() {
            return forGood().action();
        }

        @Override
        public String target() {
            return forGood().target();
        }
    }

    /** @param subscription its name from now on */
    record UndeleteSubscription(String tenant, long id, String group, String queue, String subscription)
            implements SoftDeleteCommand {
        @Override
        public int since() {
            return FormatFeature.KEPT_SUBSCRIPTIONS.since();
        }

        @Override
        public String action() {
            return "undelete subscription";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue + "/" + subscription;
        }
    }

    /** Erases soft-deleted items permanently. The tenant may itself be soft-deleted. */
    record EraseItems(String tenant, long tenantId, List<Long> ids, String reason) implements SoftDeleteCommand {
        @Override
        public String action() {
            return "erase deleted";
        }

        @Override
        public String target() {
            return tenant;
        }
    }
}
