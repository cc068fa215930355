package io.sluice.benchmark.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * How long a cluster may take to recover after a fault, and the times in which it need not work.
 *
 * <p>Time without a majority does not count; all other time does, also while a fault lasts. Safe for any thread.
 */
final class Patience {
    private static final long QUIET_US = 5_000_000;

    private final LongSupplier clockUs;
    private final List<long[]> excused = new ArrayList<>();
    private long boundUs;
    private long goneSinceUs = -1;
    private boolean struck;
    private long quietSinceUs;

    /** @param boundUs within which everything goes on until a fault asks for more */
    Patience(LongSupplier clockUs, long boundUs) {
        this.clockUs = clockUs;
        this.boundUs = boundUs;
    }

    /** A fault begins: from now on everything has to go on within this time. */
    synchronized void struck(long newBoundUs) {
        boundUs = newBoundUs;
        struck = true;
    }

    /** It is over. */
    synchronized void calm() {
        struck = false;
        quietSinceUs = clockUs.getAsLong();
    }

    /** Whether there has been no fault since shortly before then. */
    synchronized boolean isQuietSince(long sinceUs) {
        return !struck && quietSinceUs < sinceUs - QUIET_US;
    }

    long nowUs() {
        return clockUs.getAsLong();
    }

    synchronized long boundUs() {
        return boundUs;
    }

    /** No majority is left: nothing can go on until {@link #healed}. */
    synchronized void suspended() {
        goneSinceUs = clockUs.getAsLong();
    }

    synchronized void healed() {
        if (goneSinceUs >= 0) {
            excused.add(new long[] {goneSinceUs, clockUs.getAsLong()});
            goneSinceUs = -1;
        }
    }

    /** Time since then in which the cluster could work. */
    synchronized long waitedUs(long sinceUs) {
        long nowUs = clockUs.getAsLong();
        long waitedUs = (goneSinceUs < 0 ? nowUs : Math.max(sinceUs, goneSinceUs)) - sinceUs;
        for (int i = excused.size() - 1; i >= 0 && excused.get(i)[1] > sinceUs; i--) {
            waitedUs -= excused.get(i)[1] - Math.max(sinceUs, excused.get(i)[0]);
        }
        return waitedUs;
    }
}
