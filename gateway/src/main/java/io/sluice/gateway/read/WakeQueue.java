package io.sluice.gateway.read;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.InputScheduler;
import java.util.ArrayDeque;

/**
 * Wakes the readers of one tenant. Each counts as a request of that tenant, and together they get only one client's
 * part of each turn of the event loop.
 *
 * <p><em>Confined to:</em> the event loop.
 */
final class WakeQueue {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final InputScheduler.Share share;
    private final Runnable whenEmpty;
    private final Runnable proceed = this::proceed;
    private boolean started;

    /** @param whenEmpty runs once, after the last task. The queue must not be used afterwards */
    WakeQueue(InputScheduler.Share share, Runnable whenEmpty) {
        this.share = share;
        this.whenEmpty = whenEmpty;
    }

    void add(Runnable task) {
        tasks.add(task);
    }

    /** Runs the first task at once, so that a single reader is never delayed. Later calls do nothing. */
    void start() {
        if (!started) {
            started = true;
            share.admitAnyway();
            runNext();
            proceed();
        }
    }

    private void proceed() {
        while (!tasks.isEmpty() && share.admits()) {
            runNext();
        }
        if (tasks.isEmpty()) {
            whenEmpty.run();
        } else {
            share.continueLater(proceed);
        }
    }

    private void runNext() {
        EndOfTurnTasks.runOne(tasks.remove());
        share.served(1, 0);
    }
}
