package io.sluice.gateway.server;

import io.sluice.gateway.scheduling.RoundRobinTasks;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Queues the new clients whose first request is complete, until an event loop sets up their connections. Each owner,
 * which is a tenant or a network, has its own FIFO line, and the lines are served in rotation. So an owner with many
 * clients delays another owner by at most one of them.
 *
 * <p>The event loops get only a few clients at a time, so that a burst does not delay their sessions. A busy event loop
 * takes long to ask for the next ones, so it gets more at a time, until setups take a third of its time. That helps the
 * clients of a failed node, which arrive once. A lasting storm uses up the <em>allowance</em> for these extra setups.
 *
 * <p><em>Confined to:</em> the event loop of new clients.
 */
final class SetupQueue {
    /** A busy event loop gets at most so many times the usual number. */
    static final int MAX_FACTOR = 16;

    /** The number grows while set-ups take less than this part of an event loop's time. */
    private static final int PARTS = 3;

    /** The allowance: so many clients of each event loop can be set up beyond the usual number. */
    static final int MAX_EXTRA_COUNT = 4_096;

    /** The allowance of each event loop grows back by one client in this time. */
    static final long REFILL_NS = 100_000_000;

    /** What waiting clients sent beyond a login before they hung up. Safe for any thread. */
    final AtomicLong keptBytes = new AtomicLong();

    private final int perLoop;
    private final int loopCount;
    private final RoundRobinTasks waiting = new RoundRobinTasks();
    private int maxPerLoop;
    private int underWay;
    private long extraCount;
    private long refilledNs;

    /** @param perLoop clients that an event loop has to set up at a time, unless it is busy */
    SetupQueue(int perLoop, int loopCount) {
        this.perLoop = perLoop;
        this.loopCount = loopCount;
        this.maxPerLoop = perLoop;
    }

    /**
     * Runs a client's setup, at once or when its line is served.
     *
     * @param setup must be followed by {@link #finished}
     */
    void add(long owner, Runnable setup) {
        waiting.add(owner, setup);
        start();
    }

    /** Removes a client that has disconnected. */
    void remove(long owner, Runnable setup) {
        waiting.remove(owner, setup);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Records that an event loop has set up a client, and starts the next setups.
     *
     * @param setupNs how long the event loop worked for this client
     * @param turnNs the time from the start of the client's setup until the event loop had finished it
     * @param nowNs the monotonic time
     */
    void finished(long setupNs, long turnNs, long nowNs) {
        underWay--;
        long refills = extraCount == 0 ? 0 : (nowNs - refilledNs) / REFILL_NS;
        refilledNs = extraCount == 0 ? nowNs : refilledNs + refills * REFILL_NS;
        extraCount = Math.max(0, extraCount - refills * loopCount) + (maxPerLoop > perLoop ? 1 : 0);
        boolean hasTime = setupNs > 0 && PARTS * (maxPerLoop + 1L) * setupNs <= turnNs;
        maxPerLoop = waiting.isEmpty() || extraCount >= (long) MAX_EXTRA_COUNT * loopCount
                ? perLoop
                : Math.max(perLoop, Math.min(MAX_FACTOR * perLoop, maxPerLoop + (hasTime ? 1 : -1)));
        start();
    }

    private void start() {
        while (underWay < maxPerLoop * loopCount && !waiting.isEmpty()) {
            underWay++;
            waiting.next().run();
        }
    }
}
