package io.sluice.app.grid;

import io.github.bucket4j.TimeMeter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that the cluster's buckets are refilled by, the same on every node.
 *
 * <p>It must not go back: a bucket stands still until the time of its last refill comes again, so after one node's
 * clock was an hour ahead no tenant with a rate could publish for an hour. Safe for any thread.
 */
final class GridClock implements TimeMeter {
    private final LongSupplier clusterMs;

    /** @param clusterMs the cluster's time */
    GridClock(LongSupplier clusterMs) {
        this.clusterMs = clusterMs;
    }

    @Override
    public long currentTimeNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clusterMs.getAsLong());
    }

    @Override
    public boolean isWallClockBased() {
        return true;
    }
}
