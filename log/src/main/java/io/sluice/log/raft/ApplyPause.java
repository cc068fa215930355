package io.sluice.log.raft;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Briefly stops the thread that applies a log's entries to the state machine, so that {@link RaftBackup} can choose
 * consistent end points in several logs. A pause times out, so a lost request to resume cannot stop a shard. Safe for
 * any thread.
 */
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

    /** Ends the pause. Returns false if it has timed out and the apply thread has continued since {@link #begin}. */
    synchronized boolean end() {
        boolean wasPaused = paused;
        paused = false;
        notifyAll();
        return wasPaused;
    }

    /** Blocks during a pause. The apply thread calls this before each entry. */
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
