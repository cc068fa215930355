package io.sluice.queuegroups.shard.dispatch;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Separates the time that each event loop spends in the slices of its {@link LoopDispatcher}s from its other work. All
 * shards of a node share one instance, so that a long slice of one shard does not lengthen the slice of another.
 *
 * <p>Safe for any thread.
 */
public final class SliceClock {
    private final LongSupplier nowNs;

    // One for each node, which lasts as long as the node's event loops.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<AtomicLong> turnsNs = ThreadLocal.withInitial(AtomicLong::new);

    public SliceClock(LongSupplier nowNs) {
        this.nowNs = nowNs;
    }

    long nowNs() {
        return nowNs.getAsLong();
    }

    /** Records that a slice on the calling thread has just ended. */
    void endTurn(long beganNs) {
        turnsNs.get().addAndGet(nowNs() - beganNs);
    }

    /** Returns the time of a clock that stops during the slices of the calling thread. */
    long otherWorkNs() {
        return nowNs() - turnsNs.get().get();
    }
}
