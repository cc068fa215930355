package io.sluice.benchmark.chaos;

import java.io.IOException;

/**
 * Slows the producers during a start. On a small machine they take the CPU that the start needs.
 *
 * <p>Any thread may pause; one at a time may ease.
 */
final class TrafficPace {
    private final int slowdown;
    private volatile boolean eased;

    /** The start of nodes or of clients. */
    interface Start {
        void run() throws IOException, InterruptedException;
    }

    /** @param slowdown how many times as long a pause is during a start; 1 for a steady rate */
    TrafficPace(int slowdown) {
        this.slowdown = slowdown;
    }

    void easeDuring(Start start) throws IOException, InterruptedException {
        eased = true;
        try {
            start.run();
        } finally {
            eased = false;
        }
    }

    /** Waits between two turns of a producer. */
    void pause(long ms) throws InterruptedException {
        Thread.sleep(ms);
        for (int i = 1; i < slowdown && eased; i++) {
            Thread.sleep(ms);
        }
    }
}
