package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Timers;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;

/**
 * One tenant's consumers that wait for its quota of unacked messages. They retry periodically and in rotation, because
 * acks on any node can free quota. <em>Confined to:</em> one event loop.
 */
public final class UnackedWaiters {
    private static final int EVERY_MS = 20;
    private static final int MAX_AT_ONCE = 64;

    private final Timers timers;
    private final ObjectLinkedOpenHashSet<Runnable> waiting = new ObjectLinkedOpenHashSet<>(1);
    private boolean armed;

    UnackedWaiters(Timers timers) {
        this.timers = timers;
    }

    /** Runs the task once, soon. */
    public void add(Runnable retry) {
        waiting.add(retry);
        arm();
    }

    public void remove(Runnable retry) {
        waiting.remove(retry);
    }

    private void arm() {
        if (!armed && !waiting.isEmpty()) {
            armed = true;
            timers.after(EVERY_MS, this::fire);
        }
    }

    private void fire() {
        armed = false;
        arm();
        for (int left = Math.min(waiting.size(), MAX_AT_ONCE); left > 0 && !waiting.isEmpty(); left--) {
            waiting.removeFirst().run();
        }
    }
}
