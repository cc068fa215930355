package io.sluice.connect.jdbc;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the spellings of times that have only one meaning. Throws {@link DateTimeException} for all others, such as
 * {@code 01/02/2024}. Stateless.
 */
public final class TimeSpellings {
    private static final String CLOCK =
            "(?<hour>\\d\\d|\\d(?=:)):?(?<minute>\\d\\d)(?::?(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9})0*)?)?"
                    + "(?: ?(?<half>[AP]M))?";
    private static final String ZONE =
            " ?(?:Z|UTC|GMT)?(?<offset>[+-]\\d\\d(?::?\\d\\d){0,2})?(?:(?<=Z|[+-]\\d\\d:\\d\\d)\\[[^]]+]| UTC)?";
    private static final Pattern TIME = Pattern.compile(CLOCK + ZONE, Pattern.CASE_INSENSITIVE);
    private static final Pattern MOMENT = Pattern.compile(
            "(?<year>[+-]?\\d{4,7})[-/.](?<month>\\d\\d?)[-/.](?<day>\\d\\d?)(?:[T ]" + CLOCK + ")?" + ZONE
                    + "(?<era> BC)?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern COMPACT = Pattern.compile("^(\\d{4})(\\d\\d)(\\d\\d)(?=T|$)");

    /** The years 2001 to 2286, in which the number of digits tells the unit. */
    private static final Pattern EPOCH = Pattern.compile("([1-9]\\d{9})(?:\\.(\\d{1,9})|((?:\\d{3}){0,3}))");

    private TimeSpellings() {}

    /** A date alone is its midnight, and a time without a zone is in UTC. */
    public static OffsetDateTime moment(String text) {
        Matcher parts = MOMENT.matcher(COMPACT.matcher(text).replaceFirst("$1-$2-$3"));
        if (parts.matches()) {
            int year = number(parts, "year");
            LocalDate date = LocalDate.of(
                    parts.group("era") == null ? year : 1 - year, number(parts, "month"), number(parts, "day"));
            return OffsetDateTime.of(date, clock(parts), offset(parts));
        }
        Matcher epoch = EPOCH.matcher(text);
        return epoch.matches()
                ? Instant.ofEpochSecond(
                                Long.parseLong(epoch.group(1)), nanos(epoch.group(epoch.group(2) == null ? 3 : 2)))
                        .atOffset(ZoneOffset.UTC)
                : OffsetDateTime.parse(
                        text, DateTimeFormatter.RFC_1123_DATE_TIME.withResolverStyle(ResolverStyle.STRICT));
    }

    public static OffsetTime time(String text) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches() || !text.contains(":")) {
            throw new DateTimeException(text);
        }
        return OffsetTime.of(clock(parts), offset(parts));
    }

    /** As SQL writes it, with {@code rest} between the day and the era. */
    public static String sql(LocalDate date, String rest) {
        int year = date.getYear();
        if (year >= 1 && year <= 9_999) {
            return date + rest;
        }
        return String.format(
                Locale.ROOT,
                "%04d-%02d-%02d%s%s",
                year < 1 ? 1 - year : year,
                date.getMonthValue(),
                date.getDayOfMonth(),
                rest,
                year < 1 ? " BC" : "");
    }

    private static LocalTime clock(Matcher parts) {
        int hour = number(parts, "hour");
        String half = parts.group("half");
        if (half != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + (half.equalsIgnoreCase("PM") ? 12 : 0);
        }
        return LocalTime.of(hour, number(parts, "minute"), number(parts, "second"), nanos(parts.group("fraction")));
    }

    private static ZoneOffset offset(Matcher parts) {
        return parts.group("offset") == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group("offset"));
    }

    private static int number(Matcher parts, String name) {
        return parts.group(name) == null ? 0 : Integer.parseInt(parts.group(name));
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "000000000").substring(0, 9));
    }
}
