package io.sluice.queuegroups.api;

import com.cronutils.model.Cron;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.expression.And;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.SpecialChar;
import com.cronutils.parser.CronParser;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local times that a cron expression with five fields matches. The library cron-utils parses the text. Its own
 * search is not used: that takes tens of milliseconds for a day that never comes, and misses the {@code L} of
 * {@code 1,L}. Immutable.
 */
final class CronExpression {
    /** The rarest date, a certain weekday on 29 February, comes at least every 40 years. */
    private static final int MAX_YEARS = 41;

    private static final int SUNDAY = 7;
    private static final int FIELD_COUNT = 5;
    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");
    private static final CronParser PARSER = parser();

    private final Field minutes;
    private final Field hours;
    private final Field days;
    private final Field months;
    private final Field weekdays;

    /** Whether both fields of the day are restricted. A day then matches if either field does, as POSIX says. */
    private final boolean eitherDay;

    /**
     * The values of one field.
     *
     * @param special for the day, the distances from the month's end. For the weekday, the values of {@link #nth}
     */
    private record Field(BitSet values, BitSet special) {}

    private static CronParser parser() {
        CronDefinitionBuilder fields = CronDefinitionBuilder.defineCron();
        fields.withMinutes().withValidRange(0, 59).and();
        fields.withHours().withValidRange(0, 23).and();
        fields.withDayOfMonth().supportsL().withValidRange(1, 31).and();
        fields.withMonth().withValidRange(1, 12).and();
        fields.withDayOfWeek()
                .withValidRange(0, SUNDAY)
                .withMondayDoWValue(1)
                .supportsHash()
                .supportsL()
                .and();
        return new CronParser(fields.instance());
    }

    /** @throws IllegalArgumentException if the text is no cron expression; the message says why */
    CronExpression(String text) {
        String plain = NICKNAMES.getOrDefault(text.strip().toLowerCase(Locale.ROOT), text);
        String[] parts = plain.strip().split(" +", -1);
        if (parts.length != FIELD_COUNT) {
            throw new IllegalArgumentException("it has " + parts.length + (parts.length == 1 ? " field" : " fields")
                    + (parts.length > FIELD_COUNT
                            ? "; seconds need an interval, and the zone is a setting of its own"
                            : ""));
        } else if (plain.contains("|")) {
            throw new IllegalArgumentException("it has a |");
        }
        parts[2] = parts[2].equals("?") ? "*" : parts[2];
        parts[4] = parts[4].equals("?") ? "*" : parts[4];
        Cron cron = PARSER.parse(String.join(" ", parts));
        minutes = field(cron, CronFieldName.MINUTE, 0, 59);
        hours = field(cron, CronFieldName.HOUR, 0, 23);
        days = field(cron, CronFieldName.DAY_OF_MONTH, 1, 31);
        months = field(cron, CronFieldName.MONTH, 1, 12);
        weekdays = field(cron, CronFieldName.DAY_OF_WEEK, 0, SUNDAY);
        eitherDay = !parts[2].equals("*") && !parts[4].equals("*");
    }

    private static Field field(Cron cron, CronFieldName name, int min, int max) {
        Field field = new Field(new BitSet(), new BitSet());
        add(cron.retrieve(name).getExpression(), min, max, 0, field);
        return field;
    }

    /** @param step the number after the slash, or 0 */
    private static void add(FieldExpression part, int min, int max, int step, Field field) {
        switch (part) {
            case And and -> and.getExpressions().forEach(each -> add(each, min, max, step, field));
            case Every every ->
                add(every.getExpression(), min, max, every.getPeriod().getValue(), field);
            case Between range -> {
                if (!(range.getFrom().getValue() instanceof Integer from
                        && range.getTo().getValue() instanceof Integer to)) {
                    throw new IllegalArgumentException("a range needs two numbers or names");
                }
                boolean weekdays = max == SUNDAY && !from.equals(to);
                addRange(weekdays && from == SUNDAY ? 0 : from, weekdays && to == 0 ? SUNDAY : to, step, field);
            }
            case On on when on.getSpecialChar().getValue() != SpecialChar.NONE -> field.special.set(special(on, max));
            case On on ->
                addRange(on.getTime().getValue(), step == 0 ? on.getTime().getValue() : max, step, field);
            default -> addRange(min, max, step, field);
        }
    }

    private static int special(On special, int max) {
        if (max == SUNDAY ? special.getTime().getValue() < 0 : special.getTime().getValue() > 0) {
            throw new IllegalArgumentException("L stands alone in the day, and follows a number in the weekday");
        }
        int number = special.getNth().getValue();
        if (max != SUNDAY) {
            return Math.clamp(number, 0, max);
        }
        boolean isLast = special.getSpecialChar().getValue() == SpecialChar.L;
        if (!isLast && (number < 1 || number > 5)) {
            throw new IllegalArgumentException("the number after # must be 1 to 5");
        }
        return nth(special.getTime().getValue(), isLast ? 0 : number);
    }

    /** @param number of that weekday in its month, or 0 for the last */
    private static int nth(int weekday, int number) {
        return number * SUNDAY + weekday % SUNDAY;
    }

    private static void addRange(int from, int to, int step, Field field) {
        if (from > to) {
            throw new IllegalArgumentException("the range " + from + "-" + to + " runs backwards, so write two ranges");
        }
        for (int value = from; value <= to; value += Math.max(1, step)) {
            field.values.set(value);
        }
    }

    /** Returns whether the expression names times of day, as opposed to matching in every hour. */
    boolean namesHours() {
        return hours.values.cardinality() < 24;
    }

    /** Returns the first match after the time, or null if there is none. */
    @Nullable
    LocalDateTime after(LocalDateTime time) {
        LocalDateTime from = time.plusMinutes(1);
        LocalDate day = from.toLocalDate();
        int minuteOfDay = firstMinuteFrom(from.getHour(), from.getMinute());
        while (minuteOfDay < 0 || !matches(day)) {
            day = months.values.get(day.getMonthValue())
                    ? day.plusDays(1)
                    : day.withDayOfMonth(1).plusMonths(1);
            minuteOfDay = firstMinuteFrom(0, 0);
            if (day.getYear() > time.getYear() + MAX_YEARS) {
                return null;
            }
        }
        return day.atTime(minuteOfDay / 60, minuteOfDay % 60);
    }

    /** Returns the first matching minute of a day from that time on, or -1. */
    private int firstMinuteFrom(int hour, int minute) {
        if (hours.values.get(hour) && minutes.values.nextSetBit(minute) >= 0) {
            return hour * 60 + minutes.values.nextSetBit(minute);
        }
        int later = hours.values.nextSetBit(hour + 1);
        return later < 0 ? -1 : later * 60 + minutes.values.nextSetBit(0);
    }

    private boolean matches(LocalDate date) {
        int day = date.getDayOfMonth();
        int daysLeft = date.lengthOfMonth() - day;
        int weekday = date.getDayOfWeek().getValue();
        boolean byDay = days.values.get(day) || days.special.get(daysLeft);
        boolean byWeekday = weekdays.values.get(weekday)
                || weekdays.values.get(weekday % SUNDAY)
                || weekdays.special.get(nth(weekday, (day + 6) / 7))
                || daysLeft < 7 && weekdays.special.get(nth(weekday, 0));
        return months.values.get(date.getMonthValue()) && (eitherDay ? byDay || byWeekday : byDay && byWeekday);
    }
}
