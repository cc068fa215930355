package io.sluice.tenantmanager.usage;

import java.time.LocalDate;
import java.util.concurrent.TimeUnit;

/**
 * The parameters of a {@link UsageReport}. Hours are counted from the Unix epoch.
 *
 * @param tenantId 0 for all tenants, including deleted ones
 * @param tenant selects the tenants that have or had this name; empty for any
 * @param endHour the first hour after the requested period
 * @param step the period that each record of the report sums
 * @param byQueue whether there is a record for each queue, instead of one for each tenant
 */
public record UsageQuery(long tenantId, String tenant, long fromHour, long endHour, Span step, boolean byQueue) {
    /** The time that one record covers, in UTC. */
    public enum Span {
        HOUR,
        DAY,
        MONTH,
        TOTAL
    }

    /** The first hour of the record that covers an hour. */
    long startOf(long hour) {
        LocalDate day = LocalDate.ofEpochDay(TimeUnit.HOURS.toDays(hour));
        long start = switch (step) {
            case HOUR -> hour;
            case DAY -> TimeUnit.DAYS.toHours(day.toEpochDay());
            case MONTH -> TimeUnit.DAYS.toHours(day.withDayOfMonth(1).toEpochDay());
            case TOTAL -> fromHour;
        };
        return Math.max(fromHour, start);
    }
}
