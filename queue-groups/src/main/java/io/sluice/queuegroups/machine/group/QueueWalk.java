package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * A cursor over the groups of a shard and their queues, by id. Entries may be applied between two of its steps: it
 * visits all that exists from its first step to its last one.
 */
public final class QueueWalk {
    /** Work of one step; a group or an idle queue is one unit. */
    private static final int STEP_UNITS = 500;

    private long groupId;
    private long queueId;

    /** Each method returns the units of work that it did beyond the visit. */
    public interface Visitor {
        /** Before its queues. */
        int group(GroupMachine group);

        int queue(GroupMachine group, Queue queue);
    }

    /** Leaves deleted groups out. @return whether more steps are needed */
    public boolean step(Groups groups, Visitor visitor) {
        GroupMachine group = groups.find(groupId);
        int units = STEP_UNITS;
        while (units-- > 0) {
            Queue queue =
                    group == null || group.deleted() ? null : group.queues().after(queueId);
            if (group != null && queue != null) {
                queueId = queue.definition().queueId();
                units -= visitor.queue(group, queue);
                continue;
            }
            group = groups.after(groupId);
            if (group == null) {
                return false;
            }
            groupId = group.groupId();
            queueId = 0;
            units -= group.deleted() ? 0 : visitor.group(group);
        }
        return true;
    }

    public void write(StateWriter out) {
        out.varint(groupId);
        out.varint(queueId);
    }

    public static QueueWalk read(StateReader in) {
        QueueWalk walk = new QueueWalk();
        walk.groupId = in.varint();
        walk.queueId = in.varint();
        return walk;
    }
}
