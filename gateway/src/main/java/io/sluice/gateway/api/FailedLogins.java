package io.sluice.gateway.api;

import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;

/**
 * Computes the delay of the response to a wrong API key. It grows with the number of recent failures from the same
 * network. A login with a valid key is never delayed.
 *
 * <p>Each failure adds 250 ms to its network's debt, which shrinks as time passes. The first two seconds of debt cause
 * no delay, so a mistyped key gets its response at once. Beyond {@link #MAX_NETWORKS}, the network with the oldest last
 * failure is evicted. So an attacker with many addresses needs no more memory, and only avoids the delay. Safe for any
 * thread.
 */
public final class FailedLogins {
    static final int MAX_NETWORKS = 10_000;
    public static final int MAX_MS = 3_000;
    private static final long EACH_NS = 250_000_000;
    private static final long FREE_NS = 2_000_000_000;
    private static final long MAX_NS = FREE_NS + MAX_MS * 1_000_000L;

    /** For each network, the time at which its debt reaches zero. */
    private final Long2LongLinkedOpenHashMap paidAtNs = new Long2LongLinkedOpenHashMap();

    /** Counts a failure, and returns how long to delay the response to it. */
    public synchronized long countAndGetDelayMs(String host, long nowNs) {
        long network = ClientNetwork.of(host);
        long owedNs = paidAtNs.containsKey(network) ? Math.max(0, paidAtNs.get(network) - nowNs) : 0;
        owedNs = Math.min(MAX_NS, owedNs + EACH_NS);
        paidAtNs.putAndMoveToLast(network, nowNs + owedNs);
        if (paidAtNs.size() > MAX_NETWORKS) {
            paidAtNs.removeFirstLong();
        }
        return Math.max(0, owedNs - FREE_NS) / 1_000_000;
    }

    synchronized int networkCount() {
        return paidAtNs.size();
    }
}
