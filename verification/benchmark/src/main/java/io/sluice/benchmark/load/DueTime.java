package io.sluice.benchmark.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for the time at which a steady load is to send a message. */
public final class DueTime {
    private DueTime() {}

    /** Waits until the message with this number is due. Returns its intended time, which a late message keeps. */
    public static long awaitMessage(long startNs, long number, double perSecond) {
        long dueNs = startNs + (long) ((double) TimeUnit.SECONDS.toNanos(1) * number / perSecond);
        await(dueNs);
        return dueNs;
    }

    /** @param dueNs a value of {@link System#nanoTime} */
    public static void await(long dueNs) {
        for (long waitNs = dueNs - System.nanoTime(); waitNs > 0; waitNs = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(waitNs);
        }
    }
}
