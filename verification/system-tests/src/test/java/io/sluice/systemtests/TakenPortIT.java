package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.local.NodeLauncher;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Sampled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another process takes a free port after a local cluster has chosen the port, and before the node binds it. */
@Timeout(300)
class TakenPortIT {
    private final List<ServerSocket> taken = new ArrayList<>();
    private int launchCount;

    @TempDir
    Path dir;

    @AfterEach
    void release() throws IOException {
        for (ServerSocket socket : taken) {
            socket.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, --tcp-port", "3, --raft-port", "3, --grid-port", "3, --bus-port"})
    @Sampled(oneIn = 4)
    void theNodesStartOnOtherPorts(int nodeCount, String flag) throws IOException {
        try (LocalCluster cluster = start(nodeCount, flag, 1)) {
            new TestCluster(cluster).onboard(0, "acme", "orders/created");

            assertThat(taken).hasSize(1);
            assertThat(launchCount).isGreaterThan(nodeCount);
            assertThat(cluster.node(0).admin("GET", "/v1/tenants", "")).contains("acme");
        }
    }

    @Test
    void theThirdFailureEndsTheStart() {
        assertThatThrownBy(() -> start(1, "--tcp-port", 9)).hasMessageContaining("stop the process that uses the port");
        assertThat(taken).hasSize(3);
    }

    private LocalCluster start(int nodeCount, String flag, int timesTaken) throws IOException {
        // Embedded nodes share their log, and need a minute to end while they join Hazelcast.
        NodeLauncher launcher = nodeCount == 1 ? EmbeddedNodes.LAUNCHER : NodeLauncher.CHILD;
        NodeLauncher takingThePort = (spec, logFile) -> {
            launchCount++;
            if (taken.size() < timesTaken) {
                int port = Integer.parseInt(spec.flags().get(spec.flags().indexOf(flag) + 1));
                taken.add(new ServerSocket(port, 0, InetAddress.getLoopbackAddress()));
            }
            return launcher.launch(spec, logFile);
        };
        return LocalCluster.start(
                EmbeddedNodes.small(nodeCount, dir.resolve("data")), Duration.ofSeconds(60), takingThePort);
    }
}
