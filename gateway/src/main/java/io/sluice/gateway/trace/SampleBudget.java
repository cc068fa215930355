package io.sluice.gateway.trace;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.local.SynchronizationStrategy;
import java.time.Duration;

/**
 * A token bucket that prefers the same messages at each of their steps, and on each node.
 *
 * <p>While it is half full it admits all. Below that, the admitted share of hashes shrinks with the tokens. So under
 * overload some messages are followed throughout, instead of all in part. Safe for any thread.
 */
final class SampleBudget {
    private static final int BURST_SECONDS = 10;
    private static final int RANK_BITS = 24;

    private final Bucket bucket;
    private final long capacity;

    SampleBudget(int perSecond, TimeMeter time) {
        long rate = Math.max(1, perSecond);
        this.capacity = rate * BURST_SECONDS;
        this.bucket = Bucket.builder()
                .addLimit(limit -> limit.capacity(rate * BURST_SECONDS).refillGreedy(rate, Duration.ofSeconds(1)))
                .withCustomTimePrecision(time)
                .withSynchronizationStrategy(SynchronizationStrategy.SYNCHRONIZED)
                .build();
    }

    /** Messages whose {@link #rank} is below this may take tokens now. */
    long threshold() {
        return (bucket.getAvailableTokens() << (RANK_BITS + 1)) / capacity;
    }

    static long rank(long hash) {
        return (hash * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - RANK_BITS);
    }

    boolean has(int tokens) {
        return bucket.getAvailableTokens() >= tokens;
    }

    boolean take(int tokens) {
        return bucket.tryConsume(tokens);
    }
}
