package io.sluice.mixed.run;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a signal that has to be polled. */
public final class Patience {
    /** For what must happen, also on a loaded machine. */
    public static final Duration LONG = Duration.ofSeconds(40);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(40);

    private Patience() {}

    /** Returns whether the signal came in time. */
    public static boolean await(Duration limit, BooleanSupplier signal) {
        long startNs = System.nanoTime();
        while (!signal.getAsBoolean()) {
            if (System.nanoTime() - startNs > limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return true;
    }
}
