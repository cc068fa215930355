package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
    private static final long MS = Instant.parse("2030-01-03T20:00:00Z").toEpochMilli();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Thu Jan  3 20:00:00 UTC 2030",
                "Thu Jan  3 21:00:00 CET 2030\n",
                "Thu Jan  3 17:00:00 -03 2030",
                "Fri Jan  4 01:45:00 +0545 2030",
                "Thu Jan  3 03:00:00 PM EST 2030",
                "Thu  3 Jan 20:00:00 GMT 2030",
                "Thu 03 Jan 2030 08:00:00\u202fPM UTC",
                "Friday 04 January 2030 05:00:00 AM JST",
                "Thu, 03 Jan 2030 21:00:00 +0100",
                "3 Jan 2030 20:00 GMT",
                "Thu Jan 03 2030 21:00:00 GMT+0100 (Central European Standard Time)",
                "2030-01-03T21+01:00",
                "2030-01-03T21:00+01:00",
                "2030-01-03T20:00:00,000000000+00:00",
                "2030-01-03 21:00:00+01:00",
                "2030-01-03 21:00:00.000000000+01:00",
                "2030-01-03 21:00:00 +0100 CET",
                "2030-01-03 21:00 CET",
                "2030-01-03t20:00:00z",
                "2030-01-03T15:00\u221205",
                "2030-01-03T21:00+01:00[Europe/Berlin]",
                "2030-01-03T24:00:00+04:00",
                "2030-01-03T19:59:60Z",
                "20300103T200000Z",
                "1893700800",
                "1893700800000",
                "1893700800.000000000",
                "@1893700800"
            })
    void readsWhatDateAndIso8601Print(String text) {
        assertThat(Times.parseMs(text)).isEqualTo(MS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2030-01-03                    | has no time zone: add Z
            2030-01-03 20:00:00           | has no time zone: add Z
            Thu Jan  3 20:00:00 2030      | has no time zone: add Z
            Thu Jan  3 20:00:00 CST 2030  | can mean -06:00, -05:00 or +08:00: give an offset
            Thu Jan  3 20:00:00 IST 2030  | can mean +05:30
            2030-01-03 20:00 XYZ          | unknown time zone XYZ
            Fri Jan  3 20:00:00 UTC 2030  | 2030-01-03 is not a Fri
            3 Okt 2030 20:00 UTC          | Okt is not an English month
            Thu Jan  3 20:00:00 UTC       | such as 2030-01-31T08:00:00Z
            Jan 3 2030 20:00:00 UTC 2031  | is not a valid time
            2030-02-30T20:00Z             | is not a valid time
            2030-01-03T24:01Z             | is not a valid time
            2030-01-03T20:00+19:00        | is not a valid time
            2030-01-03T21:00:00 01:00     | write + as %2B
            01/03/2030 20:00Z             | is not a valid time
            189370080000                  | is not a valid time
            @1893700800000                | is not a valid time
            +999999999-01-01T00:00Z       | is too far from today
            """)
    void namesTheCauseAndTheRemedy(String text, String message) {
        assertThatThrownBy(() -> Times.parseMs(text))
                .isInstanceOf(DateTimeException.class)
                .hasMessageContaining(message);
    }

    @Test
    void anErrorQuotesALimitedTextWithoutControlCharacters() {
        assertThatThrownBy(() -> Times.parseMs("\u001b[2J" + "9".repeat(100_000)))
                .hasMessageStartingWith("'?[2J99")
                .message()
                .hasSizeLessThan(300);
    }

    @Test
    void aDefaultZoneAppliesOnlyToATimeWithoutOne() {
        ZoneOffset zone = ZoneOffset.ofHours(4);
        assertThat(Times.parse("2030-01-04", zone).toInstant().toEpochMilli()).isEqualTo(MS);
        assertThat(Times.parse("2030-01-03 20:00Z", zone).toInstant().toEpochMilli())
                .isEqualTo(MS);
    }

    @Test
    void aStartPositionReadsANumberAsAnOffset() {
        assertThat(StartPosition.parse("1893700800")).isEqualTo(StartPosition.offset(1_893_700_800));
        assertThat(StartPosition.parse("@1893700800")).isEqualTo(StartPosition.time(MS));
        assertThat(StartPosition.parse("Thu Jan  3 21:00:00 CET 2030")).isEqualTo(StartPosition.time(MS));
        assertThatThrownBy(() -> StartPosition.parse("2030-01-03 20:00")).hasMessageContaining("has no time zone");
    }

    /** The log holds a start position as this text. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 1_893_700_800_120L, 253_402_300_800_000L, Long.MAX_VALUE})
    void aStartPositionReadsItsOwnText(long ms) {
        assertThat(StartPosition.parse(StartPosition.time(ms).toString())).isEqualTo(StartPosition.time(ms));
    }
}
