package io.sluice.queuegroups.shard.replica;

import io.sluice.log.api.LogStateMachine.LivePins;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks what running exports freeze on this replica: log entries, which must not be released, and for a short time the
 * outboxes. Safe for any thread.
 */
public final class ExportPins {
    private final Map<Long, LivePins> pinsByExport = new ConcurrentHashMap<>();
    private final Map<Long, Long> pausedTenantByExport = new ConcurrentHashMap<>();

    public void pause(long exportId, long tenantId) {
        pausedTenantByExport.put(exportId, tenantId);
    }

    public void resume(long exportId) {
        pausedTenantByExport.remove(exportId);
    }

    /** Whether the tenant's outboxes must neither send nor release messages. */
    public boolean pauses(long tenantId) {
        return pausedTenantByExport.containsValue(tenantId);
    }

    /** Call it with the machine locked, so that no snapshot finds these entries dead before. */
    public void pin(long exportId, LivePins pins) {
        pinsByExport.put(exportId, pins);
    }

    public void release(long exportId) {
        resume(exportId);
        pinsByExport.remove(exportId);
    }

    boolean pinsAny() {
        return !pinsByExport.isEmpty();
    }

    LivePins beside(LivePins own) {
        return (first, last) -> pinsByExport.values().stream()
                .mapToLong(pins -> pins.liveBytes(first, last))
                .reduce(own.liveBytes(first, last), Math::max);
    }
}
