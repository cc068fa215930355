package io.sluice.benchmark.age;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AgeFiguresTest {
    @Test
    void aUseThatGrowsAndALimitThatFallsBothDrift() {
        AgeFigures figures = new AgeFigures();
        for (int minute = 1; minute <= 20; minute++) {
            figures.begin(minute, false);
            figures.add("growing use", minute, 1.1);
            figures.add("level use", Math.min(5, minute), 1.1);
            figures.add("falling use", 21 - minute, 1.1);
            figures.addLimit("falling limit", 21 - minute, 1.1);
            figures.addLimit("rising limit", minute, 1.1);
        }
        assertThat(figures.drifting()).containsExactly("growing use", "falling limit");
    }
}
