package io.sluice.cli.terminal;

import java.util.Locale;

/** Formats counts and durations for people. */
public final class NumberText {
    private static final long MINUTE_S = 60;
    private static final long HOUR_S = 3_600;
    private static final long DAY_S = 86_400;

    private NumberText() {}

    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** Formats a duration with its two largest units, for example {@code 3 min 20 s}. */
    public static String duration(long ms) {
        long s = (ms + 500) / 1_000;
        if (ms < 1_000) {
            return ms + " ms";
        } else if (s < 2 * MINUTE_S) {
            return s + " s";
        } else if (s < HOUR_S) {
            return s / MINUTE_S + " min" + rest(s % MINUTE_S, " s");
        } else if (s < DAY_S) {
            return s / HOUR_S + " h" + rest(s % HOUR_S / MINUTE_S, " min");
        }
        return s / DAY_S + " d" + rest(s % DAY_S / HOUR_S, " h");
    }

    /** Formats a duration for a table cell, for example {@code 3m20s}. */
    static String age(long ms) {
        return duration(ms).replace("min", "m").replace(" ", "");
    }

    private static String rest(long amount, String unit) {
        return amount == 0 ? "" : " " + amount + unit;
    }
}
