package io.sluice.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MediansTest {
    private StolenTime host = new StolenTime(0, 0);
    private final Medians medians = new Medians("title", () -> host);

    private void pass(int stolenPercent) {
        host = new StolenTime(host.stolenTicks() + stolenPercent, host.allTicks() + 100);
    }

    private void run(int stolenPercent, double figure) {
        medians.beginRun();
        pass(stolenPercent);
        medians.add("rate", figure, Medians::plain);
    }

    @Test
    void marksRunsInWhichTheHostTookOverATenth() {
        run(10, 3);
        run(11, 1);
        run(0, 2);
        assertThat(medians.lines())
                .contains("| rate | 2.00 | 1.00 to 3.00 († 1 of 3) |")
                .endsWith("† runs in which the host took over 10 % of the time");
    }

    @Test
    void theWarmUpMarksNothing() {
        pass(90);
        run(5, 1);
        assertThat(medians.lines()).endsWith("| rate | 1.00 | 1.00 to 1.00 |");
    }
}
