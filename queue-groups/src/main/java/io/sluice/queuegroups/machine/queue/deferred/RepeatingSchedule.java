package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Repetition;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunCodec;

/**
 * One repeating schedule. Immutable.
 *
 * @param run its message, as {@link DeferredRuns} describes it. The position numbers the schedules of a queue
 * @param next what the leader is asked about next
 */
public record RepeatingSchedule(Run run, Recurrence recurrence, boolean paused, Next next, History history) {
    private static final int HEAP_BYTES = 560;

    /**
     * The next step of a schedule.
     *
     * @param revision tells this step from all others of the queue's schedules
     * @param dueMs {@link Run#NEVER} while the schedule is paused
     * @param occurs whether an occurrence is due then. Otherwise the schedule lacks its first due time after that time
     * @param wakeMs when a tick looks at the schedule again
     * @param attempts how many ticks have found the step due
     */
    public record Next(long revision, long dueMs, boolean occurs, long wakeMs, int attempts) {}

    /**
     * What a schedule has done so far.
     *
     * @param outboxPosition where its last occurrence has entered an outbox, or 0
     */
    public record History(long lastDueMs, long occurrenceCount, long skippedCount, long outboxPosition) {
        static final History NONE = new History(0, 0, 0, 0);
    }

    long hash() {
        return DeferredRuns.hashIn(run);
    }

    long heapBytes() {
        Repetition repetition = recurrence.repetition();
        return (long) HEAP_BYTES + TextHeap.bytes(repetition.cron()) + TextHeap.bytes(repetition.zone());
    }

    RepeatingSchedule withRun(Run other) {
        return new RepeatingSchedule(other, recurrence, paused, next, history);
    }

    RepeatingSchedule withNext(Next other) {
        return new RepeatingSchedule(run, recurrence, paused, other, history);
    }

    void write(StateWriter out) {
        Repetition repetition = recurrence.repetition();
        new RunCodec().write(run, out);
        out.varint(repetition.everyMs());
        out.string(repetition.cron());
        out.string(repetition.zone());
        out.varint(repetition.startMs());
        out.varint(recurrence.anchorMs());
        out.bool(paused);
        out.varint(next.revision);
        out.i64(next.dueMs);
        out.bool(next.occurs);
        out.i64(next.wakeMs);
        out.u8(next.attempts);
        out.varint(history.lastDueMs);
        out.varint(history.occurrenceCount);
        out.varint(history.skippedCount);
        out.varint(history.outboxPosition);
    }

    static RepeatingSchedule read(StateReader in) {
        return new RepeatingSchedule(
                new RunCodec().read(in),
                new Recurrence(new Repetition(in.varint(), in.string(), in.string(), in.varint()), in.varint()),
                in.bool(),
                new Next(in.varint(), in.i64(), in.bool(), in.i64(), in.u8()),
                new History(in.varint(), in.varint(), in.varint(), in.varint()));
    }
}
