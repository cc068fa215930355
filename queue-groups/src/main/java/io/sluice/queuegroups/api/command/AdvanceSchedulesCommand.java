package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;

/**
 * The leader's response to {@code Effect.SchedulesDue}. Each schedule sends its due occurrence, if it has one, and
 * takes the next due time. A schedule that has changed since the effect is left alone, so a repeat changes nothing.
 *
 * <p>Layout 7: {@code u64 queueId, u32 count}, then {@code u64 hash, u64 revision, u64 nextDueMs, u64 skippedCount} for
 * each schedule.
 */
public record AdvanceSchedulesCommand(long queueId, List<Advance> schedules) implements Payload {
    /** @param hash of the schedule's id */
    public record Advance(long hash, long revision, long nextDueMs, long skippedCount) {}

    @Override
    public CommandType type() {
        return CommandType.ADVANCE_SCHEDULES;
    }

    @Override
    public int layout() {
        return FormatFeature.SCHEDULES.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i32(schedules.size());
        schedules.forEach(each ->
                out.i64(each.hash).i64(each.revision).i64(each.nextDueMs).i64(each.skippedCount));
    }

    public static AdvanceSchedulesCommand read(PayloadReader in) {
        long queueId = in.i64();
        List<Advance> schedules = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            schedules.add(new Advance(in.i64(), in.i64(), in.i64(), in.i64()));
        }
        in.end();
        return new AdvanceSchedulesCommand(queueId, schedules);
    }
}
