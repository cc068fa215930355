package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.Effect.SchedulesDue;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.TenantWorkers;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand.Advance;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.leader.ScheduleRequests.Request;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to {@link SchedulesDue} on the leader. It admits each occurrence like a publish of its tenant, and has a
 * worker compute the next due time. Requests wait here for the tenant's rates. Any other limit drops them, because the
 * machine repeats them.
 *
 * <p><em>Confined to:</em> the shard's context, except for {@link #ask}.
 */
public final class ScheduleAdvancer {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleAdvancer.class);

    private static final int MAX_BATCH = 64;

    /** A wait for a rate ends after this long, so that a raised limit takes effect. */
    private static final long MAX_WAIT_MS = 1_000;

    private final Context context;
    private final ShardLeader leader;
    private final TenantLookup tenants;
    private final TenantWorkers workers;
    private final ShardStats stats;

    /** A tenant has an entry while one of its batches is with a worker, or waits for a rate. */
    private final Map<Long, ScheduleRequests> waiting = new HashMap<>();

    /** The time zones that were reported as missing. */
    private final Set<String> missingZones = ConcurrentHashMap.newKeySet();

    public ScheduleAdvancer(
            Context context, ShardLeader leader, TenantLookup tenants, TenantWorkers workers, ShardStats stats) {
        this.context = context;
        this.leader = leader;
        this.tenants = tenants;
        this.workers = workers;
        this.stats = stats;
    }

    /** Any thread. */
    public void ask(long groupId, SchedulesDue asked) {
        context.runOnContext(now -> {
            boolean idle = !waiting.containsKey(asked.tenantId());
            ScheduleRequests requests = waiting.computeIfAbsent(asked.tenantId(), id -> new ScheduleRequests());
            QueueId queue = new QueueId(groupId, asked.queueId());
            long receivedNanos = System.nanoTime();
            asked.schedules().forEach(due -> requests.add(new Request(queue, due, asked.nowMs(), receivedNanos)));
            if (idle) {
                admit(asked.tenantId(), requests);
            }
        });
    }

    /** Takes the first requests of one queue that the tenant's limits admit. */
    private void admit(long tenantId, ScheduleRequests requests) {
        long nowNanos = System.nanoTime();
        if (!requests.isEmpty() && isRefused(tenantId)) {
            requests.dropOccurrences();
        }
        Request next = requests.first(nowNanos);
        if (next == null || !leader.leads()) {
            waiting.remove(tenantId);
            return;
        }
        List<Request> batch = new ArrayList<>();
        QueueId queue = next.queue();
        long waitMs = 0;
        while (waitMs == 0
                && batch.size() < MAX_BATCH
                && next != null
                && next.queue().equals(queue)) {
            waitMs = next.due().occurs()
                    ? tenants.reserveOccurrence(tenantId, next.due().bytes())
                    : 0;
            if (waitMs == 0) {
                batch.add(next);
                requests.removeFirst();
                next = requests.first(nowNanos);
            }
        }

        if (batch.isEmpty()) {
            context.owner().setTimer(Math.min(waitMs, MAX_WAIT_MS), fired -> admit(tenantId, requests));
        } else {
            compute(tenantId, batch, advances -> {
                propose(tenantId, queue, advances);
                admit(tenantId, requests);
            });
        }
    }

    private boolean isRefused(long tenantId) {
        return tenants.isSuspended(tenantId)
                || tenants.isOverStorage(tenantId)
                || leader.lackOfRoom(tenantId, 0) != null;
    }

    /** Each schedule is a step of its own, since counting its skipped due times can take milliseconds. */
    private void compute(long tenantId, List<Request> batch, Consumer<List<Advance>> then) {
        Iterator<Request> rest = batch.iterator();
        List<Advance> advances = new ArrayList<>(batch.size());
        workers.work(tenantId, () -> {
            Request request = rest.next();
            try {
                advances.add(advanceOf(request.due(), request.nowMs()));
            } catch (RuntimeException e) {
                String zone = request.due().recurrence().repetition().zone();
                if (missingZones.add(zone)) {
                    LOG.warn("repeating schedules in the time zone '{}' wait: update this node's JDK", zone, e);
                }
            }
            if (!rest.hasNext()) {
                context.runOnContext(now -> then.accept(advances));
            }
            return rest.hasNext();
        });
    }

    private void propose(long tenantId, QueueId queue, List<Advance> advances) {
        long skippedCount = advances.stream().mapToLong(Advance::skippedCount).sum();
        if (skippedCount > 0) {
            stats.reportSkipped(tenantId, tenants.address(tenantId, queue.groupId(), queue.queueId()), skippedCount);
        }
        if (!advances.isEmpty()) {
            var command = new AdvanceSchedulesCommand(queue.queueId(), advances);
            leader.propose(new Pending(command.forGroup(tenantId, queue.groupId()), null));
        }
    }

    /** @throws java.time.DateTimeException if this JVM lacks the schedule's time zone */
    public static Advance advanceOf(SchedulesDue.Due due, long nowMs) {
        Recurrence.Step step = due.occurs()
                ? due.recurrence().step(due.dueMs(), nowMs)
                : new Recurrence.Step(due.recurrence().after(due.dueMs()), 0);
        return new Advance(due.hash(), due.revision(), step.dueMs(), step.skippedCount());
    }
}
