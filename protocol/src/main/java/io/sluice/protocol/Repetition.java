package io.sluice.protocol;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * When the occurrences of a repeating schedule are due: at a fixed interval, or by a cron expression. Only a node
 * checks the expression and the zone. Immutable.
 *
 * @param everyMs the interval; 0 with a cron expression
 * @param cron five fields, such as {@code 30 9 * * MON-FRI}; empty with an interval
 * @param zone the time zone of the cron expression, such as {@code Europe/Berlin}; empty with an interval
 * @param startMs no occurrence is due before this time since the epoch, and intervals count from it. With 0, intervals
 *     count from the moment at which the schedule is stored
 */
public record Repetition(long everyMs, String cron, String zone, long startMs) {
    public static final long MIN_INTERVAL_MS = 1_000;

    /** The header in which an occurrence has the id of its schedule. */
    public static final String ID_HEADER = "sluice-schedule";

    /** The header in which an occurrence has its due time, in ISO 8601 and UTC. */
    public static final String DUE_HEADER = "sluice-due-time";

    /** The first millisecond of the year 10000, which the header could not show in its usual form. */
    private static final long END_OF_TIME_MS = 253_402_300_800_000L;

    public static Repetition every(Duration interval) {
        return new Repetition(interval.toMillis(), "", "", 0);
    }

    public static Repetition cron(String expression, ZoneId zone) {
        return new Repetition(0, expression, zone.getId(), 0);
    }

    public Repetition startingAt(Instant start) {
        return new Repetition(everyMs, cron, zone, start.toEpochMilli());
    }

    public boolean isCron() {
        return !cron.isEmpty();
    }

    /** Returns why no schedule can have this, for people, or null. */
    public @Nullable String problem() {
        if (startMs != 0 && (startMs < Deferral.EARLIEST_TIME || startMs >= END_OF_TIME_MS)) {
            return "the start " + startMs + " is not within the years 2001 to 9999: give milliseconds since 1970";
        } else if (isCron() && everyMs != 0) {
            return "give either an interval or a cron expression";
        } else if (isCron()) {
            String problem = Deferral.nameProblem("cron expression", cron);
            return problem == null ? Deferral.nameProblem("time zone", zone) : problem;
        } else if (everyMs < MIN_INTERVAL_MS || everyMs > MessageValidator.MAX_DURATION_MS) {
            return "the interval is " + everyMs + " ms, allowed are " + MIN_INTERVAL_MS + " to "
                    + MessageValidator.MAX_DURATION_MS;
        }
        return zone.isEmpty() ? null : "only a cron expression has a time zone: an interval ignores local time";
    }

    /** Returns the rule for people, such as {@code every 60000 ms}. */
    public String describe() {
        return (isCron() ? "cron " + cron + " in " + zone : "every " + everyMs + " ms")
                + (startMs == 0 ? "" : " from " + Instant.ofEpochMilli(startMs));
    }
}
