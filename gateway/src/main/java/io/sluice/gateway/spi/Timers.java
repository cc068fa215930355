package io.sluice.gateway.spi;

/** The clock and timers of one event loop. It is an interface so that tests can control the time. */
public interface Timers {
    /** Returns the monotonic time in ns. */
    long nowNs();

    /** Returns the monotonic time in ms. */
    default long nowMs() {
        return Math.floorDiv(nowNs(), 1_000_000);
    }

    /**
     * Runs a task on this event loop after at least {@code delayMs}. With a delay of 0, the task runs after the event
     * loop has checked its sockets for input.
     */
    void after(long delayMs, Runnable task);
}
