package io.sluice.benchmark.chaos;

import java.io.IOException;

/**
 * Slows the producers while a run only waits, since they take the CPU that a start or a recovery needs on a small
 * machine. They keep their full rate when a fault begins or ends.
 *
 * <p>Any thread may pause; one at a time may ease.
 */
final class TrafficPace {
    private static final long FULL_RATE_NS = 1_000_000_000;

    private final int slowdown;
    private volatile boolean eased;
    private volatile long easedFromNs;

    /** The start of nodes or of clients. */
    interface Start {
        void run() throws IOException, InterruptedException;
    }

    /** @param slowdown how many times as long a pause is while the traffic is eased; 1 for a steady rate */
    TrafficPace(int slowdown) {
        this.slowdown = slowdown;
    }

    void easeDuring(Start start) throws IOException, InterruptedException {
        easeIn(0);
        try {
            start.run();
        } finally {
            resume();
        }
    }

    /** Keeps the full rate for a second, and then slows the producers until {@link #resume}. */
    void easeSoon() {
        easeIn(FULL_RATE_NS);
    }

    private void easeIn(long delayNs) {
        easedFromNs = System.nanoTime() + delayNs;
        eased = true;
    }

    void resume() {
        eased = false;
    }

    /** Waits between two turns of a producer. */
    void pause(long ms) throws InterruptedException {
        Thread.sleep(ms);
        for (int i = 1; i < slowdown && eased && System.nanoTime() - easedFromNs >= 0; i++) {
            Thread.sleep(ms);
        }
    }
}
