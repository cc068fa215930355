package io.sluice.queuegroups.machine.move;

import io.sluice.queuegroups.api.ExportPart.CapturedGroup;
import io.sluice.queuegroups.api.ExportPart.CapturedQueue;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.Outboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.StateCapture;
import java.util.ArrayList;
import java.util.List;

/**
 * Captures the {@link GroupImage} of a group for an export. The group stays in service, so the capture works in steps,
 * like a snapshot. A move does not use this class, because its group is held.
 *
 * <p><em>Invariants:</em> the caller must run all steps. <em>Confined to:</em> the thread that has access to the
 * machine, until the last step is done.
 */
public final class GroupCapture {
    private final List<byte[]> parts = new ArrayList<>();
    private final CapturedGroup summary;
    private final StateCapture capture;

    public GroupCapture(GroupMachine group, ShardContext shardContext) {
        this.summary = summarize(group, shardContext.version());
        this.capture =
                new StateCapture(GroupImage.write(group, shardContext.version(), shardContext.nowMs()), parts::add);
    }

    private static CapturedGroup summarize(GroupMachine group, int version) {
        List<CapturedQueue> queues = new ArrayList<>();
        Outboxes outboxes = group.queues().outboxes();
        // Messages for a soft-deleted queue of this group do not count, since they are erased with that queue.
        long messages = outboxes.ids().stream()
                .filter(id -> id.toGroupId() != id.groupId()
                        || !group.queues().softDeleted().has(OutboxId.queueIdOf(id.toQueueId())))
                .mapToLong(id -> outboxes.waitingCount(id.toQueueId()))
                .sum();
        long bytes = 0;
        for (Queue queue : group.queues().all()) {
            QueueDefinition definition = queue.definition();
            if (group.queues().softDeleted().has(definition.queueId())) {
                continue;
            }
            queues.add(new CapturedQueue(definition.queueId(), definition.name(), definition.controlIndex()));
            messages += queue.storedMessages() + group.queues().deferred().count(definition.queueId());
            bytes += queue.stats().bytes() + group.queues().deferred().bytes(definition.queueId());
        }
        return new CapturedGroup(group.groupId(), version, messages, bytes, queues);
    }

    /**
     * Returns the queues and totals as of the start of the capture, without soft-deleted queues. The number of messages
     * includes those in outboxes, but the bytes do not.
     */
    public CapturedGroup summary() {
        return summary;
    }

    /** Runs one step, and returns whether more are needed. */
    public boolean step() {
        return capture.step();
    }

    /** Returns the image. Call it only after the last step. */
    public GroupImage image() {
        return GroupImage.of(summary.version(), parts);
    }
}
