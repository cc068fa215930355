package io.sluice.tenantmanager.admission;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.local.SynchronizationStrategy;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.TokenSource;
import java.time.Duration;

/**
 * Provides the token buckets for rate limits from this node's memory, with Bucket4j. The buckets are not shared: each
 * call of {@link #open} creates a new one, and each node that uses this class grants the whole rate.
 * {@code LeasedTokenSource} is the alternative that limits the sum over all nodes.
 *
 * <p>The buckets are synchronized, because Bucket4j's lock-free bucket copies its state for each call.
 */
public final class LocalTokenSource implements TokenSource {
    private final TimeMeter clock;

    public LocalTokenSource() {
        this(TimeMeter.SYSTEM_NANOTIME);
    }

    /** @param clock the clock by which the buckets are refilled */
    public LocalTokenSource(TimeMeter clock) {
        this.clock = clock;
    }

    @Override
    public TokenBucket open(long tenantId, String limit, Limits.Rate rate) {
        return new LocalBucket(rate, clock);
    }

    @Override
    public long nowNs() {
        return clock.currentTimeNanos();
    }

    private static final class LocalBucket implements TokenBucket {
        private final Bucket bucket;
        private volatile long burst;

        LocalBucket(Limits.Rate rate, TimeMeter clock) {
            this.burst = rate.burst();
            this.bucket = Bucket.builder()
                    .addLimit(bandwidth(rate))
                    .withCustomTimePrecision(clock)
                    .withSynchronizationStrategy(SynchronizationStrategy.SYNCHRONIZED)
                    .build();
        }

        /**
         * Converts a rate to Bucket4j's form. The id is always the same, so that Bucket4j keeps the remaining tokens
         * when the rate changes.
         */
        private static Bandwidth bandwidth(Limits.Rate rate) {
            return Bandwidth.builder()
                    .capacity(rate.burst())
                    .refillGreedy(rate.perSecond(), Duration.ofSeconds(1))
                    .id("rate")
                    .build();
        }

        @Override
        public long take(long tokens) {
            return tokens <= 0 ? 0 : bucket.consumeIgnoringRateLimits(tokens);
        }

        @Override
        public void giveBack(long tokens) {
            if (tokens > 0) {
                bucket.addTokens(tokens);
            }
        }

        @Override
        public long waitNs(long tokens) {
            long max = Math.min(tokens, burst);
            return max <= 0 ? 0 : bucket.estimateAbilityToConsume(max).getNanosToWaitForRefill();
        }

        @Override
        public void configure(Limits.Rate rate) {
            burst = rate.burst();
            bucket.replaceConfiguration(
                    BucketConfiguration.builder().addLimit(bandwidth(rate)).build(), TokensInheritanceStrategy.AS_IS);
            giveBack(-rate.perSecond() - bucket.getAvailableTokens());
        }

        @Override
        public long available() {
            return bucket.getAvailableTokens();
        }

        @Override
        public void close() {}
    }
}
