package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.Seeds;
import io.sluice.protocol.GroupForm;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Queues with partitions lose nothing and keep each key in order, while they grow, move and lose their leaders. */
class PartitionSimulationTest {
    @TempDir
    Path folder;

    static LongStream seeds() {
        return Seeds.from(1, 2);
    }

    static LongStream seed() {
        return Seeds.from(1, 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void promisesHoldWhateverFails(long seed) {
        Cluster cluster = begin(seed);
        cluster.suffer(SimulatedFault.chosen(), Faults.CHAOS_MS);
        cluster.settle();
        cluster.assertNoViolation();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seed")
    void promisesHoldWhileLeadersAreKilledAmidMovesAndGrowth(long seed) {
        Cluster cluster = begin(seed);
        for (int round = 0; round < 4; round++) {
            cluster.control.groups.forEach(cluster.control::move);
            SimNode leader = cluster.leader(cluster.rafts.get(round % SimNode.SHARDS));
            cluster.runQuietly(cluster.world.random.nextInt(1_500));
            new Faults(cluster, List.of()).strike(SimulatedFault.KILL, leader, 3_000);
            cluster.runQuietly(8_000);
        }
        cluster.settle();
        cluster.assertNoViolation();
        assertThat(cluster.control.movedCount()).isGreaterThan(10);
    }

    private Cluster begin(long seed) {
        Cluster cluster = new Cluster(seed, folder);
        cluster.clientsLeaveEarly = seed % 2 != 0;
        cluster.moveBytesPerSecond = 16 << 10;
        cluster.begin(Stream.of(GroupForm.values())
                .<Function<Cluster, Workload>>map(form -> in -> new PartitionWorkload(in, form))
                .toList());
        cluster.runQuietly(1_000);
        return cluster;
    }
}
