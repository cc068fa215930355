package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PresenceSimulationTest {
    static LongStream seeds() {
        long first = Long.getLong("sluice.simulation.first", 1);
        return LongStream.range(first, first + Long.getLong("sluice.simulation.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachWillIsPublishedOnceAndNothingIsLeft(long seed) {
        assertThat(new PresenceSimulation(seed).run(400)).isPositive();
    }
}
