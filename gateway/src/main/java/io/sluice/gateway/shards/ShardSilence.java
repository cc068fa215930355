package io.sluice.gateway.shards;

/**
 * Whether a group's shard leaves requests unanswered, so that a request to all partitions need not wait for it.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ShardSilence {
    /** How long the other partitions wait for one. */
    public static final int PATIENCE_MS = 2_000;

    private int owedCount;
    private long sinceNs;

    /** A request was sent that the shard answers at once. */
    public void asked(long nowNs) {
        if (owedCount++ == 0) {
            sinceNs = nowNs;
        }
    }

    /** Such a request has ended. */
    public void answered(long nowNs) {
        owedCount--;
        sinceNs = nowNs;
    }

    public boolean lasts(long nowNs) {
        return owedCount > 0 && nowNs - sinceNs >= PATIENCE_MS * 1_000_000L;
    }
}
