package io.sluice.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoChecksTest {
    private static final List<Double> FAST = List.of(3.0, 4.0, 3.0, 5.0, 4.0);
    private static final List<Double> SLOW = List.of(300.0, 4.0, 250.0, 400.0, 5.0);

    private final List<String> lines = new ArrayList<>();
    private final DemoChecks checks =
            new DemoChecks(line -> lines.add(line.strip().split(" ", 2)[0]));

    private void measure(List<List<Double>> besideTheFlood) throws Exception {
        Iterator<List<Double>> acts = besideTheFlood.iterator();
        checks.measure(repeated -> DemoChecks.isolation(FAST, FAST, acts.next()));
    }

    @Test
    void aStallOfASecondBreaksNoPromise() throws Exception {
        measure(List.of(List.of(4.0, Double.NaN, 6.0, 5.0, 4.0)));
        assertThat(lines).containsExactly("ok");
        assertThat(checks.kept()).isTrue();
    }

    @Test
    void aSlowActIsMeasuredAgain() throws Exception {
        measure(List.of(SLOW, List.of(4.0, Double.NaN, Double.NaN, 5.0, 4.0), FAST));
        assertThat(lines).containsExactly("again", "again", "ok");
        assertThat(checks.kept()).isTrue();
    }

    @Test
    void aNeighbourThatStaysSlowOrGetsNothingIsABrokenPromise() throws Exception {
        measure(List.of(SLOW, List.of(Double.NaN, Double.NaN, 4.0), SLOW));
        assertThat(lines).containsExactly("again", "again", "BROKEN");
        assertThat(checks.kept()).isFalse();
    }

    @Test
    void onlyALastinglySlowMachineRaisesTheBound() {
        assertThat(DemoChecks.isolation(SLOW, SLOW, SLOW).holds()).isTrue();
        List<Double> oneStall = List.of(3.0, 900.0, 4.0);
        assertThat(DemoChecks.isolation(oneStall, oneStall, SLOW).holds()).isFalse();
    }

    @Test
    void aSlowdownThatOutlastsTheFloodDoesNotPass() throws Exception {
        checks.measure(repeated -> DemoChecks.isolation(FAST, repeated ? SLOW : FAST, SLOW));
        assertThat(lines).containsExactly("again", "again", "unsure");
        assertThat(checks.kept()).isFalse();
    }

    @Test
    void anEmptyBaselineIsTooBusyToJudge() throws Exception {
        List<Double> empty = List.of(Double.NaN, Double.NaN);
        checks.measure(repeated -> DemoChecks.isolation(empty, empty, SLOW));
        assertThat(lines).containsExactly("again", "again", "unsure");
        assertThat(DemoChecks.isolation(empty, empty, SLOW).text())
                .contains("under 100 ms", "too busy to judge")
                .doesNotContain("NaN");
        assertThat(DemoChecks.isolation(empty, empty, FAST).holds()).isTrue();
    }

    @Test
    void aWrongCountIsBrokenAtOnceAndForGood() throws Exception {
        checks.check("a message is lost", false);
        measure(List.of(FAST));
        assertThat(lines).containsExactly("BROKEN", "ok");
        assertThat(checks.kept()).isFalse();
    }
}
