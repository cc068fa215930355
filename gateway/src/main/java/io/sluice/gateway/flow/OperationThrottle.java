package io.sluice.gateway.flow;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Delays the operations that exceed a tenant's rate of operations and cannot be refused: acks, changes of prefetch, and
 * credit after refused publishes.
 *
 * <p>Waiting tasks are merged: each runs once after the pause, however often it was added. <em>Confined to:</em> one
 * event loop.
 */
public final class OperationThrottle {
    private static final int RANGES_PER_OPERATION = 64;
    private static final int GATHER_MS = 50;
    /** A consumer counts once for each partition. */
    private static final int MAX_RESUMES_PER_SECOND = 256;

    private final TenantGate gate;
    private final Timers timers;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final List<Runnable> gathered = new ArrayList<>();
    private long untilNs;
    private long resumesSinceNs;
    private int resumeCount;
    private int scatteredRanges;
    private boolean releasing;
    private boolean everPaused;

    public OperationThrottle(TenantGate gate, Timers timers) {
        this.gate = gate;
        this.timers = timers;
        this.untilNs = timers.nowNs();
        this.resumesSinceNs = untilNs;
    }

    /** Counts operations that have already happened, and begins a pause if they exceed the rate. */
    public void charge(int count) {
        if (count > 0 && gate.chargeOperations(count) instanceof Verdict.Paced throttled) {
            untilNs = timers.nowNs() + throttled.waitNs();
            everPaused = true;
        }
    }

    /** Counts ranges of acks as operations, because acks with gaps cost the shard more than consecutive ones. */
    public void settled(int ranges) {
        scatteredRanges += ranges;
        charge(scatteredRanges / RANGES_PER_OPERATION);
        scatteredRanges %= RANGES_PER_OPERATION;
    }

    /**
     * Counts the operations of resuming a consumer, even beyond the rate, because a refusal could outlast the
     * consumer's grace period.
     *
     * @return false, without counting, if too many consumers were resumed in this second
     */
    public boolean chargeResume(int count) {
        if (timers.nowNs() - resumesSinceNs >= 1_000_000_000L) {
            resumesSinceNs = timers.nowNs();
            resumeCount = 0;
        }
        if (resumeCount >= MAX_RESUMES_PER_SECOND) {
            return false;
        }
        resumeCount++;
        charge(count);
        return true;
    }

    /**
     * Counts the further partitions to which a resumed consumer attaches. They count afterwards, so that a consumer of
     * many partitions is not refused.
     */
    public void countResumedPartitions(int count) {
        resumeCount += count;
    }

    /**
     * Like {@link #holds}, for a task that must not wait for long. It runs after {@link #GATHER_MS} at the latest,
     * together with other such tasks.
     */
    public boolean gathers(Runnable task) {
        if (waitMs() == 0 && gathered.isEmpty()) {
            return false;
        }
        if (gathered.isEmpty()) {
            timers.after(GATHER_MS, () -> {
                List<Runnable> due = List.copyOf(gathered);
                gathered.clear();
                due.forEach(EndOfTurnTasks::runOne);
            });
        }
        gathered.add(task);
        return true;
    }

    /** Returns the remaining time of the pause, or 0. */
    public long waitMs() {
        return Math.max(0, (untilNs - timers.nowNs() + 999_999) / 1_000_000);
    }

    public boolean wasPausedWithin(long ms) {
        return everPaused && timers.nowNs() - untilNs < ms * 1_000_000;
    }

    /** Returns whether operations are paused. If so, the task runs after the pause. */
    public boolean holds(Runnable task) {
        if (releasing || waitMs() == 0) {
            return false;
        }
        if (waiting.isEmpty()) {
            timers.after(waitMs(), this::release);
        }
        waiting.add(task);
        return true;
    }

    private void release() {
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        // The tasks run even if the pause has been extended. Otherwise a client that keeps sending would never have its
        // acks applied.
        releasing = true;
        due.forEach(EndOfTurnTasks::runOne);
        releasing = false;
    }
}
