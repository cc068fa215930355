package io.sluice.gatewaykafka.produce;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many bytes each tenant's refused batches may decompress to for hashing, beyond the growth that every batch
 * is allowed. This is needed because rate limits do not apply to that work, and it does not wait in fair queuing.
 * <em>Confined to:</em> one event loop.
 */
final class HashAllowance {
    private static final long BYTES_PER_SECOND = 8 << 20;
    private static final long BURST_BYTES = 32 << 20;

    private final Map<Long, Long> usedBytes = new HashMap<>();
    private long sinceNs;

    long leftBytes(long tenantId, long nowNs) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNs - sinceNs);
        if (usedBytes.isEmpty() || seconds > 0) {
            usedBytes.replaceAll((tenant, bytes) -> bytes - seconds * BYTES_PER_SECOND);
            usedBytes.values().removeIf(bytes -> bytes <= 0);
            sinceNs = nowNs;
        }
        return Math.max(0, BURST_BYTES - usedBytes.getOrDefault(tenantId, 0L));
    }

    void use(long tenantId, long bytes) {
        if (bytes > 0) {
            usedBytes.merge(tenantId, bytes, Long::sum);
        }
    }
}
