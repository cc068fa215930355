package io.sluice.tenantmanager.service;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this node has not applied a control entry that another node had applied {@link #MAX_S} seconds ago. That
 * entry may revoke an API key. Without a leader there are no new entries, so no node falls behind.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class ControlLag {
    static final int MAX_S = 10;

    private final ArrayDeque<Observation> recent = new ArrayDeque<>();
    private long dueIndex;

    private record Observation(long index, long atNs) {}

    /**
     * Records the cluster's progress, and returns whether this node is too far behind.
     *
     * @param heardIndex the highest index that any node is known to have applied
     */
    boolean isOverdue(long ownIndex, long heardIndex, long nowNs) {
        recent.add(new Observation(heardIndex, nowNs));
        while (nowNs - recent.element().atNs >= TimeUnit.SECONDS.toNanos(MAX_S)) {
            dueIndex = recent.remove().index;
        }
        return ownIndex < dueIndex;
    }
}
