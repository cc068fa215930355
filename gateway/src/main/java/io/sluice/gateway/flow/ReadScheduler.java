package io.sluice.gateway.flow;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.Timers;
import java.util.Map;
import java.util.TreeMap;

/**
 * Admits one tenant's reads of streams on one event loop to their shards. It limits the bodies in flight on the event
 * bus, and the debt that readers can build up together before a rate limit stops them.
 *
 * <p>The reader with the lowest ticket goes first. A session keeps its ticket until it is served, also across polls
 * that end empty. <em>Confined to:</em> one event loop.
 */
public final class ReadScheduler {
    /** The weight of a read of the largest size. */
    public static final int FULL = 64;

    private static final int WINDOW = 3 * FULL;
    private static final int AGAIN_MS = 2;

    private final Throttle throttle;
    private final Timers timers;
    private final TreeMap<Long, Runnable> waiting = new TreeMap<>();
    private final Runnable pump = this::pump;
    private long lastTicket;
    private long weight;
    private boolean pumping;
    private boolean armed;

    ReadScheduler(Throttle throttle, Timers timers) {
        this.throttle = throttle;
        this.timers = timers;
    }

    public long ticket() {
        return ++lastTicket;
    }

    /**
     * Calls the reader whenever it may begin a read, perhaps at once, until {@link #forget} is called with its ticket.
     */
    public void await(long ticket, Runnable reader) {
        if (waiting.put(ticket, reader) == null) {
            pump();
        }
    }

    public void forget(long ticket) {
        waiting.remove(ticket);
    }

    /** Returns whether a read could begin now without overtaking another. */
    public boolean isFree() {
        return waiting.isEmpty() && weight < WINDOW && !throttle.paused();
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
        Map.Entry<Long, Runnable> next = waiting.firstEntry();
        for (; next != null && weight < WINDOW && !throttle.paused(); next = waiting.higherEntry(next.getKey())) {
            EndOfTurnTasks.runOne(next.getValue());
        }
        pumping = false;
        if (waiting.isEmpty() || weight >= WINDOW) {
            return;
        }
        if (throttle.paused()) {
            throttle.await(pump);
        } else if (!armed) {
            armed = true;
            timers.after(AGAIN_MS, () -> {
                armed = false;
                pump();
            });
        }
    }
}
