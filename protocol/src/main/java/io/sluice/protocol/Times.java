package io.sluice.protocol;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a point in time as ISO 8601 and the program {@code date} print it, for all commands, routes and files:
 *
 * <ul>
 *   <li>{@code 2030-01-31T08:00:00Z}, {@code 2030-01-31 09:00:00+01:00} or {@code 20300131T0800Z};
 *   <li>{@code Thu Jan 31 09:00:00 CET 2030} or {@code Thu, 31 Jan 2030 09:00:00 +0100}, with English names;
 *   <li>Unix time: {@code @1896076800}, or 10, 13, 16 or 19 digits for seconds, ms, µs or ns.
 * </ul>
 *
 * <p>It refuses a text that has several meanings, such as {@code 01/02/2030}. The result does not depend on the
 * machine's clock, locale or time-zone data. Stateless.
 */
public final class Times {
    /** A longer text is refused. */
    public static final int MAX_CHARS = 100;

    private static final String CLOCK = "(?<hour>\\d\\d|\\d(?=:))"
            + "(?::?(?<minute>\\d\\d)(?::?(?<second>\\d\\d)(?:[.,](?<fraction>\\d{0,9})0*)?)?|(?<=T\\d\\d)(?=[Z+-]))"
            + "(?: ?(?<half>[AP]M))?";
    /** An offset decides. A name after it, as in {@code +01:00[Europe/Berlin]} or {@code +0100 CET}, is a comment. */
    private static final String ZONE = "(?: ?(?:Z|UTC|GMT)?(?<offset>Z|[+-]\\d\\d(?::?\\d\\d){0,2})"
            + "(?:\\[[^]]+]| \\([^)]+\\)| [A-Z]{3,5})?| ?(?<zone>UT|[A-Z]{3,5}))?";

    private static final Pattern WITH_NUMBERS = Pattern.compile(
            "(?<year>[+-]\\d{4,9}|\\d{4,7})[-/.](?<month>\\d\\d?)[-/.](?<day>\\d\\d?)(?:[T ]" + CLOCK + ")?" + ZONE
                    + "(?<era> BC)?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern WITH_NAMES = Pattern.compile(
            "(?:(?<weekday>[A-Z]{3,9}),? )?(?<date>[A-Z]{3,9} \\d\\d?|\\d\\d? [A-Z]{3,9}),?(?: (?<year>\\d{4}))?"
                    + " (?=\\d\\d?:)" + CLOCK + ZONE + "(?: (?<lastYear>\\d{4}))?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern COMPACT_DATE = Pattern.compile("^(\\d{4})(\\d\\d)(\\d\\d)(?=T|$)");
    /** Without the {@code @}, these are the years 2001 to 2286, in which the number of digits tells the unit. */
    private static final Pattern UNIX =
            Pattern.compile("(@\\d{1,11}(?!\\d)|[1-9]\\d{9})(?:\\.(\\d{1,9})|((?:\\d{3}){0,3}))");

    private static final Pattern SPACES = Pattern.compile("[\\s\\h]+");
    private static final Pattern LOST_PLUS = Pattern.compile(".*T[\\d:.,]+ \\d\\d(:?\\d\\d)?");

    private Times() {}

    /**
     * Returns the milliseconds since 1970 of a time that names its zone.
     *
     * @throws DateTimeException with a message for people, which quotes the text and names the remedy
     */
    public static long parseMs(String text) {
        try {
            return read(text, null).toInstant().toEpochMilli();
        } catch (ArithmeticException e) {
            throw refusal(text, "is too far from today: correct its year");
        }
    }

    /**
     * Reads a time that may lack its zone. A date alone is its midnight.
     *
     * @throws DateTimeException as {@link #parseMs} does
     */
    public static OffsetDateTime parse(String text, ZoneOffset defaultZone) {
        return read(text, defaultZone);
    }

    private static OffsetDateTime read(String typed, @Nullable ZoneOffset defaultZone) {
        if (typed.length() > MAX_CHARS) {
            throw unreadable(typed);
        }
        String text = SPACES.matcher(typed).replaceAll(" ").strip().replace('\u2212', '-');
        Matcher unix = UNIX.matcher(text);
        if (unix.matches()) {
            long seconds = Long.parseLong(unix.group(1).replace("@", ""));
            return Instant.ofEpochSecond(seconds, nanos(unix.group(unix.group(2) == null ? 3 : 2)))
                    .atOffset(ZoneOffset.UTC);
        }
        Matcher numbers = WITH_NUMBERS.matcher(COMPACT_DATE.matcher(text).replaceFirst("$1-$2-$3"));
        boolean hasNumbers = numbers.matches();
        Matcher parts = hasNumbers ? numbers : WITH_NAMES.matcher(text);
        if (!hasNumbers && !(parts.matches() && (parts.group("year") == null) != (parts.group("lastYear") == null))) {
            throw unreadable(text);
        }
        LocalDateTime local;
        ZoneOffset offset;
        try {
            local = atClock(hasNumbers ? numberedDate(parts) : namedDate(parts), parts);
            String given = parts.group("offset");
            offset = given == null ? null : ZoneOffset.of(given.toUpperCase(Locale.ROOT));
        } catch (DateTimeException e) {
            throw refusal(text, "is not a valid time: " + e.getMessage());
        }
        return local.atOffset(offset != null ? offset : zone(text, parts.group("zone"), defaultZone));
    }

    private static LocalDate numberedDate(Matcher parts) {
        int year = number(parts, "year");
        return LocalDate.of(parts.group("era") == null ? year : 1 - year, number(parts, "month"), number(parts, "day"));
    }

    private static LocalDate namedDate(Matcher parts) {
        String dayAndMonth = parts.group("date");
        LocalDate date = LocalDate.of(
                number(parts, parts.group("year") == null ? "lastYear" : "year"),
                named(Month.values(), dayAndMonth.replaceAll("[\\d ]", ""), "month"),
                Integer.parseInt(dayAndMonth.replaceAll("\\D", "")));
        String weekday = parts.group("weekday");
        if (weekday != null && named(DayOfWeek.values(), weekday, "weekday") != date.getDayOfWeek()) {
            throw new DateTimeException(date + " is not a " + weekday + "; correct the date, or omit the weekday");
        }
        return date;
    }

    private static <T extends Enum<T>> T named(T[] values, String word, String what) {
        for (T value : values) {
            if (value.name().startsWith(word.toUpperCase(Locale.ROOT))) {
                return value;
            }
        }
        throw new DateTimeException(word + " is not an English " + what + "; use `date -Iseconds`");
    }

    /** ISO 8601 also has 24:00 for the end of a day, and leap seconds. Both mean the start of the next minute. */
    private static LocalDateTime atClock(LocalDate date, Matcher parts) {
        int hour = number(parts, "hour");
        int minute = number(parts, "minute");
        int second = number(parts, "second");
        int nanos = nanos(parts.group("fraction"));
        String half = parts.group("half");
        if (half != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + (half.equalsIgnoreCase("PM") ? 12 : 0);
        }
        if (hour == 24 && minute == 0 && second == 0 && nanos == 0) {
            return date.plusDays(1).atStartOfDay();
        }
        return minute == 59 && second == 60
                ? date.atTime(hour, minute, 0, nanos).plusMinutes(1)
                : date.atTime(hour, minute, second, nanos);
    }

    private static ZoneOffset zone(String text, @Nullable String name, @Nullable ZoneOffset defaultZone) {
        if (name == null) {
            if (defaultZone == null) {
                throw refusal(
                        text,
                        "has no time zone: add Z for UTC or an offset, as in 2030-01-31T08:00:00Z or"
                                + " 2030-01-31T09:00:00+01:00");
            }
            return defaultZone;
        }
        String offsets = offsetsOf(name.toUpperCase(Locale.ROOT));
        if (offsets.isEmpty() || offsets.contains(" ")) {
            String zone = offsets.isEmpty()
                    ? "the unknown time zone " + name
                    : "the time zone " + name + ", which can mean " + offsets;
            throw refusal(text, "has " + zone + ": give an offset instead, as `date -Iseconds` prints it");
        }
        return ZoneOffset.of(offsets);
    }

    /** Returns what an abbreviation means in the tz database, from which {@code date} takes it. Empty if unknown. */
    private static String offsetsOf(String abbreviation) {
        return switch (abbreviation) {
            case "UT", "UTC", "GMT", "WET" -> "Z";
            case "BST", "CET", "MET", "WAT", "WEST" -> "+01";
            case "CAT", "CEST", "EET", "MEST", "SAST" -> "+02";
            case "EAT", "EEST", "IDT", "MSK" -> "+03";
            case "PKT" -> "+05";
            case "WIB" -> "+07";
            case "AWST", "HKT", "WITA" -> "+08";
            case "JST", "KST", "WIT" -> "+09";
            case "ACST" -> "+09:30";
            case "AEST", "CHST" -> "+10";
            case "ACDT" -> "+10:30";
            case "AEDT" -> "+11";
            case "NZST" -> "+12";
            case "NZDT" -> "+13";
            case "NDT" -> "-02:30";
            case "ADT" -> "-03";
            case "NST" -> "-03:30";
            case "AST", "EDT" -> "-04";
            case "EST" -> "-05";
            case "MDT" -> "-06";
            case "MST", "PDT" -> "-07";
            case "AKDT" -> "-08";
            case "AKST", "HDT" -> "-09";
            case "HST" -> "-10";
            case "SST" -> "-11";
            case "CDT" -> "-05:00 or -04:00";
            case "CST" -> "-06:00, -05:00 or +08:00";
            case "IST" -> "+05:30, +02:00 or +01:00";
            case "PST" -> "-08:00 or +08:00";
            default -> "";
        };
    }

    private static int number(Matcher parts, String name) {
        return parts.group(name) == null ? 0 : Integer.parseInt(parts.group(name));
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "000000000").substring(0, 9));
    }

    private static DateTimeException unreadable(String text) {
        return refusal(
                text,
                text.length() <= MAX_CHARS && LOST_PLUS.matcher(text).matches()
                        ? "is not a valid time: its offset has no sign; in a URL, write + as %2B"
                        : "is not a valid time: give one with its zone, such as 2030-01-31T08:00:00Z, or the output of"
                                + " `date -Iseconds`");
    }

    private static DateTimeException refusal(String text, String problem) {
        String shown = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
        return new DateTimeException("'" + shown.replaceAll("[\\p{Cc}\\p{Cs}]", "?") + "' " + problem);
    }
}
