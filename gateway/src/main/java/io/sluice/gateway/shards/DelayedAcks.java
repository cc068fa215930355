package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Timers;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The timer for acks that the gateway delays, so that it can send several of them to the shard in one command. All
 * delays are equal, so one queue and one timer serve all consumers of an event loop.
 *
 * <p><em>Invariants:</em> a task runs after at least {@link #MAX_DELAY_MS} minus {@link #STEP_MS}, and on an idle loop
 * within {@link #MAX_DELAY_MS}. <em>Confined to:</em> the event loop.
 */
public final class DelayedAcks {
    public static final long MAX_DELAY_MS = 100;

    /** Tasks that are due within this time run together, so that the timer seldom wakes the loop. */
    private static final long STEP_MS = 5;

    private final Timers timers;
    private final ArrayDeque<Delayed> waiting = new ArrayDeque<>();
    private boolean timed;

    private record Delayed(long sinceNs, Runnable task) {}

    DelayedAcks(Timers timers) {
        this.timers = timers;
    }

    /**
     * Schedules the task that sends a consumer's delayed acks. A consumer must not add its task again before it has
     * run.
     */
    public void add(Runnable task) {
        waiting.addLast(new Delayed(timers.nowNs(), task));
        startTimer();
    }

    private void startTimer() {
        if (!timed && !waiting.isEmpty()) {
            timed = true;
            timers.after(Math.max(1, leftMs(waiting.getFirst())), this::runDue);
        }
    }

    private long leftMs(Delayed delayed) {
        return MAX_DELAY_MS - TimeUnit.NANOSECONDS.toMillis(timers.nowNs() - delayed.sinceNs);
    }

    private void runDue() {
        try {
            while (!waiting.isEmpty() && leftMs(waiting.getFirst()) < STEP_MS) {
                waiting.removeFirst().task.run();
            }
        } finally {
            timed = false;
            startTimer();
        }
    }
}
