package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether a filter or a selector matches all that another one matches. */
class CoveringTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a = 'x'                   | ``
            a = 'x'                   | a = 'x' OR b = 1
            a = 'x' AND b = 1         | b = 1
            a = 'x' AND b = 1         | (c OR b = 1) AND a = 'x'
            a = 'x'                   | a IN ('y', 'x')
            a IN ('x', 'y') AND c     | a IN ('z', 'y', 'x') AND c
            a NOT IN ('x', 'y')       | a <> 'x'
            n > 100                   | n >= 100
            n > 100                   | 50.5 < n
            n <= -1                   | n < 0
            n IN (1, 2)               | n BETWEEN 1 AND 2
            n BETWEEN 2 AND 3         | n > 1 AND n <= 3
            n NOT BETWEEN 1 AND 9     | n NOT BETWEEN 2 AND 3
            NOT (a LIKE 'x%' OR c)    | NOT c
            n * 2 > 4 AND XPATH '/a'  | n * 2 > 3
            n > 4 AND XPATH '/a[@b]'  | XPATH '/a[ @b ]'
            """)
    void aWiderSelectorCoversTheNarrowerOneButNotTheReverse(String narrow, String wide) {
        assertThat(Selector.parse(wide).covers(Selector.parse(narrow))).isTrue();
        assertThat(Selector.parse(narrow).covers(Selector.parse(wide))).isFalse();
    }

    @Test
    void longListsAreCompared() {
        String values = IntStream.range(0, 2_000).mapToObj(i -> "'v" + i + "'").collect(Collectors.joining(","));
        assertThat(Selector.parse("a IN ('new'," + values + ")").covers(Selector.parse("a IN (" + values + ")")))
                .isTrue();
    }

    @Test
    void noProofContradictsTheEvaluator() {
        List<SelectorEvaluator> messages = new ArrayList<>();
        List<String> values = List.of("", "0", "1", "1.5", "2", "3", "x", "true");
        for (String a : values) {
            for (String b : values) {
                Message message = a.isEmpty() ? Message.of("") : Message.of("").withHeader("a", a);
                messages.add(SelectorTest.on(b.isEmpty() ? message : message.withHeader("b", b)));
            }
        }
        Random random = new Random(1);
        int proofs = 0;
        for (int round = 0; round < 20_000; round++) {
            Selector wide = Selector.parse(condition(random, 2));
            Selector narrow = Selector.parse(condition(random, 2));
            if (wide.covers(narrow)) {
                proofs++;
                assertThat(messages)
                        .as("%s covers %s", wide, narrow)
                        .noneMatch(message -> message.matches(narrow) && !message.matches(wide));
            }
        }
        assertThat(proofs).isGreaterThan(1_000);
    }

    private static String condition(Random random, int depth) {
        String field = random.nextInt(4) == 0 ? "b" : "a";
        String compare = List.of(" = ", " <> ", " < ", " <= ", " > ", " >= ").get(random.nextInt(6));
        int number = random.nextInt(3);
        return switch (random.nextInt(depth == 0 ? 5 : 10)) {
            case 0 -> field + compare + number;
            case 1 -> number + compare + field;
            case 2 -> field + " BETWEEN " + number + " AND " + random.nextInt(4);
            case 3 -> field + " IN (" + number + ", '" + random.nextInt(3) + "')";
            case 4 -> List.of("TRUE", "FALSE", field, field + " IS NULL").get(random.nextInt(4));
            case 5 -> "NOT (" + condition(random, depth - 1) + ")";
            default ->
                "(" + condition(random, depth - 1) + (random.nextBoolean() ? " AND " : " OR ")
                        + condition(random, depth - 1) + ")";
        };
    }

    @ParameterizedTest
    @EnumSource(KeySyntax.class)
    void aFilterCoversAnotherExactlyIfItMatchesAllItsKeys(KeySyntax syntax) {
        List<String> keys = sequences(syntax, List.of("a", "$b", "c"), 4);
        keys.add("");
        List<String> filters = sequences(syntax, List.of("a", "$b", syntax == KeySyntax.DOTS ? "*" : "+", "#"), 3);
        filters.removeIf(filter -> syntax.problem(filter) != null);
        for (String wide : filters) {
            for (String narrow : filters) {
                boolean covers = keys.stream()
                        .noneMatch(key ->
                                syntax.matches(syntax.words(narrow), key) && !syntax.matches(syntax.words(wide), key));
                assertThat(syntax.covers(wide, narrow))
                        .as("%s covers %s", wide, narrow)
                        .isEqualTo(covers);
            }
        }
    }

    private static List<String> sequences(KeySyntax syntax, List<String> words, int maxLength) {
        List<String> all = new ArrayList<>(words);
        if (maxLength > 1) {
            for (String rest : sequences(syntax, words, maxLength - 1)) {
                words.forEach(word -> all.add(word + syntax.separator() + rest));
            }
        }
        return all;
    }
}
