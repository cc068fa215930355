package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.LogNodes;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.testsupport.Eventually;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What the judgement of a node's health needs of real logs. */
@Execution(ExecutionMode.CONCURRENT)
final class StalledReplicaTest {
    private static final LogMembers THREE = new LogMembers(List.of("n1", "n2", "n3"), List.of());

    @TempDir
    Path folder;

    @Test
    void leaderWithAStuckMachineIsSeenAndReplacedOnceItIsMuted() throws Exception {
        CompletableFuture<Void> stuck = new CompletableFuture<>();
        try (LoopbackNodes nodes = new LoopbackNodes(folder, 3, THREE)) {
            nodes.startAll("n1", "n2", "n3");
            nodes.append("first");
            String leader = nodes.leader();
            LogHealth health = nodes.health(leader);
            nodes.machine(leader).mayApply = stuck;
            try {
                var unused = nodes.log(leader).append(ByteBuffer.wrap(new byte[] {'x'}));
                health.mute(Set.of(LoopbackNodes.LOG));
                nodes.append("second");
                assertThat(nodes.leader()).isNotEqualTo(leader);
                Eventually.holds("the stall is seen", () -> health.applyWaitMs() > 200);
            } finally {
                stuck.complete(null);
            }
            Eventually.holds("it catches up", () -> nodes.applied(leader).contains("second"));
            Eventually.holds("the stall is over", () -> health.applyWaitMs() == 0);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    void probeShowsThatAnIdleDiskHangs() throws Exception {
        CompletableFuture<Long> hang = new CompletableFuture<>();
        LogNodeOptions options = LogNodeOptions.of(
                        "n1", "probe", "127.0.0.1", 0, folder, SingleNodeTest.settings(256 << 10))
                .withFiles(SlowDisk.forcing(hang::join));
        try (LogNode node = LogNodes.start(options, new NoMeters(), (log, cause) -> {})) {
            Thread probe = new Thread(node.health()::probeDisk);
            probe.start();
            Eventually.holds("the hang is seen", () -> node.health().diskWaitMs() > 200);
            hang.complete(0L);
            probe.join();
            assertThat(folder.resolve("probe.tmp")).doesNotExist();
        }
    }
}
