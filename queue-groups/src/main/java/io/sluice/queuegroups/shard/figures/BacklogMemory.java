package io.sluice.queuegroups.shard.figures;

import io.sluice.config.FreeShare;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that published messages take in all replicas of this node: their references, and the ids that find repeats.
 *
 * <p>Each tenant gets its {@link FreeShare}, whatever its weight. Safe for any thread.
 */
public final class BacklogMemory {
    private static final int HEAP_SHARE = 6;
    private static final int LITTLE_SHARE = 512;

    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Map<Long, Long> byTenant = new ConcurrentHashMap<>();

    BacklogMemory(long heapBytes) {
        this.maxBytes = heapBytes / HEAP_SHARE;
    }

    /** Less than 0 gives bytes back. */
    public void add(long tenantId, long bytes) {
        if (bytes != 0) {
            usedBytes.addAndGet(bytes);
            byTenant.merge(tenantId, bytes, (had, more) -> had + more == 0 ? null : had + more);
        }
    }

    /** Whether the tenant must not publish until it has consumed messages. */
    public boolean isExceededBy(long tenantId) {
        long freeBytes = maxBytes - usedBytes.get();
        return freeBytes < maxBytes / 2
                && byTenant.getOrDefault(tenantId, 0L) > FreeShare.limit(freeBytes, 1, maxBytes / LITTLE_SHARE);
    }
}
