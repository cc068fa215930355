package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * A change of a queue's type that merges its backlogs in the heap, in one command: those of its lanes, or of its
 * filters if it becomes a state queue. Immutable.
 *
 * @param queue the queue or partition before the change
 */
public record BacklogMerge(GroupRecord group, QueueRecord queue) {
    /** The heap of one merged run, which may have a message key. In a work queue it also has a priority. */
    private static final int TOPIC_RUN_BYTES = 10;

    private static final int LANE_RUN_BYTES = 16;
    private static final int SMALL_MESSAGE_BYTES = 16;

    public static List<BacklogMerge> between(TenantRecord before, TenantRecord after) {
        List<BacklogMerge> merges = new ArrayList<>();
        for (GroupRecord group : before.groups().values()) {
            for (QueueRecord next :
                    after.groups().getOrDefault(group.name(), group).queues().values()) {
                QueueRecord queue = group.queues().get(next.name());
                if (queue != null && merges(queue.form(), next.form())) {
                    merges.add(new BacklogMerge(group, queue));
                }
            }
        }
        return merges;
    }

    private static boolean merges(GroupForm from, GroupForm to) {
        return from != to && (from == GroupForm.WORK || to == GroupForm.STATE);
    }

    public String address() {
        return group.name() + "/" + queue.name();
    }

    /** Completes with the number of consolidated runs that the merge loads. */
    public Future<Long> runs(Surveys surveys) {
        return surveys.interleavedRuns(group, queue.id());
    }

    /**
     * Estimates the maximum heap of the merge, assuming that the queue has all of this storage in very small messages.
     */
    public long maxHeapBytes(long storageBytes) {
        return heapBytes(storageBytes / SMALL_MESSAGE_BYTES);
    }

    public long heapBytes(long runs) {
        return runs * (queue.form() == GroupForm.WORK ? LANE_RUN_BYTES : TOPIC_RUN_BYTES);
    }
}
