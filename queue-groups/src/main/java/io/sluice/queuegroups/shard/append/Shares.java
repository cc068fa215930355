package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.Sharing;
import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;
import java.util.function.LongSupplier;

/**
 * What each tenant took of the log lately, against its fair share: that of all bytes by its weight among the tenants
 * that took any.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class Shares {
    private static final long PERIOD_MS = Sharing.PERIOD_MS;

    private final LongSupplier steadyMs;
    private Period before = new Period();
    private Period now = new Period();
    private long beganMs;
    private volatile long fairBytes;

    private static final class Period {
        private final Long2LongOpenHashMap takenBytes = new Long2LongOpenHashMap();
        private long bytes;
        private long weights;

        void took(long tenantId, int weight, long cost) {
            if (takenBytes.addTo(tenantId, cost) == 0) {
                weights += weight;
            }
            bytes += cost;
        }

        long fairBytes() {
            return weights == 0 ? 0 : bytes / weights;
        }
    }

    /** @param steadyMs a clock that never jumps */
    Shares(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
        this.beganMs = steadyMs.getAsLong();
    }

    void took(long tenantId, int weight, long cost) {
        roll();
        now.took(tenantId, weight, cost);
    }

    /** Whether the tenant took less than half of its share. */
    boolean isBelow(long tenantId, int weight) {
        roll();
        long taken = Math.max(before.takenBytes.get(tenantId), now.takenBytes.get(tenantId));
        return 2 * taken < before.fairBytes() * weight;
    }

    /** Of the tenants that took anything lately. */
    long weights() {
        return Math.max(before.weights, now.weights);
    }

    /** Of a tenant of weight 1 in the last period. Any thread. */
    long fairBytes() {
        return fairBytes;
    }

    private void roll() {
        long nowMs = steadyMs.getAsLong();
        if (nowMs - beganMs >= PERIOD_MS) {
            before = nowMs - beganMs < 2 * PERIOD_MS ? now : new Period();
            now = new Period();
            beganMs = nowMs;
            fairBytes = before.fairBytes();
        }
    }
}
