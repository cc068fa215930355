package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PauseWorkCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.work.BackgroundWork;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides which queues must pause the {@link BackgroundWork} that grows their tenant's heap (docs/adr/0290). The work
 * pauses a little below the limit, so that the tenant's clients keep some room, and resumes a little below that.
 *
 * <p><em>Confined to:</em> the reader of the machine.
 */
record GrowthGuard(HeapAccount account, ShardStats stats) {
    /** Work pauses when less than this percentage of a tenant's share is free. */
    private static final int PAUSE_FREE_PERCENT = 12;

    private static final int RESUME_FREE_PERCENT = 18;
    private static final int MAX_EVENTS_OF_A_TENANT = 5;

    /** Returns the commands for the queues that must pause or may resume, and reports the paused ones as events. */
    List<ShardCommand> due(ShardMachine machine) {
        List<ShardCommand> due = new ArrayList<>();
        if (FormatFeature.PAUSED_WORK.isIn(machine.machineVersion())) {
            stats.growing().forEach((tenantId, queues) -> addDue(machine, tenantId, queues, due));
        }
        return due;
    }

    private void addDue(ShardMachine machine, long tenantId, Set<QueueId> queues, List<ShardCommand> due) {
        boolean mayContinue = hasFree(tenantId, PAUSE_FREE_PERCENT);
        boolean mayResume = hasFree(tenantId, RESUME_FREE_PERCENT);
        int eventCount = 0;
        for (QueueId id : queues) {
            BackgroundWork work = machine.history().backgroundWork(id);
            if (work == null || !machine.history().mayChange(id)) {
                continue;
            }
            BackgroundWork.Kind growing = work.growingWork();
            boolean pauses = growing != null && !(work.isPaused() ? mayResume : mayContinue);
            if (pauses != work.isPaused()) {
                due.add(new PauseWorkCommand(id.queueId(), pauses).forGroup(tenantId, id.groupId()));
            }
            if (growing != null && pauses && eventCount++ < MAX_EVENTS_OF_A_TENANT) {
                stats.reportPaused(machine, tenantId, id, growing);
            }
        }
    }

    private boolean hasFree(long tenantId, int percent) {
        // Asking whether these bytes are allowed would count them as used, which lowers the share on a crowded node.
        return account.allows(tenantId, HeapUse.BACKLOG, 0)
                && account.roomBytes(tenantId, HeapUse.BACKLOG) >= account.shareBytes() * percent / 100;
    }
}
