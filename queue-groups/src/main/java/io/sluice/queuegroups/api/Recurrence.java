package io.sluice.queuegroups.api;

import io.sluice.protocol.Repetition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the due times of a repeating schedule, with this JVM's time-zone data. That data may differ between nodes,
 * so the machine must not call this: the leader does, and logs the result. Immutable.
 *
 * @param anchorMs the time from which an interval counts, unless the repetition has a start
 */
public record Recurrence(Repetition repetition, long anchorMs) {
    /** After an occurrence that was late, due times that are older than this are skipped. */
    public static final long MAX_CATCH_UP_MS = 60_000;

    /** So many skipped due times of a cron expression are counted at once. */
    public static final int MAX_COUNTED_SKIPS = 10_000;

    /** The next due time, and the number of earlier ones that are skipped. */
    public record Step(long dueMs, long skippedCount) {}

    /** Returns why the repetition cannot be used, for people, or null. */
    public static @Nullable String problem(Repetition repetition) {
        String problem = repetition.problem();
        if (problem != null || !repetition.isCron()) {
            return problem;
        }
        try {
            var unused = ZoneId.of(repetition.zone());
        } catch (DateTimeException e) {
            return "there is no time zone '" + repetition.zone() + "': give a name such as Europe/Berlin or UTC";
        }
        String quoted = "the cron expression '" + repetition.cron() + "' ";
        try {
            return new CronExpression(repetition.cron()).after(LocalDate.EPOCH.atStartOfDay()) == null
                    ? quoted + "matches no date: correct its day or its month"
                    : null;
        } catch (RuntimeException e) {
            // The parser has no exception of its own.
            String cause = e instanceof IllegalArgumentException ? " (" + reasonOf(e) + ")" : "";
            return quoted + "is not valid" + cause
                    + ": give minute, hour, day, month and weekday, as in 30 9 * * MON-FRI";
        }
    }

    private static String reasonOf(RuntimeException failure) {
        return String.valueOf(failure.getMessage())
                .replace("Failed to parse cron expression. ", "")
                .strip();
    }

    /** Returns the first due time after a time. The repetition must have no {@link #problem}. */
    public long after(long timeMs) {
        return following().applyAsLong(timeMs);
    }

    /** Returns what follows an occurrence that is sent to its queue now. */
    public Step step(long dueMs, long nowMs) {
        LongUnaryOperator following = following();
        long firstMs = following.applyAsLong(dueMs);
        long oldestMs = nowMs - MAX_CATCH_UP_MS;
        if (firstMs > oldestMs) {
            return new Step(firstMs, 0);
        }
        long nextMs = following.applyAsLong(oldestMs);
        long skippedCount = repetition.isCron()
                ? LongStream.iterate(firstMs, each -> each < nextMs, following)
                        .limit(MAX_COUNTED_SKIPS)
                        .count()
                : (nextMs - firstMs) / repetition.everyMs();
        return new Step(nextMs, skippedCount);
    }

    private LongUnaryOperator following() {
        long startMs = repetition.startMs();
        if (repetition.isCron()) {
            CronExpression cron = new CronExpression(repetition.cron());
            ZoneRules zone = ZoneId.of(repetition.zone()).getRules();
            return timeMs -> after(cron, zone, Instant.ofEpochMilli(Math.max(timeMs, startMs - 1)))
                    .toEpochMilli();
        }
        long everyMs = repetition.everyMs();
        long firstMs = startMs == 0 ? anchorMs + everyMs : startMs;
        return timeMs -> timeMs < firstMs ? firstMs : firstMs + ((timeMs - firstMs) / everyMs + 1) * everyMs;
    }

    /**
     * Searches one period with a fixed offset after the other. A named time of day that a change of the offset omits is
     * due at that change, and one that it repeats is due the first time. Other expressions follow the real time.
     */
    private static Instant after(CronExpression cron, ZoneRules zone, Instant time) {
        Instant period = time;
        Instant searched = time;
        while (true) {
            ZoneOffset offset = zone.getOffset(period);
            LocalDateTime local = Objects.requireNonNull(cron.after(LocalDateTime.ofInstant(searched, offset)));
            Instant match = local.toInstant(offset);
            ZoneOffsetTransition change = zone.nextTransition(period);
            if (change != null && !match.isBefore(change.getInstant())) {
                if (cron.namesHours() && local.isBefore(change.getDateTimeAfter())) {
                    return change.getInstant();
                }
                period = change.getInstant();
                searched = period.minusMillis(1);
            } else if (cron.namesHours()
                    && !offset.equals(zone.getValidOffsets(local).getFirst())) {
                searched = match;
            } else {
                return match;
            }
        }
    }
}
