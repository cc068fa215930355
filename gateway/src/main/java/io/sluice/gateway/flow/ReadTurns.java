package io.sluice.gateway.flow;

import io.sluice.gateway.turn.TurnTasks;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets one tenant's reads of streams on one event loop go to their shards in the order of arrival. It bounds the bodies
 * on the bus, and the debt that readers can run up together before the delivery rate stops them.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ReadTurns {
    /** The weight of a read of the largest size. */
    public static final int FULL = 64;

    private static final int WINDOW = 3 * FULL;

    private final Pace pace;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final Runnable pump = this::pump;
    private long weight;
    private boolean pumping;

    ReadTurns(Pace pace) {
        this.pace = pace;
    }

    /** Runs the reader once in its turn, perhaps now. Adding it twice is adding it once. */
    public void await(Runnable reader) {
        waiting.add(reader);
        pump();
    }

    public void forget(Runnable reader) {
        waiting.remove(reader);
    }

    public void began(int readWeight) {
        weight += readWeight;
    }

    public void ended(int readWeight) {
        weight -= readWeight;
        pump();
    }

    private void pump() {
        if (pumping) {
            return;
        }
        pumping = true;
        while (!waiting.isEmpty() && weight < WINDOW && !pace.paused()) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            TurnTasks.runOne(next);
        }
        pumping = false;
        if (!waiting.isEmpty() && weight < WINDOW) {
            pace.await(pump);
        }
    }
}
