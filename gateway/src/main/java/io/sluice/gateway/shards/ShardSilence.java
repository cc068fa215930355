package io.sluice.gateway.shards;

/**
 * Detects that a queue group's shard has stopped responding. A client request that concerns all partitions of a queue,
 * such as a pull, can then skip that shard's partition instead of waiting for it. Each {@link Route} has one.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ShardSilence {
    /** How long a client request that concerns all partitions waits for a single partition. */
    public static final int PATIENCE_MS = 2_000;

    private int openCount;
    private long sinceNs;

    /** Records that a request was sent to which the shard should respond at once. */
    public void asked(long nowNs) {
        if (openCount++ == 0) {
            sinceNs = nowNs;
        }
    }

    /** Records that such a request has ended. */
    public void answered(long nowNs) {
        openCount--;
        sinceNs = nowNs;
    }

    /**
     * Returns whether the shard counts as silent: requests are pending, and none has ended for {@link #PATIENCE_MS}.
     */
    public boolean lasts(long nowNs) {
        return openCount > 0 && nowNs - sinceNs >= PATIENCE_MS * 1_000_000L;
    }
}
