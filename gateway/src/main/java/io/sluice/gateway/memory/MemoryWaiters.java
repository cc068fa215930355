package io.sluice.gateway.memory;

import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tasks of one event loop that wait for memory. They retry every few milliseconds, one after the other. Memory is
 * released on all event loops, and notifying each other would cost more than this short delay during a shortage.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class MemoryWaiters {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWaiters.class);

    private static final int EVERY_MS = 5;
    private static final int MAX_AT_ONCE = 256;

    private final Timer timer;
    private final GrowthThrottle throttle;
    private final ObjectLinkedOpenHashSet<Waiter> waiters = new ObjectLinkedOpenHashSet<>();
    private boolean armed;

    /** Runs a task on this loop later. */
    @FunctionalInterface
    public interface Timer {
        void after(long delayMs, Runnable task);
    }

    /** A task that waits for memory. */
    @FunctionalInterface
    public interface Waiter {
        /** Retries, and returns whether the wait is over. */
        boolean tryAgain();
    }

    public MemoryWaiters(Timer timer) {
        this(timer, GrowthThrottle.NONE);
    }

    public MemoryWaiters(Timer timer, GrowthThrottle throttle) {
        this.timer = timer;
        this.throttle = throttle;
    }

    GrowthThrottle throttle() {
        return throttle;
    }

    /** Adds a waiter, unless it is already waiting. */
    public void add(Waiter waiter) {
        waiters.add(waiter);
        arm();
    }

    public void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    public int size() {
        return waiters.size();
    }

    void after(long delayMs, Runnable task) {
        timer.after(delayMs, task);
    }

    private void arm() {
        if (!armed && !waiters.isEmpty()) {
            armed = true;
            timer.after(EVERY_MS, this::fire);
        }
    }

    private void fire() {
        for (int left = Math.min(waiters.size(), MAX_AT_ONCE); left > 0 && !waiters.isEmpty(); left--) {
            Waiter waiter = waiters.first();
            waiters.addAndMoveToLast(waiter);
            if (tryAgain(waiter)) {
                waiters.remove(waiter);
            }
        }
        armed = false;
        arm();
    }

    /** Retries one waiter, and catches its exceptions, so that a bug in one connection does not affect the others. */
    static boolean tryAgain(Waiter waiter) {
        try {
            return waiter.tryAgain();
        } catch (RuntimeException e) {
            LOG.error("a connection that waited for memory could not be resumed", e);
            return true;
        }
    }
}
