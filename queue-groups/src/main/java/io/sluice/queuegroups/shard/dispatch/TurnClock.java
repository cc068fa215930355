package io.sluice.queuegroups.shard.dispatch;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Separates the time that each event loop spends on the turns of its {@link LoopDispatcher}s from its other work. All
 * shards of a node share it, so that the long turn of one shard does not lengthen that of another.
 *
 * <p>Safe for any thread.
 */
public final class TurnClock {
    private final LongSupplier nowNs;

    // One for each node, which lasts as long as the node's event loops.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<AtomicLong> turnsNs = ThreadLocal.withInitial(AtomicLong::new);

    public TurnClock(LongSupplier nowNs) {
        this.nowNs = nowNs;
    }

    long nowNs() {
        return nowNs.getAsLong();
    }

    /** A turn on the calling thread ends now. */
    void endTurn(long beganNs) {
        turnsNs.get().addAndGet(nowNs() - beganNs);
    }

    /** A time that stands still during the turns of the calling thread. */
    long otherWorkNs() {
        return nowNs() - turnsNs.get().get();
    }
}
