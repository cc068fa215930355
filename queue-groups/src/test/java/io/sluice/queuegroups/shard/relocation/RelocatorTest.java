package io.sluice.queuegroups.shard.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogStatus;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@VertxTest
final class RelocatorTest {
    private boolean catchingUp = true;
    private int snapshotCount;
    private int searchCount;
    private long snapshotIndex = 50;

    private final ReplicatedLog tenDeadSegments = (ReplicatedLog) Proxy.newProxyInstance(
            ReplicatedLog.class.getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (self, method, arguments) -> switch (method.getName()) {
                case "status" -> new LogStatus(1, 100, 100, snapshotIndex, 10_000, 10, 0, 1 << 30);
                case "sparseSegments" -> {
                    searchCount++;
                    yield List.of();
                }
                case "hasReplicaCatchingUp" -> catchingUp;
                case "snapshot" -> {
                    snapshotCount++;
                    yield new CompletableFuture<Void>();
                }
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @Test
    void takesNoSnapshotUntilAReplicaHasCaughtUp(Vertx vertx) {
        var machine = new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("shard-0", () -> 0, () -> 0), () -> 0);
        var relocator = new Relocator(
                vertx.getOrCreateContext(),
                tenDeadSegments,
                machine,
                null,
                new Relocator.Limits(100, 100, 1_000),
                null);
        for (int step = 0; step < 60; step++) {
            relocator.step(0);
        }
        assertThat(snapshotCount).isZero();
        assertThat(searchCount).isZero();

        snapshotIndex = 90;
        relocator.step(0);
        assertThat(searchCount)
                .as("sparse segments are emptied for a replica that was overtaken")
                .isOne();
        assertThat(snapshotCount).isZero();

        catchingUp = false;
        relocator.step(0);
        assertThat(snapshotCount).isOne();
    }
}
