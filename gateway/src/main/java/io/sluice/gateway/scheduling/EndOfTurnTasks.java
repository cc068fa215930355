package io.sluice.gateway.scheduling;

import io.sluice.gateway.spi.LoopTurn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the tasks for the end of a {@link LoopTurn}, and runs them as one task of the event loop.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class EndOfTurnTasks implements LoopTurn {
    private static final Logger LOG = LoggerFactory.getLogger(EndOfTurnTasks.class);

    private final Executor afterTurn;
    private final List<Runnable> tasks = new ArrayList<>();
    private boolean scheduled;

    /** @param afterTurn runs a task on this event loop once the current turn's input has been processed */
    public EndOfTurnTasks(Executor afterTurn) {
        this.afterTurn = afterTurn;
    }

    @Override
    public void atEnd(Runnable task) {
        tasks.add(task);
        if (!scheduled) {
            scheduled = true;
            afterTurn.execute(this::run);
        }
    }

    private void run() {
        for (int i = 0; i < tasks.size(); i++) {
            runOne(tasks.get(i));
        }
        tasks.clear();
        scheduled = false;
    }

    /** Runs a task and logs its exception, so that a bug in one connection does not affect the others. */
    public static void runOne(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("work for a connection failed", e);
        }
    }
}
