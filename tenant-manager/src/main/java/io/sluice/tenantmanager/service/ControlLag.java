package io.sluice.tenantmanager.service;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this node lags behind the control log, which is the Raft log of tenants, API keys and definitions. The
 * node lags if it has not applied an entry that another node had applied {@link #MAX_S} seconds ago. That entry may
 * revoke an API key, so {@link LeaderWatch} then stops the node from serving clients.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class ControlLag {
    static final int MAX_S = 10;

    private final ArrayDeque<Observation> recent = new ArrayDeque<>();
    /** The highest index that a node was known to have applied {@link #MAX_S} seconds ago. */
    private long requiredIndex;

    private record Observation(long index, long atNs) {}

    /**
     * Records the cluster's progress, and returns whether this node is too far behind.
     *
     * @param heardIndex the highest index that any node is known to have applied
     */
    boolean isOverdue(long ownIndex, long heardIndex, long nowNs) {
        recent.add(new Observation(heardIndex, nowNs));
        while (nowNs - recent.element().atNs >= TimeUnit.SECONDS.toNanos(MAX_S)) {
            requiredIndex = recent.remove().index;
        }
        return ownIndex < requiredIndex;
    }
}
