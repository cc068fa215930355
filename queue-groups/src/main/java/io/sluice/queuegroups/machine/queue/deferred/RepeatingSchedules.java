package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Repetition;
import io.sluice.queuegroups.api.Effect.SchedulesDue.Due;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand.Advance;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedule.History;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedule.Next;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import it.unimi.dsi.fastutil.longs.Long2LongAVLTreeMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The repeating schedules of one queue. A tick finds those that are due, and the leader then advances each of them in
 * one command: that sends the occurrence, and sets the next due time. The owner acquires and releases the messages.
 *
 * <p><em>Invariants:</em> a schedule is not advanced while its last occurrence waits in an outbox, so a full queue
 * collects no backlog of occurrences.
 */
public final class RepeatingSchedules {
    /** Limits the time for which a relocation, a merge or a deletion scans them. */
    public static final int MAX_COUNT = 10_000;

    /** The pause after the first look at a schedule whose last occurrence is in its outbox. Pauses double. */
    private static final long MIN_PAUSE_MS = 64;

    /** The least time that the leader has for its response. */
    private static final long LEADER_PAUSE_MS = 512;

    private static final int MAX_DOUBLINGS = 8;

    /** The longest pause in a queue with few schedules. With more, each adds 2 ms, which limits the work of ticks. */
    private static final long FEW_PAUSE_MS = 2_048;

    private static final int UNITS_EACH = 8;

    private final StateMap<RepeatingSchedule> byPosition = new StateMap<>();
    private final Long2LongAVLTreeMap positionsByHash = new Long2LongAVLTreeMap();
    private final TreeSet<RepeatingSchedule> byWakeTime = new TreeSet<>(
            Comparator.<RepeatingSchedule>comparingLong(each -> each.next().wakeMs())
                    .thenComparingLong(each -> each.next().dueMs())
                    .thenComparingLong(each -> each.run().position()));

    /** The next position or revision. */
    private long nextNumber = 1;

    private long bytes;
    private long heapBytes;

    RepeatingSchedules() {}

    public int count() {
        return byPosition.size();
    }

    long bytes() {
        return bytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    long nextDueMs() {
        return byWakeTime.isEmpty() ? Run.NEVER : byWakeTime.first().next().wakeMs();
    }

    public @Nullable RepeatingSchedule find(long hash) {
        return byPosition.find(positionsByHash.get(hash));
    }

    /** Returns up to {@code max} schedules after a position, oldest first. */
    public List<RepeatingSchedule> page(long after, int max) {
        return Stream.iterate(
                        byPosition.after(after),
                        Objects::nonNull,
                        each -> byPosition.after(each.run().position()))
                .limit(max)
                .toList();
    }

    /** Returns all schedules, oldest first. The caller must not change this object while it iterates. */
    Collection<RepeatingSchedule> all() {
        return byPosition.readOnly();
    }

    /**
     * Stores a schedule, and returns the message that it replaces, or null. A replaced schedule stays paused. It also
     * keeps its next due time if the repetition is the same, so that an application can store it at each start.
     */
    @Nullable
    Run put(Run run, Repetition repetition, long nowMs) {
        RepeatingSchedule old = find(DeferredRuns.hashIn(run));
        Recurrence recurrence = new Recurrence(repetition, nowMs);
        if (old == null) {
            set(new RepeatingSchedule(
                    run.atPosition(nextNumber++), recurrence, false, start(false, nowMs), History.NONE));
            return null;
        }
        RepeatingSchedule kept = old.withRun(run.atPosition(old.run().position()));
        set(
                old.recurrence().repetition().equals(repetition)
                        ? kept
                        : new RepeatingSchedule(
                                kept.run(), recurrence, old.paused(), start(old.paused(), nowMs), old.history()));
        return old.run();
    }

    /** Adds a schedule of another queue, whose id must be free here. */
    void adopt(RepeatingSchedule other) {
        History history = other.history();
        set(new RepeatingSchedule(
                other.run().atPosition(nextNumber++),
                other.recurrence(),
                other.paused(),
                next(other.next().dueMs(), other.next().occurs()),
                new History(history.lastDueMs(), history.occurrenceCount(), history.skippedCount(), 0)));
    }

    private Next start(boolean paused, long nowMs) {
        return next(paused ? Run.NEVER : nowMs, /* occurs= */ false);
    }

    private Next next(long dueMs, boolean occurs) {
        return new Next(nextNumber++, dueMs, occurs, dueMs, /* attempts= */ 0);
    }

    void setPaused(RepeatingSchedule schedule, boolean paused, long nowMs) {
        if (schedule.paused() != paused) {
            // An occurrence of a paused schedule was made due on purpose. Its old time would replay the pause.
            Next next = !paused && schedule.next().occurs() ? next(nowMs, /* occurs= */ true) : start(paused, nowMs);
            set(new RepeatingSchedule(schedule.run(), schedule.recurrence(), paused, next, schedule.history()));
        }
    }

    /** Makes an additional occurrence due now, unless one is due already. */
    void makeDue(RepeatingSchedule schedule, long nowMs) {
        if (!schedule.next().occurs() || schedule.next().dueMs() > nowMs) {
            set(schedule.withNext(next(nowMs, /* occurs= */ true)));
        }
    }

    /** Returns the schedules that the leader can advance now, as far as the budget allows. */
    List<Due> pollDue(long nowMs, WorkBudget budget, ReleaseOutbox outbox) {
        List<Due> due = new ArrayList<>(0);
        while (nextDueMs() <= nowMs && budget.take(UNITS_EACH)) {
            RepeatingSchedule schedule = byWakeTime.first();
            Next next = schedule.next();
            long maxPauseMs = Math.max(FEW_PAUSE_MS, 2L * Integer.highestOneBit(count()));
            long pauseMs = Math.min(maxPauseMs, MIN_PAUSE_MS << next.attempts());
            if (!next.occurs()
                    || !outbox.holds(schedule.run(), schedule.history().outboxPosition())) {
                due.add(new Due(
                        schedule.hash(),
                        next.revision(),
                        schedule.recurrence(),
                        next.dueMs(),
                        next.occurs(),
                        schedule.run().bytes()));
                pauseMs = Math.max(pauseMs, LEADER_PAUSE_MS);
            }
            // Schedules that wait share their ticks, and the longest overdue one is first.
            long wakeMs = (nowMs / pauseMs + 2) * pauseMs;
            int attempts = Math.min(MAX_DOUBLINGS, next.attempts() + 1);
            set(schedule.withNext(new Next(next.revision(), next.dueMs(), next.occurs(), wakeMs, attempts)));
        }
        return due;
    }

    void advance(Advance advance, ReleaseOutbox outbox) {
        RepeatingSchedule schedule = find(advance.hash());
        if (schedule == null || schedule.next().revision() != advance.revision()) {
            return;
        }
        long dueMs = schedule.next().dueMs();
        History old = schedule.history();
        boolean paused = schedule.paused();
        long skippedCount = old.skippedCount() + (paused ? 0 : advance.skippedCount());
        History history = schedule.next().occurs()
                ? new History(dueMs, old.occurrenceCount() + 1, skippedCount, outbox.add(schedule.run(), dueMs))
                : new History(old.lastDueMs(), old.occurrenceCount(), skippedCount, old.outboxPosition());
        Next next = next(paused ? Run.NEVER : advance.nextDueMs(), !paused);
        set(new RepeatingSchedule(schedule.run(), schedule.recurrence(), paused, next, history));
    }

    private void set(RepeatingSchedule schedule) {
        remove(schedule.hash());
        byPosition.put(schedule.run().position(), schedule);
        positionsByHash.put(schedule.hash(), schedule.run().position());
        byWakeTime.add(schedule);
        bytes += schedule.run().bytes();
        heapBytes += schedule.heapBytes();
    }

    /** Removes the schedule with this hash and returns its message, or returns null. */
    @Nullable
    Run remove(long hash) {
        RepeatingSchedule schedule = byPosition.remove(positionsByHash.remove(hash));
        if (schedule == null) {
            return null;
        }
        byWakeTime.remove(schedule);
        bytes -= schedule.run().bytes();
        heapBytes -= schedule.heapBytes();
        return schedule.run();
    }

    void rewrite(Predicate<Run> wanted, RunDeque.Rewriter rewriter) {
        for (RepeatingSchedule each :
                all().stream().filter(one -> wanted.test(one.run())).toList()) {
            rewriter.rewrite(each.run(), copy -> set(each.withRun(copy)));
        }
    }

    void write(StateWriter out) {
        out.varint(nextNumber);
        byPosition.write(out, RepeatingSchedule::write);
    }

    void read(StateReader in) {
        nextNumber = in.varint();
        for (int left = in.count(); left > 0; left--) {
            set(RepeatingSchedule.read(in));
        }
    }
}
