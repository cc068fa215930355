package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.TenantWorkers;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand.Advance;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to {@link Effect.SchedulesDue} on the leader. It admits each occurrence like a publish of its tenant, and
 * computes the next due time. It may drop any request, because the machine repeats it.
 *
 * <p>Safe for any thread.
 */
public final class ScheduleAdvancer {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleAdvancer.class);

    /** The most requests of one tenant that wait for a worker. */
    private static final int MAX_WAITING = 1_024;

    private final TenantLookup tenants;
    private final TenantWorkers workers;
    private final Skips skips;
    private final Consumer<ShardCommand> propose;
    private final Map<Long, Integer> waitingCounts = new ConcurrentHashMap<>();

    /** Tells a tenant of skipped occurrences. */
    public interface Skips {
        void report(long tenantId, String queue, long count);
    }

    public ScheduleAdvancer(TenantLookup tenants, TenantWorkers workers, Skips skips, Consumer<ShardCommand> propose) {
        this.tenants = tenants;
        this.workers = workers;
        this.skips = skips;
        this.propose = propose;
    }

    public void ask(long groupId, Effect.SchedulesDue due) {
        long tenantId = due.tenantId();
        if (waitingCounts.getOrDefault(tenantId, 0) >= MAX_WAITING) {
            return;
        }
        waitingCounts.merge(tenantId, 1, Integer::sum);
        workers.work(tenantId, () -> {
            waitingCounts.computeIfPresent(tenantId, (id, count) -> count == 1 ? null : count - 1);
            advance(groupId, due);
            return false;
        });
    }

    private void advance(long groupId, Effect.SchedulesDue due) {
        AdvanceSchedulesCommand command = respond(due, bytes -> tenants.admitOccurrence(due.tenantId(), bytes));
        long skippedCount =
                command.schedules().stream().mapToLong(Advance::skippedCount).sum();
        if (skippedCount > 0) {
            skips.report(due.tenantId(), tenants.address(due.tenantId(), groupId, due.queueId()), skippedCount);
        }
        if (!command.schedules().isEmpty()) {
            propose.accept(command.forGroup(due.tenantId(), groupId));
        }
    }

    /** @param admits decides on an occurrence of so many bytes */
    public static AdvanceSchedulesCommand respond(Effect.SchedulesDue due, LongPredicate admits) {
        List<Advance> advances = new ArrayList<>();
        for (Effect.SchedulesDue.Due each : due.schedules()) {
            try {
                if (!each.occurs() || admits.test(each.bytes())) {
                    Recurrence.Step step = each.occurs()
                            ? each.recurrence().step(each.dueMs(), due.nowMs())
                            : new Recurrence.Step(each.recurrence().after(each.dueMs()), 0);
                    advances.add(new Advance(each.hash(), each.revision(), step.dueMs(), step.skippedCount()));
                }
            } catch (DateTimeException e) {
                LOG.warn(
                        "a repeating schedule waits, because this JVM lacks its time zone {}: update the JDK",
                        each.recurrence().repetition().zone());
            }
        }
        return new AdvanceSchedulesCommand(due.queueId(), advances);
    }
}
