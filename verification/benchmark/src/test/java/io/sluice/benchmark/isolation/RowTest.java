package io.sluice.benchmark.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class RowTest {
    private final Refusals refusals = new Refusals();

    private Row row(String name, long deliveredMs, long echoedMs, String... ended) {
        Histogram none = new Histogram(3);
        Bystanders.Figures figures =
                new Bystanders.Figures(of(deliveredMs), of(deliveredMs), none, of(echoedMs), 0.07, true);
        return new Row(name, figures, "", refusals.take(), List.of(ended));
    }

    private static Histogram of(long ms) {
        Histogram histogram = new Histogram(3);
        histogram.recordValue(ms * 1_000_000);
        return histogram;
    }

    @Test
    void comparesTheVictimWithItselfAloneAndWithTheEcho() {
        assertThat(row("flood", 60, 20).line(row("nobody", 4, 1)))
                .contains("| 60 ms | 15 | 3.0 |", "| 7 % | 0 | lived |");
    }

    @Test
    void anAttackIsHarmfulThatEndsANodeOrHasTheVictimRefused() {
        assertThat(row("flood", 1, 1).harmless()).isTrue();
        assertThat(row("flood", 1, 1, "n1 ended").harmless()).isFalse();
        refusals.publish("THROTTLED");
        Row refused = row("flood", 1, 1);
        assertThat(refused.harmless()).isFalse();
        assertThat(refused.reasons()).containsExactly("1 × publish: THROTTLED");
        refusals.login("QUOTA_EXCEEDED");
        assertThat(row("storm", 1, 1).harmless()).isFalse();
        assertThat(row("the next one", 1, 1).harmless()).isTrue();
    }
}
