package io.sluice.gateway.flow;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Verdict;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The pauses of one tenant at one rate limit on one loop: who wants to go on waits here, and goes on in turn when the
 * debt is paid.
 *
 * <p>An <em>episode</em> is a run of pauses with less than {@link #QUIET_NS} between them. <em>Confined to:</em> one
 * event loop.
 */
public final class Throttle {
    static final long QUIET_NS = 1_000_000_000L;

    private final Timers timers;
    private final ObjectLinkedOpenHashSet<Runnable> waiting = new ObjectLinkedOpenHashSet<>();
    private long pausedUntilNs;
    private long wentOnNs;
    /** Between two that went on, of late. */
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

    /** Time left, 0 if not paused. */
    public long waitMs() {
        return Math.max(0, ceilMs(pausedUntilNs - timers.nowNs()));
    }

    /** About when who comes now has its turn: after all that wait, in the steps of late. */
    public long turnMs() {
        return waitMs() + ceilMs(waiting.size() * intervalNs);
    }

    /** Number of the current or last episode, from 1; 0 before the first. */
    public int episode() {
        return episode;
    }

    /** The limit that asked for the current or last pause; null before the first. */
    public Verdict.@Nullable Paced reason() {
        return reason;
    }

    /** Pauses everyone for this time from now, unless a longer pause is in force. */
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
     * {@code waiter} is called once, when it may go on and all who came before it went on; adding it twice is adding it
     * once.
     */
    public void await(Runnable waiter) {
        waiting.add(waiter);
        arm();
    }

    /** As {@link #await}, but calls {@code waiter} now if there is no pause and no other one waits. */
    public void turn(Runnable waiter) {
        waiting.add(waiter);
        release();
    }

    /** For a waiter that was called and must wait again, before all others. */
    public void awaitFirst(Runnable waiter) {
        waiting.addAndMoveToFirst(waiter);
        arm();
    }

    /** How many wait. */
    public int waiting() {
        return waiting.size();
    }

    public boolean isAwaitedBy(Runnable waiter) {
        return waiting.contains(waiter);
    }

    public void forget(Runnable waiter) {
        waiting.remove(waiter);
    }

    /** Ends the pause and the episode: the limit was changed, and what the new one asks for is to be told. */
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

    /** One by one, since each that goes on may cause the next pause; who waits again waits behind the others. */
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
