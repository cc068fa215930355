package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Readers see all of a transaction of Kafka or none of it, in a cluster that fails. */
class KafkaTransactionSimulationTest {
    @TempDir
    Path folder;

    static LongStream seed() {
        return Seeds.from(1, 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seed")
    void promisesHoldWhateverFails(long seed) {
        Cluster cluster = begin(seed);
        cluster.suffer(SimulatedFault.chosen(), Faults.CHAOS_MS);
        cluster.settle();

        cluster.assertNoViolation();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seed")
    void promisesHoldWhileLeadersAreKilledAmidMoves(long seed) {
        Cluster cluster = begin(seed);
        for (int round = 0; round < SimNode.SHARDS; round++) {
            cluster.control.groups.forEach(cluster.control::move);
            SimNode leader = cluster.leader(cluster.rafts.get(round));
            cluster.runQuietly(cluster.world.random.nextInt(1_500));
            new Faults(cluster, List.of()).strike(SimulatedFault.KILL, leader, 3_000);
            cluster.runQuietly(10_000);
        }
        cluster.settle();

        cluster.assertNoViolation();
        assertThat(cluster.control.movedCount()).isGreaterThan(2);
        assertThat(cluster.counts()).containsKeys("aborts", "fenced steps of twin", "timed out steps of slow");
        assertThat(cluster.counts()).containsKey("late ends that met a later transaction");
    }

    private Cluster begin(long seed) {
        Cluster cluster = new Cluster(seed, folder);
        cluster.clientsLeaveEarly = seed % 2 != 0;
        cluster.moveBytesPerSecond = 16 << 10;
        cluster.begin(List.of(in -> new KafkaTransactionWorkload(in, SimStepLink.Adapter.SOUND)));
        cluster.runQuietly(2_000);
        return cluster;
    }
}
