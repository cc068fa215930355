package io.sluice.benchmark.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages of a load that were sent, but are not yet both confirmed and received.
 *
 * <p><em>Confined to:</em> the thread that sends. Any thread may report a confirm, a delivery or a failure.
 */
public final class OpenMessages {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final AtomicLong confirmedCount = new AtomicLong();
    private final AtomicLong receivedCount = new AtomicLong();
    private volatile @Nullable Exception failure;
    private long sentCount;

    /** Counts a message that is about to be sent, and returns its number. */
    public long sending() {
        return sentCount++;
    }

    public long sentCount() {
        return sentCount;
    }

    public long receivedCount() {
        return receivedCount.get();
    }

    public long count() {
        return sentCount - Math.min(confirmedCount.get(), receivedCount.get());
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** @throws IllegalStateException if the load has failed, or more messages stay open for two minutes */
    public void awaitAtMost(int maxCount) {
        for (long waitedNs = 0; hasFailed() || count() > maxCount; waitedNs += POLL_NS) {
            if (hasFailed() || waitedNs > TIMEOUT_NS) {
                throw new IllegalStateException(
                        "of " + sentCount + " messages, " + confirmedCount + " were confirmed and " + receivedCount
                                + " arrived",
                        failure);
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** @param rejection null for a confirm */
    public void answered(@Nullable Exception rejection) {
        if (rejection == null) {
            confirmedCount.incrementAndGet();
        } else {
            failed(rejection);
        }
    }

    public void received() {
        receivedCount.incrementAndGet();
    }

    /** Keeps the first cause. */
    public synchronized void failed(Exception cause) {
        if (failure == null) {
            failure = cause;
        }
    }
}
