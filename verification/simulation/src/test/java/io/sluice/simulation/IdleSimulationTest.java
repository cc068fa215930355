package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Work that waits writes nothing to the log, and stays within its tenant's heap. */
class IdleSimulationTest {
    @TempDir
    Path folder;

    static LongStream seeds() {
        return Seeds.from(1, 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void waitingResultsCostNothingAndArriveOnceWhateverFails(long seed) {
        Cluster cluster = new Cluster(seed, folder);
        cluster.heapCapacityBytes = 512 << 10;
        cluster.patienceMs = 3_600_000;
        cluster.begin(List.of(WaitingWorkload::new));
        cluster.suffer(SimulatedFault.chosen(), Faults.CHAOS_MS);
        cluster.settle();
        cluster.assertNoViolation();
        assertThat(cluster.idle.largestHeapBytes())
                .as("the tenant comes close to its limit")
                .isGreaterThan(cluster.nodes().get(0).heap().uncrowdedBytes() * 3 / 4);
    }
}
