package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.LimitAbsentSessionsCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.topic.AbsentBacklog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides how much heap the messages of a tenant's absent MQTT sessions may take (docs/adr/0289). The machine cannot
 * use the heap account, since the account differs between replicas.
 *
 * <p>They get half of the tenant's heap limit. If the tenant's other state needs more than the rest, they get less, so
 * that its publishes are not refused. Safe for any thread.
 */
record AbsentSessionLimits(HeapAccount account) {
    /** This part of the tenant's limit stays free if possible, and the sessions get at least this part. */
    private static final int SMALL_PART = 8;

    /** A smaller limit would drop confirmed messages to free almost nothing. */
    private static final long MIN_BYTES = 256 << 10;

    /**
     * Returns the limits that should change, or that are still exceeded.
     *
     * @param topics the topics that have messages for absent sessions, by tenant
     */
    List<ShardCommand> due(ShardMachine machine, Map<Long, Set<QueueId>> topics) {
        List<ShardCommand> due = new ArrayList<>();
        if (!FormatFeature.ABSENT_SESSIONS_FIRST.isIn(machine.machineVersion())) {
            return due;
        }
        long shareBytes = topics.isEmpty() ? 0 : shareWithoutBuffers();
        topics.forEach((tenantId, ids) -> {
            for (QueueId id : ids) {
                AbsentBacklog backlog = machine.queues().absentBacklog(id.groupId(), id.queueId());
                if (backlog != null && machine.queues().mayDropForAbsentSessions(id.groupId(), id.queueId())) {
                    long wanted = wanted(tenantId, backlog.usedHeapBytes(), shareBytes);
                    if (isWorthLogging(backlog, wanted)) {
                        due.add(new LimitAbsentSessionsCommand(id.queueId(), wanted).forGroup(tenantId, id.groupId()));
                    }
                }
            }
        });
        return due;
    }

    /** The buffers of any tenant come and go within a moment, so they are no reason to drop a message. */
    private long shareWithoutBuffers() {
        long bufferBytes = account.tenants().stream()
                .mapToLong(tenantId -> account.heldBytes(tenantId, HeapUse.BUFFERS))
                .sum();
        return account.shareBytes(account.usedBytes() - bufferBytes);
    }

    private long wanted(long tenantId, long usedBytes, long shareBytes) {
        long otherBytes = account.heldBytes(tenantId) - account.heldBytes(tenantId, HeapUse.BUFFERS) - usedBytes;
        long leftBytes = shareBytes - shareBytes / SMALL_PART - otherBytes;
        return Math.max(Math.max(MIN_BYTES, shareBytes / SMALL_PART), Math.min(shareBytes / 2, leftBytes));
    }

    /** A limit that has changed little stays, and so does one that is higher than wanted while it is far away. */
    private static boolean isWorthLogging(AbsentBacklog backlog, long wanted) {
        long logged = backlog.maxHeapBytes();
        long slackBytes = wanted / SMALL_PART;
        return backlog.usedHeapBytes() > logged
                || logged < wanted - slackBytes
                || logged > wanted + slackBytes && backlog.usedHeapBytes() > wanted / 2;
    }
}
