package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.Seeds;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** After a change of leader, no node confirms messages of an in-memory group that it is going to drop. */
class MemoryLeaderSimulationTest {
    @TempDir
    Path folder;

    static LongStream seeds() {
        return Seeds.from(1, 8);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void replacedLeaderWhoseApplyThreadHangsConfirmsNothing(long seed) {
        Cluster cluster = begin(seed);
        SimNode leader = cluster.leader(cluster.raft);
        new Faults(cluster, List.of()).strike(SimulatedFault.READ_HANGS, leader, 4_000);
        replaceLeader(cluster);
        cluster.runQuietly(5_000);

        cluster.settle();
        cluster.assertNoViolation();
    }

    @Test
    void newLeaderThatHasNotLearnedOfAMoveToDiskConfirmsNothingInMemory() {
        Cluster cluster = begin(seeds().findFirst().orElseThrow());
        SimGroup group = cluster.control.groups.get(0);
        cluster.control.withholds = true;
        cluster.control.move(group);
        assertThat(cluster.runUntil(() -> !cluster.control.isBusy())).isTrue();
        replaceLeader(cluster);
        cluster.runQuietly(5_000);
        assertThat(cluster.counts()).containsEntry("requests under one leader", 0);
        Future<Void> forwarded = forward(cluster, group);
        assertThat(cluster.runUntil(forwarded::isComplete)).isTrue();
        assertThat(forwarded.cause()).hasMessageContaining("may have moved");

        cluster.control.withholds = false;
        cluster.control.announce(group);
        cluster.settle();
        cluster.assertNoViolation();
    }

    private Cluster begin(long seed) {
        Cluster cluster = new Cluster(seed, folder);
        cluster.begin(List.of(MemoryWorkload::new));
        cluster.runQuietly(2_000);
        return cluster;
    }

    /** Sends a message to the group's former shard, as the outbox of another group does. */
    private static Future<Void> forward(Cluster cluster, SimGroup group) {
        var command = new ForwardCommand(group.queueId("ping"), 900, 0, 1, MessageWriter.toBuffer(Message.of("0")));
        return cluster.leader(cluster.raft)
                .groups()
                .router()
                .sendOnce(group.otherShard, command.forGroup(group.tenantId, group.id));
    }

    private static void replaceLeader(Cluster cluster) {
        long term = cluster.raft.term();
        assertThat(cluster.runUntil(() -> {
                    if (cluster.raft.term() == term) {
                        cluster.raft.moveLeader();
                    }
                    return cluster.raft.term() > term;
                }))
                .isTrue();
    }
}
