package io.sluice.queuegroups.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real leader tells its machine when clients cannot connect. */
@VertxTest
@Timeout(120)
class LockoutsIT {
    @TempDir
    Path folder;

    private static TestClient prepare(TestNode node) throws Exception {
        node.clusterVersion = FormatVersion.NEWEST;
        node.define(0);
        TestClient client = node.client(0);
        // The answer tells the client the shard's version.
        client.openProducer(0, 1, "p");
        client.await(ShardEvent.ProducerOpened.class);
        return client;
    }

    /** Returns whether the queue had to be made. */
    private static boolean declare(TestClient client, long idleMs) throws InterruptedException {
        LocalQueueSpec spec = new LocalQueueSpec(false, false, idleMs, QueueOptions.DEFAULT, "");
        client.send(new DeclareCommand(DeclareAction.MAKE, "idle", 0, true, 0, 9, spec)
                .from(TestNode.TENANT, TestNode.GROUP, client.origin(), 2));
        return client.await(ShardEvent.Declared.class).created();
    }

    @Test
    void anUnusedQueueOutlastsAStopThatIsLongerThanItsIdleTime(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            assertThat(declare(prepare(node), 3_600_000)).isTrue();
        }
        try (TestNode node = TestNode.startADayLater(vertx, folder, 2)) {
            assertThat(declare(prepare(node), 3_600_000)).isFalse();
        }
    }

    @Test
    void idleTimesStandStillWhileTheTenantIsSuspended(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            TestClient client = prepare(node);
            for (boolean suspended : List.of(true, false)) {
                node.suspended = suspended;
                node.changeCount.incrementAndGet();
                Eventually.holds(suspended ? "the queue outlasts its idle time" : "the queue expires again", () -> {
                    boolean created = declare(client, 1);
                    Sleep.ms(50, "the idle time passes");
                    return created != suspended;
                });
            }
        }
    }
}
