package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TickerTest {
    private static final long HOUR_MS = 3_600_000;

    @Test
    void ticksSoonAfterTheTimeStepsPastTheDueTime() throws InterruptedException {
        Vertx vertx = Vertx.vertx();
        try {
            AtomicLong nowMs = new AtomicLong(1_700_000_000_000L);
            CountDownLatch ticked = new CountDownLatch(1);
            Ticker ticker = new Ticker(vertx, nowMs::get, tick -> ticked.countDown());

            vertx.runOnContext(now -> {
                ticker.due(nowMs.get() + HOUR_MS);
                nowMs.addAndGet(HOUR_MS);
            });

            assertThat(ticked.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            vertx.close().await();
        }
    }
}
