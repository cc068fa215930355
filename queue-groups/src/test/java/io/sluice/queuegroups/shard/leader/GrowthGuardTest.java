package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.LeaderHarness.GROUP;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.QUEUE;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapUse;
import io.sluice.metrics.Event;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrowthGuardTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() throws Exception {
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    @Test
    void workPausesNearTheHeapLimitWithAnEventAndResumesWhenThereIsRoom() throws Exception {
        try (LeaderHarness shard = new LeaderHarness(vertx, new Intake.Bounds(100_000, 1 << 20, 0))) {
            int epoch = shard.prepare();
            shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard(), shard.publish(epoch, 1, 10));
            shard.awaitIdle();
            // No reader of headers responds here, so this sorting never ends.
            QueueOptions options = QueueOptions.DEFAULT.with(Map.of("fairBy", "header:customer"));
            shard.send(new DefineQueueCommand(3, QUEUE, 0, "q", options).forGroup(TENANT, GROUP));
            shard.passAlive(2_000);
            assertThat(pauseCount(shard)).isZero();

            long percent = shard.account.shareBytes() / 100;
            // With this neighbour, any further growth would lower the share.
            shard.account.charge(TENANT + 1, HeapUse.BACKLOG, 50 * percent);
            shard.account.charge(TENANT, HeapUse.BACKLOG, 50 * percent);
            shard.passAlive(2_000);
            assertThat(pauseCount(shard)).isZero();

            shard.account.charge(TENANT + 1, HeapUse.BACKLOG, -50 * percent);
            shard.account.charge(TENANT, HeapUse.BACKLOG, 40 * percent);
            shard.passAlive(2_000);
            assertThat(isPaused(shard)).isTrue();
            assertThat(shard.meters.events().find("t" + TENANT, event -> event.kind() == Event.Kind.WORK_PAUSED, 10))
                    .singleElement()
                    .satisfies(event -> assertThat(event.text()).contains("g/q", "sorting into lanes"));

            shard.account.charge(TENANT, HeapUse.BACKLOG, -5 * percent);
            shard.passAlive(2_000);
            assertThat(pauseCount(shard)).isEqualTo(1);

            shard.account.charge(TENANT, HeapUse.BACKLOG, -5 * percent);
            shard.passAlive(2_000);
            assertThat(pauseCount(shard)).isEqualTo(2);
            assertThat(isPaused(shard)).isFalse();
        }
    }

    private static boolean isPaused(LeaderHarness shard) {
        return shard.machine.read(
                now -> now.history().backgroundWork(new QueueId(GROUP, QUEUE)).isPaused());
    }

    private static long pauseCount(LeaderHarness shard) {
        return shard.logged().stream()
                .flatMap(List::stream)
                .filter("PAUSE_WORK"::equals)
                .count();
    }
}
