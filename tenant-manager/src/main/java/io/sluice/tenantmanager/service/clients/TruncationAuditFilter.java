package io.sluice.tenantmanager.service.clients;

import io.sluice.tenantmanager.api.Principal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides which truncations of streams (Kafka's {@code DeleteRecords}) get an audit record. Kafka Streams truncates
 * twice a minute. The audit log has a limited size, so these records would displace the API key's other ones. A node
 * therefore records each pair of API key and stream once a day, as long as it remembers the pair. Safe for any thread.
 */
final class TruncationAuditFilter {
    private static final long PERIOD_MS = TimeUnit.DAYS.toMillis(1);
    private static final int MAX_REMEMBERED = 2_048;

    private final LongSupplier nowMs;
    private final Map<Act, Long> notedMs = new LinkedHashMap<>();

    private record Act(long tenantId, String who, String stream) {}

    TruncationAuditFilter(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /** Returns whether this truncation gets an audit record. If so, the next record is due in a day. */
    synchronized boolean take(Principal key, String stream) {
        Act act = new Act(key.tenantId(), key.label(), stream);
        Long lastMs = notedMs.get(act);
        if (lastMs != null && nowMs.getAsLong() - lastMs < PERIOD_MS) {
            return false;
        }
        notedMs.put(act, nowMs.getAsLong());
        if (notedMs.size() > MAX_REMEMBERED) {
            notedMs.remove(notedMs.keySet().iterator().next());
        }
        return true;
    }
}
