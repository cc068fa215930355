package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SnapshotRateLimiterTest {
    @Test
    void grantsAtMostASecondsWorthAtOnceAndRefillsWithTime() {
        AtomicLong clockNs = new AtomicLong();
        SnapshotRateLimiter throttle = new SnapshotRateLimiter(1000, clockNs::get);
        assertThat(throttle.throttledByThroughput(600)).isEqualTo(600);
        assertThat(throttle.throttledByThroughput(600)).isEqualTo(400);
        assertThat(throttle.throttledByThroughput(600)).isZero();
        clockNs.addAndGet(500_000_000);
        assertThat(throttle.throttledByThroughput(600)).isEqualTo(500);
        clockNs.addAndGet(60_000_000_000L);
        assertThat(throttle.throttledByThroughput(5000)).isEqualTo(1000);
    }

    @Test
    void whoReceivesIsGrantedAChunkHoweverMuchItAsksFor() {
        AtomicLong clockNs = new AtomicLong();
        SnapshotRateLimiter throttle = new SnapshotRateLimiter(10 << 20, clockNs::get);
        assertThat(throttle.waiting().throttledByThroughput(1000)).isEqualTo(1000);
        assertThat(throttle.waiting().throttledByThroughput(Integer.MAX_VALUE)).isEqualTo(128 << 10);
    }
}
