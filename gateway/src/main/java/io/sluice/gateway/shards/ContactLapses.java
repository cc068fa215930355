package io.sluice.gateway.shards;

import it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap;
import java.util.function.LongSupplier;

/**
 * Counts the <em>lapses</em> of one event loop: silences so long that a shard may have given its gateway up, and closed
 * its producers. A lapse is a regained contact to one shard, or a pause of the loop itself. After a freeze, the loop
 * reads its clients' requests before any shard responds, so only its own clock reveals the lapse in time.
 *
 * <p><em>Confined to:</em> the event loop.
 */
final class ContactLapses {
    private final LongSupplier nowNs;
    private final long maxPauseNs;
    private final Int2IntOpenHashMap regainedCounts = new Int2IntOpenHashMap();
    private long runningNs;
    private int pauseCount;

    /** @param gatewayLostMs the silence after which a shard gives a gateway up */
    ContactLapses(LongSupplier nowNs, int gatewayLostMs) {
        this.nowNs = nowNs;
        // The shard's silence began with the last keep-alive, which is earlier than the pause.
        this.maxPauseNs = Math.max(gatewayLostMs / 2, 2 * RetransmissionQueue.SWEEP_MS) * 1_000_000L;
        this.runningNs = nowNs.getAsLong();
    }

    /** Notes that the loop runs. Call it every {@link RetransmissionQueue#SWEEP_MS}. */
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
