package io.sluice.rocketmqtests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for a signal that has to be polled. */
final class Waits {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private Waits() {}

    static void until(String what, Callable<Boolean> signal) throws Exception {
        long startNs = System.nanoTime();
        for (long pauseNs = MIN_PAUSE_NS; !signal.call(); pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS)) {
            assertThat(System.nanoTime() - startNs)
                    .as("the wait for %s, in ns", what)
                    .isLessThan(TIMEOUT_NS);
            LockSupport.parkNanos(pauseNs);
        }
    }
}
