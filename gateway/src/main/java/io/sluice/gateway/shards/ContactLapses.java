package io.sluice.gateway.shards;

import it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap;
import java.util.function.LongSupplier;

/**
 * Detects that a shard may have closed this event loop's producers unnoticed. A shard closes the producers of a gateway
 * with which it has had no contact for too long. Such a loss of contact is a <em>lapse</em>. A producer reads the count
 * of lapses when it opens, and later compares it with the current count.
 *
 * <p>A lapse is counted when contact to a shard is regained, or when the event loop itself has stood still, for example
 * in a long garbage collection. After such a pause, the event loop reads its clients' requests before any shard
 * responds, so only its own clock reveals the lapse in time. <em>Confined to:</em> one event loop.
 */
final class ContactLapses {
    private final LongSupplier nowNs;
    private final long maxPauseNs;
    private final Int2IntOpenHashMap regainedCounts = new Int2IntOpenHashMap();
    private long runningNs;
    private int pauseCount;

    /** @param gatewayLostMs the time without contact after which a shard considers a gateway lost */
    ContactLapses(LongSupplier nowNs, int gatewayLostMs) {
        this.nowNs = nowNs;
        // The shard counts from the last keep-alive, which precedes the pause. So a shorter pause can be a lapse.
        this.maxPauseNs = Math.max(gatewayLostMs / 2, 2 * RetransmissionQueue.SWEEP_MS) * 1_000_000L;
        this.runningNs = nowNs.getAsLong();
    }

    /**
     * Records that the event loop is running, and counts a lapse if it was paused. Call it every
     * {@link RetransmissionQueue#SWEEP_MS}.
     */
    void running() {
        long now = nowNs.getAsLong();
        if (now - runningNs > maxPauseNs) {
            pauseCount++;
        }
        runningNs = now;
    }

    void regained(int shard) {
        regainedCounts.addTo(shard, 1);
    }

    /** Returns the number of lapses that concern this shard, including a pause that has just ended. */
    int count(int shard) {
        running();
        return pauseCount + regainedCounts.get(shard);
    }
}
