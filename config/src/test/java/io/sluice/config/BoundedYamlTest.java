package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BoundedYamlTest {
    private static void assertRefused(String text, String problem) {
        assertThatThrownBy(() -> BoundedYaml.compose(text))
                .isInstanceOf(BoundedYaml.BeyondLimit.class)
                .hasMessageContaining(problem);
    }

    private static String aliases(String first, int levels, int width) {
        StringBuilder text = new StringBuilder("- &a0 " + first);
        for (int i = 0; i < levels; i++) {
            text.append("\n- &a" + (i + 1) + " [" + ("*a" + i + " ,").repeat(width) + "]");
        }
        return text.toString();
    }

    @Test
    void anAliasCountsAsAllThatItStandsFor() {
        assertRefused(aliases("x", 12, 9), "100000 values");
        assertRefused(aliases("x", 40, 1), "32 levels");
        assertRefused(aliases("x".repeat(100_000), 1, 1_000), "64MB");
        assertRefused("&a [*a]", "contains itself");
        assertThat(BoundedYaml.compose(aliases("[x]", 1, 1_000))).isPresent();
    }

    @Test
    void readsUpToEachLimit() {
        assertThat(BoundedYaml.compose("[".repeat(32) + "]".repeat(32))).isPresent();
        assertRefused("[".repeat(100_000), "32 levels");
        assertThat(BoundedYaml.compose("x".repeat(1 << 20))).isPresent();
        assertRefused("x".repeat(2 << 20), "1MB in one line");
    }

    @Test
    void readsASurrogatePairAtTheEndOfABuffer() {
        assertThat(BoundedYaml.compose("😀".repeat(40_000))).isPresent();
        assertThat(BoundedYaml.compose("x" + "😀".repeat(40_000))).isPresent();
    }
}
