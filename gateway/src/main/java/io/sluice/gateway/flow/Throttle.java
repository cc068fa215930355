package io.sluice.gateway.flow;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Verdict;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Pauses one tenant's work at one rate limit on one event loop. Tasks wait here, and continue in FIFO order when the
 * tenant's debt of tokens is paid.
 *
 * <p>An <em>episode</em> is a series of pauses with less than {@link #QUIET_NS} between them. <em>Confined to:</em> one
 * event loop.
 */
public final class Throttle {
    static final long QUIET_NS = 1_000_000_000L;

    private final Timers timers;
    private final ObjectLinkedOpenHashSet<Runnable> waiting = new ObjectLinkedOpenHashSet<>();
    private long pausedUntilNs;
    private long wentOnNs;
    /** The moving average of the time between two waiters that continued. */
    private long intervalNs;

    private Verdict.@Nullable Paced reason;
    private int episode;
    private boolean armed;
    private int generation;

    public Throttle(Timers timers) {
        this.timers = timers;
        this.pausedUntilNs = timers.nowNs() - 2 * QUIET_NS;
        this.wentOnNs = pausedUntilNs;
    }

    public boolean paused() {
        return pausedUntilNs - timers.nowNs() > 0;
    }

    /** Returns whether an episode lasts. Unlike {@link #paused}, that is also true between two of its pauses. */
    public boolean isInEpisode() {
        return timers.nowNs() - pausedUntilNs <= QUIET_NS;
    }

    /** Returns the remaining time of the pause, or 0. */
    public long waitMs() {
        return Math.max(0, ceilMs(pausedUntilNs - timers.nowNs()));
    }

    /**
     * Estimates how long a new waiter would wait: for the pause, and then for all earlier waiters at the recent rate.
     */
    public long turnMs() {
        return waitMs() + ceilMs(waiting.size() * intervalNs);
    }

    /** Returns the number of the current or last episode, counted from 1; 0 before the first. */
    public int episode() {
        return episode;
    }

    /** Returns the verdict that caused the current or last pause; null before the first. */
    public Verdict.@Nullable Paced reason() {
        return reason;
    }

    /** Pauses all waiters for the verdict's time from now, unless a longer pause is running. */
    public void pause(Verdict.Paced throttled) {
        long nowNs = timers.nowNs();
        long untilNs = nowNs + throttled.waitNs();
        if (untilNs - pausedUntilNs <= 0) {
            return;
        }
        if (!isInEpisode()) {
            episode++;
        }
        reason = throttled;
        pausedUntilNs = untilNs;
        arm();
    }

    /**
     * Calls {@code waiter} once, after the pause and after all earlier waiters. Adding a waiter again has no effect.
     */
    public void await(Runnable waiter) {
        waiting.add(waiter);
        arm();
    }

    /** Like {@link #await}, but calls {@code waiter} at once if there is no pause and no other waiter. */
    public void turn(Runnable waiter) {
        waiting.add(waiter);
        release();
    }

    /** Like {@link #await}, but puts the waiter first. Use it for a waiter that was called and must wait again. */
    public void awaitFirst(Runnable waiter) {
        waiting.addAndMoveToFirst(waiter);
        arm();
    }

    /** Returns the number of waiters. */
    public int waiting() {
        return waiting.size();
    }

    public boolean isAwaitedBy(Runnable waiter) {
        return waiting.contains(waiter);
    }

    public void forget(Runnable waiter) {
        waiting.remove(waiter);
    }

    /**
     * Ends the pause and the episode, because the limit was changed. Clients are then notified of a pause under the new
     * limit.
     */
    void reset() {
        pausedUntilNs = timers.nowNs() - 2 * QUIET_NS;
        generation++;
        armed = false;
        release();
    }

    private void arm() {
        if (!armed) {
            armed = true;
            int mine = generation;
            timers.after(Math.max(1, waitMs()), () -> fire(mine));
        }
    }

    private void fire(int armedGeneration) {
        if (armedGeneration != generation) {
            return;
        }
        armed = false;
        release();
    }

    /**
     * Calls the waiters one by one, because each may cause the next pause. A waiter that waits again goes to the end.
     */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private void release() {
        int max = waiting.size();
        for (int i = 0; i < max && !waiting.isEmpty() && !paused(); i++) {
            Runnable waiter = waiting.removeFirst();
            EndOfTurnTasks.runOne(waiter);
            if (waiting.isEmpty() || waiting.first() != waiter) {
                wentOn();
            }
        }
        if (!waiting.isEmpty()) {
            arm();
        }
    }

    private void wentOn() {
        long nowNs = timers.nowNs();
        intervalNs += (Math.min(nowNs - wentOnNs, QUIET_NS) - intervalNs) / 8;
        wentOnNs = nowNs;
    }

    private static long ceilMs(long ns) {
        return (ns + 999_999) / 1_000_000;
    }
}
