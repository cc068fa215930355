package io.sluice.testsupport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets time pass where the time itself matters, as in the pace of a load, a real timeout, or a period in which nothing
 * may happen. To wait for a condition, use {@link Eventually}.
 *
 * <p>Safe for any thread.
 */
public final class Sleep {
    private Sleep() {}

    /** See {@link #ns}. */
    public static void ms(long durationMs, String reason) {
        ns(TimeUnit.MILLISECONDS.toNanos(durationMs), reason);
    }

    /**
     * Sleeps for at least the duration.
     *
     * @param reason why the time has to pass
     * @throws AssertionError if the thread is interrupted, as by the timeout of a test; it stays interrupted
     */
    public static void ns(long durationNs, String reason) {
        long endNs = System.nanoTime() + durationNs;
        for (long leftNs = durationNs; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted in a sleep: " + reason);
            }
        }
    }
}
