package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs hold selectors as text: the results and steps in here are part of format version 3. */
class SelectorTest {
    private static final Message ORDER = Message.of("")
            .withKey("orders.eu")
            .withPriority(7)
            .withHeader("n", "5")
            .withHeader("ten", "10")
            .withHeader("big", "9007199254740993")
            .withHeader("city", "Zürich")
            .withHeader("content-type", "it's 5%")
            .withHeader("rush", "True")
            .withHeader("day", "2026-03-01");

    static SelectorEvaluator on(Message message) {
        return new SelectorEvaluator(MessageWriter.toBuffer(message), 0, 1_234);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '5' = 5                                  | true
            n = 5.0 and n = '5' and n <> '5.0'       | true
            n < ten                                  | true
            n / 2 = 2.5                              | true
            n / 0 = 1                                | unknown
            -n + 2 * 3 = 1L                          | true
            big - 1 = 9007199254740992               | true
            big = 9007199254740992                   | false
            big * big > 9223372036854775807          | true
            city > 1                                 | unknown
            city LIKE 'Z_rich'                       | true
            "content-type" LIKE 'it''s%!%' ESCAPE '!' | true
            day BETWEEN '2026-01-01' AND '2026-12-31' | true
            n NOT IN (4, 6)                          | true
            rush AND rush = TRUE                     | true
            absent = missing                         | unknown
            absent = 1 OR n = 6                      | unknown
            absent = 1 AND n = 6                     | false
            absent IS NULL AND N IS NULL             | true
            JMSPriority = 7 AND JMSTimestamp = 1234  | true
            sluice_key LIKE '%.eu'                   | true
            """)
    void hasThreeValues(String text, String value) {
        assertThat(on(ORDER).matches(Selector.parse(text))).isEqualTo(value.equals("true"));
        assertThat(on(ORDER).matches(Selector.parse("NOT (" + text + ")"))).isEqualTo(value.equals("false"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a != 1                  | at character 3 (!= 1): unknown operator; use =, <>
            a = 'eu                 | add the closing '
            a = ‘eu’                | at character 5
            a =                     | at its end: expected a header
            a = NULL                | write IS NULL
            a + 1                   | is not a condition
            a = 0x1F                | expected a decimal number
            a = 1e999               | must fit a double
            content-type = 'json'   | a name with a hyphen in double quotes
            a LIKE 'x!' ESCAPE '!'  | ends with its escape character
            a = 1 OR XPATH '/a'     | only a top-level AND
            XPATH 'document("x")'   | unknown function
            XPATH '/a/following::b' | leave out axes
            XPATH '/a[b = c]'       | expected a literal
            """)
    void namesTheMistakeAndTheRemedy(String text, String problem) {
        assertThat(Selector.problem(text)).contains(problem);
    }

    @Test
    void boundsLengthAndDepth() {
        assertThat(Selector.problem("a".repeat(4_097), 3)).contains("shorten it to 4096");
        assertThat(Selector.problem("a OR ".repeat(101), 3)).contains("more than 200 tokens");
        assertThat(Selector.problem("ä".repeat(32_001))).contains("shorten it to 64000");
        assertThat(Selector.problem("a OR ".repeat(2_048) + "a")).contains("more than 4096 tokens");
        assertThat(Selector.problem("(".repeat(99) + "a" + ")".repeat(99), 3)).isNull();
        for (String level : List.of("(", "NOT ", "- ", "a + ")) {
            assertThat(Selector.problem(level.repeat(2_000) + "a = 1")).contains("200 levels deep");
        }
        assertThat(Selector.problem("XPATH '" + "(".repeat(257) + "'")).contains("shorten it to 256");
    }

    @Test
    void spacingAndCaseOfKeywordsMakeNoOtherSelector() {
        assertThat(Selector.parse("(a=1)and\"b\"='x'"))
                .isEqualTo(Selector.parse("a = 1 AND b = 'x'"))
                .isNotEqualTo(Selector.parse("a = '1' AND b = 'x'"));
    }

    @Test
    void takesTheSameStepsInEveryRelease() {
        SelectorEvaluator evaluator = on(ORDER);
        assertThat(evaluator.matches(Selector.parse("n * 2 IN (9, ten) AND (absent OR city LIKE '%ch') AND day > '2'")))
                .isTrue();
        assertThat(evaluator.steps()).isEqualTo(153);
    }

    @Test
    void aPatternThatBacktracksRunsOutOfStepsAndMatchesNeitherWay() {
        SelectorEvaluator evaluator = on(Message.of("").withHeader("a", "a".repeat(16_000)));
        String pattern = "'%" + "a".repeat(1_000) + "b'";
        assertThat(evaluator.matches(Selector.parse("a LIKE " + pattern))).isFalse();
        assertThat(evaluator.matches(Selector.parse("a NOT LIKE " + pattern))).isFalse();
        assertThat(evaluator.overrunCount()).isEqualTo(2);
        assertThat(evaluator.steps()).isLessThan(2 * SelectorEvaluator.MAX_STEPS + 10);
    }

    @Test
    void findsEachOfAThousandAlternatives() {
        String id = "Camel-0123456789ABCDE-%016X";
        Selector ids = Selector.parse(IntStream.range(0, 1_000)
                .mapToObj(i -> "id='" + id.formatted(i) + "'")
                .collect(Collectors.joining(" OR ")));

        for (int i = 0; i <= 1_000; i++) {
            assertThat(on(Message.of("").withHeader("id", id.formatted(i))).matches(ids))
                    .isEqualTo(i < 1_000);
        }
    }
}
