package io.sluice.gateway.shards;

import it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap;
import java.util.function.LongSupplier;

/**
 * Counts the <em>lapses</em> of one event loop. A lapse is a loss of contact that was so long that a shard may have
 * considered this gateway lost, and closed its producers. It is counted when contact to a shard is regained, or when
 * the event loop itself was paused.
 *
 * <p>After a freeze of the node, the event loop reads its clients' requests before any shard responds. So only its own
 * clock reveals the lapse in time. <em>Confined to:</em> one event loop.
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
        // For the shard, the loss of contact began at the last keep-alive, which is earlier than the pause.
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

    int count(int shard) {
        running();
        return pauseCount + regainedCounts.get(shard);
    }
}
