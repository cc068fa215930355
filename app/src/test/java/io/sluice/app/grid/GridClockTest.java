package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.Bucket;
import io.sluice.queuegroups.api.ClusterClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GridClockTest {
    private static final long HOUR_MS = 3_600_000;

    private long trueMs = 1_700_000_000_000L;
    private long errorMs;
    private final ClusterClock cluster = new ClusterClock(() -> trueMs + errorMs, () -> trueMs);
    private final Bucket bucket = Bucket.builder()
            .addLimit(limit -> limit.capacity(100).refillGreedy(100, Duration.ofSeconds(1)))
            .withCustomTimePrecision(new GridClock(cluster::nowMs))
            .build();

    @Test
    void rateIsTheSameWhileAClockIsHoursAheadAndAfterwards() {
        cluster.begin(List.of(), false);
        bucket.tryConsumeAsMuchAsPossible();
        for (long jumpMs : new long[] {2 * HOUR_MS, 0, -2 * HOUR_MS, 0}) {
            errorMs = jumpMs;
            cluster.adjust();
            trueMs += 500;
            assertThat(bucket.tryConsumeAsMuchAsPossible()).isBetween(47L, 53L);
        }
    }
}
