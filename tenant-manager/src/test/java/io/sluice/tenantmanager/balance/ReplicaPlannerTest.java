package io.sluice.tenantmanager.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates the placement of replicas and leaders. */
@Timeout(120)
class ReplicaPlannerTest {
    private static List<Long> held(PlannedCluster cluster) {
        return cluster.map().staying().stream().map(cluster.map()::shardCountOf).toList();
    }

    private static List<Integer> led(PlannedCluster cluster) {
        List<String> leaders =
                cluster.map().replicas().stream().map(holders -> holders.get(0)).toList();
        return cluster.map().staying().stream()
                .map(node -> Collections.frequency(leaders, node))
                .toList();
    }

    private static void assertOutlastsAnyZone(PlannedCluster cluster) {
        cluster.map().votersByLog().forEach((log, voters) -> {
            List<String> zones = voters.stream().map(cluster::zone).toList();
            zones.forEach(zone -> assertThat(2 * Collections.frequency(zones, zone))
                    .as("%s in %s", log, zones)
                    .isLessThan(voters.size()));
        });
        assertThat(cluster.survey.finding()).isEmpty();
        assertThat(cluster.map().changing()).isEmpty();
    }

    private static void assertEvenOverThirty(PlannedCluster cluster) {
        assertOutlastsAnyZone(cluster);
        assertThat(held(cluster)).hasSize(30).containsOnly(6L, 7L);
        assertThat(led(cluster)).containsOnly(2, 3);
        assertThat(cluster.map().controlVoters()).hasSize(5);
        assertThat(cluster.survey.planner().next().changes(cluster.map())).isFalse();
    }

    @Test
    void thirtyNewNodesInThreeZonesShareSixtyFourShards(@TempDir Path folder) throws IOException {
        PlannedCluster cluster = new PlannedCluster(30, 64, 3);
        cluster.nameZones("a".repeat(10) + "b".repeat(10) + "c".repeat(10));
        ClusterMap before = cluster.map();
        cluster.restart(folder);
        assertThat(cluster.map()).isEqualTo(before);
        assertEvenOverThirty(cluster);
    }

    @Test
    void threeNodesGrowToThirtyAndShrinkAgain() {
        PlannedCluster cluster = new PlannedCluster(3, 64, 3);
        cluster.nameZones("bca");
        for (int n = 4; n <= 30; n++) {
            cluster.copyCount = 0;
            cluster.add("n" + n, String.valueOf("abc".charAt(n % 3)));
            assertOutlastsAnyZone(cluster);
            assertThat(cluster.copyCount)
                    .as("only the new node copies")
                    .isEqualTo(cluster.map().shardCountOf("n" + n));
            assertThat(Collections.min(led(cluster))).isEqualTo(64 / n);
        }
        assertEvenOverThirty(cluster);
        for (int n = 1; n <= 27; n++) {
            cluster.remove("n" + n);
            assertOutlastsAnyZone(cluster);
        }
    }

    @Test
    void addedShardsTakeOneNodeOfEachZone() {
        PlannedCluster cluster = new PlannedCluster(30, 2, 3);
        cluster.nameZones("a".repeat(10) + "b".repeat(10) + "c".repeat(10));
        cluster.copyCount = 0;
        IntStream.range(2, 64).forEach(shard -> cluster.addShard());
        assertThat(cluster.copyCount).isZero();
        assertEvenOverThirty(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void addedNodesLeadTheirShare(int replicaCount) {
        PlannedCluster cluster = new PlannedCluster(3, 18, replicaCount);
        IntStream.rangeClosed(4, 9).forEach(n -> cluster.add("n" + n, ""));
        assertThat(held(cluster)).containsOnly(2L * replicaCount);
        assertThat(led(cluster)).containsOnly(2);
    }

    @Test
    void commandsWithoutAPlanPlaceAsEverAndARebalanceRepairsThat() {
        PlannedCluster cluster = new PlannedCluster(3, 18, 3);
        for (int n = 4; n <= 9; n++) {
            cluster.apply(new NodeCommand.AddNode("n" + n, "127.0.0.1", 1));
            cluster.start("n" + n);
        }
        assertThat(led(cluster)).containsExactly(6, 6, 6, 0, 0, 0, 0, 0, 0);
        assertThat(cluster.map().layout()).isNull();

        cluster.copyCount = 0;
        ReplicaPlan plan = cluster.survey.planner().next();
        cluster.apply(new PlacementCommand.Rebalance(plan, List.of()));
        cluster.settle();
        assertThat(led(cluster)).containsOnly(2);
        assertThat(cluster.copyCount).isZero();
        assertThat(cluster.attempt(new NodeCommand.PlaceReplicas(plan)))
                .asString()
                .contains("changed meanwhile");
    }

    @Test
    void anyLayoutWithThreeZonesOutlastsOne() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            String zones = random.ints(random.nextInt(9), 'a', 'c' + seed % 4)
                            .mapToObj(Character::toString)
                            .collect(Collectors.joining())
                    + "abc";
            PlannedCluster cluster = new PlannedCluster(zones.length(), 1 + random.nextInt(20), 3);
            cluster.nameZones(zones);
            assertOutlastsAnyZone(cluster);
        }
    }

    @Test
    void missingZonesAreFindingsUntilTheyAreThere() {
        PlannedCluster cluster = new PlannedCluster(4, 4, 3);
        assertThat(cluster.survey.finding()).isEmpty();
        cluster.nameZones("aab");
        assertThat(cluster.survey.finding()).asString().contains("Start n4 with node.zone");
        assertThat(cluster.map().layout()).isNull();
        cluster.nameZones("aabb");
        assertThat(cluster.survey.finding()).asString().contains("zone a would stop control, shard-0", "three zones");
        cluster.add("n5", "c");
        assertOutlastsAnyZone(cluster);
    }

    @Test
    void aNodeTakesReplicasOnlyWhileItAnswersAndHasHeap() {
        PlannedCluster cluster = new PlannedCluster(6, 6, 3);
        cluster.silent.add("n6");
        cluster.nameZones("aaabbc");
        assertThat(cluster.map().shardCountOf("n6")).isEqualTo(3);
        cluster.silent.clear();
        cluster.maxShards = 5;
        cluster.settle();
        assertThat(cluster.map().shardCountOf("n6")).isEqualTo(5);
        cluster.maxShards = 6;
        cluster.settle();
        assertOutlastsAnyZone(cluster);
    }

    @Test
    void aShardOnNamedNodesStaysAndIsAFinding() {
        PlannedCluster cluster = new PlannedCluster(4, 2, 3);
        cluster.apply(Commands.tenant("acme"));
        cluster.apply(new PlacementCommand.PlaceTenant("acme", true, List.of("n2", "n1", "n3")));
        cluster.nameZones("aabc");
        assertThat(cluster.map().replicas().get(0)).containsExactly("n2", "n1", "n3");
        assertThat(cluster.survey.finding().orElseThrow().title()).endsWith("zone a would stop shard-0");
    }
}
