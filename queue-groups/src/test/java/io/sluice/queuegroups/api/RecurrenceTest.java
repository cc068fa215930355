package io.sluice.queuegroups.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Repetition;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecurrenceTest {
    private static Recurrence cron(String expression, String zone) {
        var repetition = new Repetition(0, expression, zone, 0);
        assertThat(Recurrence.problem(repetition)).isNull();
        return new Recurrence(repetition, 0);
    }

    private static long ms(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            * * * * *          | 01-09T20:16 01-09T20:17
            5/15 * * * *       | 01-09T20:20 01-09T20:35 01-09T20:50 01-09T21:05
            1-59/29 * * * *    | 01-09T20:30 01-09T20:59 01-09T21:01
            @Daily             | 01-10T00:00 01-11T00:00
            0 9 * * mon-fri    | 01-11T09:00 01-12T09:00
            0 9 ? * SUN        | 01-10T09:00 01-17T09:00
            0 9 * * 0          | 01-10T09:00 01-17T09:00
            0 9 * * sat-sun    | 01-10T09:00 01-16T09:00 01-17T09:00
            0 9 * * sun-tue    | 01-10T09:00 01-11T09:00 01-12T09:00 01-17T09:00
            0 9 * * 0-7        | 01-10T09:00 01-11T09:00
            0 9 * * */3        | 01-10T09:00 01-13T09:00 01-16T09:00 01-17T09:00
            0 9 13 * 5         | 01-13T09:00 01-15T09:00 01-22T09:00
            0 9 */10 * *       | 01-11T09:00 01-21T09:00 01-31T09:00 02-01T09:00
            0 0 31 * *         | 01-31T00:00 03-31T00:00
            0 9 1 */3 *        | 04-01T09:00 07-01T09:00
            0 9 1,L jan,Feb *  | 01-31T09:00 02-01T09:00 02-28T09:00
            0 9 L-2 * *        | 01-29T09:00 02-26T09:00
            0 9 * * MON#2      | 01-11T09:00 02-08T09:00
            0 9 * * 5L         | 01-29T09:00 02-26T09:00
            """)
    void anExpressionMatchesTheseTimes(String expression, String times) {
        long timeMs = ms("2027-01-09T20:15:30Z");
        for (String time : times.split(" ", -1)) {
            timeMs = cron(expression, "UTC").after(timeMs);
            assertThat(Instant.ofEpochMilli(timeMs)).isEqualTo("2027-" + time + ":00Z");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30 2 * * *     | Europe/Berlin       | 03-27T02:30+01:00 03-28T03:00+02:00 03-29T02:30+02:00
            0,30 2,3 * * * | Europe/Berlin       | 03-27T03:30+01:00 03-28T03:00+02:00 03-28T03:30+02:00
            30 * * * *     | Europe/Berlin       | 03-28T01:30+01:00 03-28T03:30+02:00
            30 2 * * *     | Europe/Berlin       | 10-30T02:30+02:00 10-31T02:30+02:00 11-01T02:30+01:00
            30 2 * * *     | Europe/Berlin       | 10-31T02:10+01:00 11-01T02:30+01:00
            30 * * * *     | Europe/Berlin       | 10-31T01:30+02:00 10-31T02:30+02:00 10-31T02:30+01:00
            0 * * * *      | Europe/Berlin       | 10-31T02:00+02:00 10-31T02:00+01:00 10-31T03:00+01:00
            0 3 * * *      | Europe/Berlin       | 10-30T03:00+02:00 10-31T03:00+01:00
            0 9 1 7 *      | Europe/Berlin       | 01-01T00:00+01:00 07-01T09:00+02:00
            0 0 * * *      | America/Santiago    | 09-04T00:00-04:00 09-05T01:00-03:00 09-06T00:00-03:00
            15 2 * * *     | Australia/Lord_Howe | 10-02T02:15+10:30 10-03T02:30+11:00 10-04T02:15+11:00
            """)
    void aNamedHourIsDueOnceInAChangeOfTheOffsetAndOthersFollowRealTime(String expression, String zone, String times) {
        long[] expected = Stream.of(times.split(" "))
                .mapToLong(each -> ms("2027-" + each))
                .toArray();
        for (int i = 1; i < expected.length; i++) {
            assertThat(Instant.ofEpochMilli(cron(expression, zone).after(expected[i - 1])))
                    .isEqualTo(Instant.ofEpochMilli(expected[i]));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            0 0 30 2 *   ; UTC    ; matches no date
            0 0 9 * * *  ; UTC    ; it has 6 fields
            @reboot      ; UTC    ; it has 1 field
            60 * * * *   ; UTC    ; is not valid
            */0 * * * *  ; UTC    ; is not valid
            */90 * * * * ; UTC    ; is not valid
            0 24 * * *   ; UTC    ; is not valid
            0 0 0 * *    ; UTC    ; is not valid
            0 0 * 13 *   ; UTC    ; is not valid
            0 0 * * 8    ; UTC    ; is not valid
            0 0 * * L    ; UTC    ; is not valid
            0 0 5L * *   ; UTC    ; is not valid
            0 0 15W * *  ; UTC    ; is not valid
            0 0 * * MO   ; UTC    ; is not valid
            0 22-2 * * * ; UTC    ; runs backwards
            0 9 * * *    ; Berlin ; there is no time zone 'Berlin'
            """)
    void aWrongExpressionIsExplained(String expression, String zone, String problem) {
        assertThat(Recurrence.problem(new Repetition(0, expression, zone, 0))).contains(problem);
    }

    @Test
    void anyTextIsRejectedOrHasEverLaterDueTimes() {
        Random random = new Random(1);
        String[] parts = {"*", "*", "*", "1", "5", "7", "0", "L", "?", "-", ",", "/", "#", "MON", "31", "W", "~"};
        int validCount = 0;
        for (int i = 0; i < 5_000; i++) {
            String[] fields = {"0", "2", "*", "*", "*"};
            fields[random.nextInt(5)] = random.ints(1 + random.nextInt(4), 0, parts.length)
                    .mapToObj(each -> parts[each])
                    .collect(Collectors.joining());
            var repetition = new Repetition(0, String.join(" ", fields), "America/New_York", 0);
            if (Recurrence.problem(repetition) == null) {
                long timeMs = ms("2027-01-01T00:00Z")
                        + random.nextLong(Duration.ofDays(365).toMillis());
                assertThat(new Recurrence(repetition, 0).after(timeMs))
                        .as(repetition.cron())
                        .isGreaterThan(timeMs);
                validCount++;
            }
        }
        assertThat(validCount).isGreaterThan(500);
    }

    @Test
    void aStartIsTheFirstDueTimeOfAnIntervalAndTheEarliestOfAnExpression() {
        long startMs = ms("2030-01-01T09:00Z");
        assertThat(new Recurrence(new Repetition(7_000, "", "", startMs), 5).after(9))
                .isEqualTo(startMs);
        assertThat(new Recurrence(new Repetition(7_000, "", "", startMs), 5).after(startMs + 7_000))
                .isEqualTo(startMs + 14_000);
        assertThat(new Recurrence(new Repetition(0, "0 9 * * *", "UTC", startMs), 5).after(9))
                .isEqualTo(startMs);
    }

    @Test
    void afterALateOccurrenceTheDueTimesOfTheLastMinuteFollowAndOlderOnesAreCounted() {
        long dueMs = ms("2027-01-09T09:00Z");
        Recurrence minutely = cron("* * * * *", "UTC");
        assertThat(minutely.step(dueMs, dueMs + 119_000)).isEqualTo(new Recurrence.Step(dueMs + 60_000, 0));
        assertThat(minutely.step(dueMs, dueMs + 630_000)).isEqualTo(new Recurrence.Step(dueMs + 600_000, 9));
        assertThat(new Recurrence(Repetition.every(Duration.ofMinutes(1)), dueMs).step(dueMs, dueMs + 630_000))
                .isEqualTo(minutely.step(dueMs, dueMs + 630_000));
    }
}
