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
        checks.measure(repeated -> DemoChecks.isolation(FAST, acts.next()));
    }

    @Test
    void aStallOfASecondBreaksNoPromise() throws Exception {
        measure(List.of(List.of(4.0, Double.NaN, 1_200.0, 5.0, 4.0)));
        assertThat(lines).containsExactly("ok");
        assertThat(checks.kept()).isTrue();
    }

    @Test
    void aSlowActIsMeasuredAgain() throws Exception {
        measure(List.of(SLOW, FAST));
        assertThat(lines).containsExactly("again", "ok");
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
        assertThat(DemoChecks.isolation(SLOW, SLOW).holds()).isTrue();
        assertThat(DemoChecks.isolation(List.of(3.0, 900.0, 4.0), SLOW).holds()).isFalse();
    }

    @Test
    void aWrongCountIsBrokenAtOnceAndForGood() throws Exception {
        checks.check("a message is lost", false);
        measure(List.of(FAST));
        assertThat(lines).containsExactly("BROKEN", "ok");
        assertThat(checks.kept()).isFalse();
    }
}
