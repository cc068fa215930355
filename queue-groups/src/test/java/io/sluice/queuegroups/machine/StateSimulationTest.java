package io.sluice.queuegroups.machine;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs {@link StateSimulation} with several seeds. */
class StateSimulationTest {
    @Test
    void everySubscriptionGetsNewestValuesOnlyAndEndsWithTheLast() {
        long first = Long.getLong("sluice.simulation.first", 1);
        LongStream.range(first, first + Long.getLong("sluice.simulation.seeds", 5))
                .forEach(StateSimulationTest::run);
    }

    static void run(long seed) {
        try {
            new StateSimulation(seed).run(250);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e, e);
        }
    }
}
