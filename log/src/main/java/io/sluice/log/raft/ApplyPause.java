package io.sluice.log.raft;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Stops the apply thread for a moment. A pause ends by itself, so a lost request cannot stop a shard. Thread-safe. */
final class ApplyPause {
    private final long longestNs;
    private volatile boolean paused;
    private long endNs;

    ApplyPause(Duration longest) {
        this.longestNs = longest.toNanos();
    }

    synchronized void begin() {
        endNs = System.nanoTime() + longestNs;
        paused = true;
    }

    /** Returns whether no entry has passed since {@link #begin}. */
    synchronized boolean end() {
        boolean held = paused;
        paused = false;
        notifyAll();
        return held;
    }

    /** Called before each entry. */
    void pass() {
        if (paused) {
            await();
        }
    }

    private synchronized void await() {
        try {
            while (paused && endNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        paused = false;
    }
}
