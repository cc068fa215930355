package io.sluice.gateway.spi.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.NamePattern;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TopicPatternTest {
    private static final List<String> PARTS = List.of(
            "a", "b", "k", "K", "\u212a", "1", "-", "_", "\\.", "\\_", ".", "|", "|", "(", ")", "(a|Ab)", "(?:", "(?=",
            "(?<!", "(?<n>", "[", "[^", "]", "[a-k]", "[^\\W]", "*", "+", "?", "*?", "{2}", "{02}", "{1,}", "{0,2}",
            "{,2}", "{", "}", "^", "$", "\\A", "\\z", "\\Z", "\\b", "\\d", "\\D", "\\w", "\\W", "\\S");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\\Qeu.\\E.*",
                "[[:alpha:]]+\\.\\pL+-\\d",
                "eu\\.(?i:ORDERS)-1",
                "(?s)(?P<zone>eu|us)\\x2eo\\Brders.*",
                "\\Qeu\\E([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})?.{1,249}"
            })
    void takesTheSyntaxOfRe2AndMatchesWholeNames(String text) {
        TopicPattern pattern = TopicPattern.compile(text);

        assertThat(pattern.matches("eu.orders-1")).isTrue();
        assertThat(pattern.matches("_eu.orders-1")).isFalse();
    }

    @Test
    void eachPatternOfFormat5MatchesTheSameNames() {
        Random random = new Random(1);
        List<String> letters = List.of("a", "A", "b", "k", "K", "1", "-", "_", ".");
        int matchCount = 0;
        for (int round = 0; round < 30_000; round++) {
            String text = (random.nextInt(3) == 0 ? "(?i)" : "") + some(PARTS, 6, random);
            NamePattern former = TopicPattern.ofFormat5(text);
            TopicPattern pattern = former == null ? null : TopicPattern.compile(text);
            for (int left = 40; former != null && left > 0; left--) {
                String name = some(letters, 3, random);
                if (pattern.matches(name) != former.isFoundIn(name)) {
                    throw new AssertionError(text + " differs for " + name);
                }
                matchCount += former.isFoundIn(name) ? 1 : 0;
            }
        }
        assertThat(matchCount).isGreaterThan(5_000);
    }

    @Test
    void aClassOfBothCasesBesideOneOfItsLettersKeepsItsMeaning() {
        assertThat(TopicPattern.compile("P[0-9]+|[Pp]ay.*").matches("payments")).isTrue();
        assertThat(List.of("in", "out"))
                .filteredOn(TopicPattern.compile("(?!in).*")::matches)
                .containsExactly("out");
        assertThat(TopicPattern.compile("[Pp]ay.*|P[0-9]+").matches("p1")).isFalse();
    }

    private static String some(List<String> parts, int maxCount, Random random) {
        return random.ints(1 + random.nextInt(maxCount), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }

    static Stream<List<String>> costlyPatterns() {
        return Stream.of(
                List.of("((a{1000}){1000}){1000}", "repetitions"),
                List.of("a{1000}\\Q\\E{1000}\\Q\\E{1000}", "repetitions"),
                List.of("a{1000}(?s){1,1000}(?s){1000,}", "repetitions"),
                List.of("(a{0,1000}", "syntax of RE2"),
                List.of("(a{0,1000}){0,19}", "instructions"),
                List.of("\\B" + "(a)".repeat(33), "capturing groups"),
                List.of("\\pL".repeat(9), "Unicode classes"),
                List.of("(?si)\u1c80", "beyond ASCII"),
                List.of("(?i:[b-\\x{ffff}])", "beyond ASCII"),
                List.of("a".repeat(1_025), "1025 characters"),
                List.of("a)(b", "syntax of RE2"),
                List.of("(a)\\1", "syntax of RE2"));
    }

    @ParameterizedTest
    @MethodSource("costlyPatterns")
    void refusesWhatIsInvalidOrWouldSlowTheNode(List<String> patternAndCause) {
        assertThatThrownBy(() -> TopicPattern.compile(patternAndCause.get(0)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(patternAndCause.get(1));
    }

    @Test
    void foldsEachCharacterThatAnEscapeWithoutBracesCanName() {
        assertThat(TopicPattern.compile("(?i)[\\000-\\777]\\p{Lu}\\P{Greek}").matches("abc"))
                .isTrue();
    }

    @Test
    void theDeepestPatternsFitHalfOfAnEventLoopsStack() throws Exception {
        // Compiled methods have larger frames than interpreted ones.
        for (int i = 0; i < 2_000; i++) {
            assertThat(TopicPattern.compile("\\Qa\\E.{0,20}").matches("aa")).isTrue();
        }
        List<String> deepest = List.of(
                "\\Qa\\E.{0,385}",
                "\\Qa\\E(?:.?){1000}",
                "\\Qa\\E.{0,1000}",
                "\\Qa\\E" + "(?:".repeat(200) + "a" + ")*".repeat(200));
        Callable<Boolean> task = () ->
                deepest.stream().allMatch(text -> TopicPattern.compile(text).matches("a".repeat(249)));

        // The C library gives new threads the larger stacks of ended ones, up to 40 MiB. So many threads use those up.
        int threadCount = 48;
        ExecutorService threads =
                Executors.newFixedThreadPool(threadCount, work -> new Thread(null, work, "small-stack", 512 << 10));
        try {
            for (Future<Boolean> matched : threads.invokeAll(Collections.nCopies(threadCount, task))) {
                assertThat(matched.get()).isTrue();
            }
        } finally {
            threads.shutdown();
        }
    }
}
