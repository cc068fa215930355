package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sluice.nodes.EmbeddedNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the other tests rely on when their nodes run in this JVM. */
@Timeout(120)
class EmbeddedNodesIT {
    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog());

    private final TestNode node = new TestNode(sluice);

    @Test
    void aKilledNodeDoesNotCloseItsLogInOrder() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.sluice.log.raft.RaftLog");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        node.local().kill();
        logger.detachAppender(logged);

        assertThat(node.local().alive()).isFalse();
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .contains("log control was not closed cleanly: the node was killed");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aStallOfTheMachineCausesNoElection(@TempDir Path dir) throws Exception {
        try (TestCluster cluster =
                TestCluster.start(dir, "--cluster-name=stalled", "--log-shards=1", TestCluster.LEADERS_STAY)) {
            cluster.heal();
            cluster.onboard(0, "before", "orders/created");
            Elections before = Elections.of(cluster.local());

            String stall = "kill -STOP $PPID; sleep 3; kill -CONT $PPID";
            assertThat(new ProcessBuilder("sh", "-c", stall).start().waitFor()).isZero();
            cluster.onboard(0, "after", "orders/created");

            assertThat(Elections.of(cluster.local())).isEqualTo(before);
        }
    }

    @Test
    void aSecondClusterOfTheSameNameIsRefused(@TempDir Path dir) {
        assertThatThrownBy(() -> TestNode.start(dir.resolve("data"))).hasMessageContaining("runs in this JVM already");
    }
}
