package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The dispatchers of one shard: one per event loop that has a group verticle of the shard. Safe for any thread. */
public final class LoopDispatchers {
    /** About 4 MB of heap. Deliveries do not count, since the credit of their consumers limits them. */
    static final int MAX_WAITING_RESPONSES = 32_768;

    private final AtomicInteger waitingResponseCount = new AtomicInteger();
    private final Map<Thread, LoopDispatcher> byLoop = new ConcurrentHashMap<>();
    private final Supplier<LoopDispatcher> maker;
    private final BodyFailures failures;

    public LoopDispatchers(Supplier<LoopDispatcher> maker, BodyFailures failures) {
        this.maker = maker;
        this.failures = failures;
    }

    /** The dispatcher of the event loop that calls. */
    LoopDispatcher ofCurrentThread() {
        return byLoop.computeIfAbsent(Thread.currentThread(), loop -> maker.get());
    }

    BodyFailures failures() {
        return failures;
    }

    /** Whether the event loops send responses more slowly than the shard applies commands. */
    public boolean hasTooManyResponsesWaiting() {
        return waitingResponseCount.get() > MAX_WAITING_RESPONSES;
    }

    /** @param change 1 when the effect begins to wait for its verticle, and -1 when it no longer waits */
    void countWaiting(Effect effect, int change) {
        if (!(effect instanceof Effect.Deliver)) {
            waitingResponseCount.addAndGet(change);
        }
    }
}
