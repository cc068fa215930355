package io.sluice.gateway.scheduling;

import io.sluice.gateway.spi.LoopTurn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the tasks of a {@link LoopTurn}, and runs them as one task of the event loop.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class EndOfTurnTasks implements LoopTurn {
    private static final Logger LOG = LoggerFactory.getLogger(EndOfTurnTasks.class);

    private final Executor afterTurn;
    private final List<Runnable> tasks = new ArrayList<>();
    private boolean scheduled;

    /** @param afterTurn runs a task on this loop once the current turn's input is worked off */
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

    /** A bug in the service of one connection must not reach the others. */
    public static void runOne(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("work for a connection failed", e);
        }
    }
}
