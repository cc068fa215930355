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
 * Estimates the heap that a change of a queue's type needs. A work queue stores a separate backlog for each priority or
 * fairness key (a <em>lane</em>), and a topic one for each filter. When a work queue changes its type, or any queue
 * becomes a state queue, the shard merges these backlogs in the heap, within one command.
 *
 * <p>The cost depends on the number of <em>runs</em>, each of which refers to adjacent messages of one log entry.
 * Immutable.
 *
 * @param queue the queue or partition before the change
 */
public record BacklogMerge(GroupRecord group, QueueRecord queue) {
    /** The heap of one merged run. A work queue's run is larger, since it also has a priority. */
    private static final int TOPIC_RUN_BYTES = 10;

    private static final int LANE_RUN_BYTES = 16;
    private static final int SMALL_MESSAGE_BYTES = 16;

    /** Returns one merge for each partition whose new queue type needs one. */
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

    /** Completes with the number of runs that the merge must load from disk into the heap. */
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
