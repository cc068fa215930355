package io.sluice.connect.jdbc;

import io.sluice.protocol.Times;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.util.Locale;

/** Reads and writes times for SQL columns. Throws {@link DateTimeException} for an unreadable text. Stateless. */
public final class TimeSpellings {
    private TimeSpellings() {}

    /** A date alone is its midnight, and a time without a zone is in UTC. */
    public static OffsetDateTime moment(String text) {
        return Times.parse(text, ZoneOffset.UTC);
    }

    /** Reads a time of day. Java has no value for 24:00, so that is refused. */
    public static OffsetTime time(String text) {
        OffsetDateTime moment = moment(LocalDate.EPOCH + "T" + text);
        if (!moment.toLocalDate().equals(LocalDate.EPOCH) || !text.contains(":")) {
            throw new DateTimeException(text);
        }
        return moment.toOffsetTime();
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
}
