package io.sluice.queuegroups.shard.dispatch;

import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs those group verticles of one shard that are on one event loop. A single task on the loop serves them in
 * rotation, with a limited amount of work for each. One run of that task is a <em>slice</em>.
 *
 * <p>{@link #signal} is safe for any thread; everything else is <em>confined to</em> the loop.
 */
public final class LoopDispatcher {
    /**
     * The length of one slice, after which the loop's other tasks run. It is a time and not an amount of work, since
     * the same work takes much longer if messages are large or the computer is busy.
     */
    static final long TURN_NS = 1_000_000;

    /** A loop that takes longer than this to come back to waiting effects is overloaded. */
    private static final long OVERLOADED_NS = 20_000_000;

    private static final long MAX_TURN_NS = 200_000_000;

    /** Work of one group before the next group gets its own. */
    private static final int GROUP_BUDGET = 64;

    private static final int FEW_WINDOWS = 1_024;

    private final Map<WindowKey, DeliveryWindow> windows = new HashMap<>();
    private final ConcurrentLinkedQueue<QueueGroupVerticle> ready = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final EventOutbox outbox;
    private final Bodies bodies;
    private final SliceClock clock;
    private int windowsAtNextSweep = FEW_WINDOWS;

    private record WindowKey(long origin, long tenantId) {}

    public LoopDispatcher(EventOutbox outbox, Bodies bodies, SliceClock clock) {
        this.outbox = outbox;
        this.bodies = bodies;
        this.clock = clock;
    }

    EventOutbox outbox() {
        return outbox;
    }

    Bodies bodies() {
        return bodies;
    }

    DeliveryWindow window(long origin, long tenantId) {
        if (windows.size() >= windowsAtNextSweep) {
            // Tenants and gateway loops come and go.
            windows.values().removeIf(DeliveryWindow::isIdle);
            windowsAtNextSweep = FEW_WINDOWS + 2 * windows.size();
        }
        return windows.computeIfAbsent(
                new WindowKey(origin, tenantId),
                key -> new DeliveryWindow(taken -> outbox.whenTaken(key.origin, taken)));
    }

    /** The verticle has mail and was not in the ring; {@code context} is its context, on this dispatcher's loop. */
    void signal(QueueGroupVerticle verticle, Context context) {
        ready.add(verticle);
        schedule(context);
    }

    /** Sends the events that a verticle has emitted outside a slice. */
    void flush() {
        outbox.flush();
    }

    private void schedule(Context context) {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            context.runOnContext(now -> turn(context, TURN_NS));
        }
    }

    private void turn(Context context, long turnNs) {
        long beganNs = clock.nowNs();
        try {
            for (QueueGroupVerticle verticle = ready.poll(); verticle != null; verticle = ready.poll()) {
                serve(verticle);
                if (clock.nowNs() - beganNs >= turnNs) {
                    break;
                }
            }
        } finally {
            // Even after a bug, since responses that wait for ever would hold the whole shard.
            endTurn(context, beganNs);
        }
    }

    private void endTurn(Context context, long beganNs) {
        try {
            outbox.flush();
        } finally {
            clock.endTurn(beganNs);
            planNextTurn(context);
        }
    }

    private void serve(QueueGroupVerticle verticle) {
        try {
            verticle.perform(GROUP_BUDGET);
        } finally {
            if (verticle.staysReady()) {
                ready.add(verticle);
            }
        }
    }

    private void planNextTurn(Context context) {
        if (!ready.isEmpty()) {
            afterReading(context);
            return;
        }
        scheduled.set(false);
        if (!ready.isEmpty()) {
            schedule(context);
        }
    }

    /**
     * Schedules the next slice after the loop has read from its sockets. A plain task would run before the loop reads
     * from any client, and such tasks could delay the reads for up to a second.
     */
    private void afterReading(Context context) {
        long endedNs = clock.otherWorkNs();
        VertxRuntime.afterReading(
                context, () -> context.runOnContext(now -> turn(context, turnNs(clock.otherWorkNs() - endedNs))));
    }

    /**
     * Returns the length of the next slice. On an overloaded loop, it is almost as long as the other work since the
     * previous slice. Otherwise the loop would spend its time on reading from clients, and on retransmitting the
     * commands whose responses wait here.
     */
    private static long turnNs(long waitedNs) {
        return Math.max(TURN_NS, Math.min(MAX_TURN_NS, waitedNs - OVERLOADED_NS));
    }
}
