package io.sluice.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NumberTextTest {
    @Test
    void showsTheTwoLargestUnitsOfATime() {
        assertThat(NumberText.duration(860)).isEqualTo("860 ms");
        assertThat(NumberText.duration(97_400)).isEqualTo("97 s");
        assertThat(NumberText.duration(200_000)).isEqualTo("3 min 20 s");
        assertThat(NumberText.duration(7_200_000)).isEqualTo("2 h");
        assertThat(NumberText.age(2 * 86_400_000L + 3 * 3_600_000L)).isEqualTo("2d3h");
    }
}
