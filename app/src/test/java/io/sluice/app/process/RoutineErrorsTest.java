package io.sluice.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import org.junit.jupiter.api.Test;

final class RoutineErrorsTest {
    private static final String RAFT = "com.alipay.sofa.jraft.";
    private static final String SESSION = RAFT + "storage.snapshot.remote.CopySession";
    private static final String COPIER = RAFT + "storage.snapshot.local.LocalSnapshotCopier";

    private static boolean isLogged(String logger, String message, Throwable thrown) {
        var event = new LoggingEvent("", new LoggerContext().getLogger(logger), Level.ERROR, message, thrown, null);
        return new RoutineErrors().decide(event) == FilterReply.NEUTRAL;
    }

    private static void assertTellsApart(String logger, String message, Throwable routine) {
        assertThat(isLogged(logger, message, routine)).isFalse();
        assertThat(isLogged(logger, message, new IOException("Input/output error")))
                .isTrue();
        assertThat(isLogged("io.sluice.app.Node", message, routine)).isTrue();
    }

    @Test
    void aCancelledSnapshotCopyIsNoErrorButAFailedDiskIs() {
        assertThat(isLogged(SESSION, "Fail to copy data, readerId=1 status=ECANCELED", null))
                .isFalse();
        assertThat(isLogged(SESSION, "Fail to write into file a", new IOException()))
                .isTrue();
        assertThat(isLogged(RAFT + "storage.FileService", "Fail to read file", new IOException()))
                .isTrue();
        assertTellsApart(COPIER, "Fail to start copy job", new ClosedByInterruptException());
        assertTellsApart(RAFT + "rpc.RpcRequestProcessor", "handleRequest", new NullPointerException("curCopier"));
    }

    @Test
    void theBusDoesNotRepeatThatThisNodeIsRefused() {
        String logger = "io.vertx.core.net.impl.ConnectionBase";
        assertThat(isLogged(logger, "javax.net.ssl.SSLHandshakeException: Received fatal alert: bad_certificate", null))
                .isFalse();
        assertThat(isLogged(logger, "javax.net.ssl.SSLException: Tag mismatch", null))
                .isTrue();
    }

    @Test
    void aChangeOfLeaderIsNoErrorButAMissingEntryIs() {
        String failed = "Fail to run ConfigurationChangeDone, status: ";
        assertThat(isLogged(RAFT + "core.NodeImpl", failed + "Leader stepped down", null))
                .isFalse();
        assertThat(isLogged(RAFT + "core.NodeImpl", failed + "Fail to get entry", null))
                .isTrue();
    }

    @Test
    void anOrderlyStopIsNoError() {
        assertTellsApart(RAFT + "util.RepeatedTimer", "failed", new IllegalStateException("Node is shutting down"));
        assertTellsApart(
                "io.vertx.core.impl.deployment.DefaultDeploymentManager",
                "Undeploy failed",
                new IllegalStateException("Already undeployed"));
    }

    @Test
    void anElectionWhileAReplicaClosesIsNoError() {
        String node = "Node <g-sluice-control/n1:1> failed to ";
        assertThat(isLogged(RAFT + "core.NodeImpl", node + "persist term=4 and votedFor=n1:1, stepping down.", null))
                .isFalse();
        assertThat(isLogged(RAFT + "core.NodeImpl", node + "persist votedFor when voting for n2:1, term=4.", null))
                .isFalse();
        assertThat(isLogged(RAFT + "core.NodeImpl", node + "append", null)).isTrue();
    }

    @Test
    void theGridMayRefuseAFormerMaster() {
        String grid = "com.hazelcast.internal.partition.impl.MigrationManagerImpl";
        assertThat(isLogged(grid, "[127.0.0.1]:5703 claims mastership but it is not a member!", null))
                .isFalse();
        assertTellsApart(grid, "Promotion commit failed", new IllegalStateException("Caller is not master node!"));
    }
}
