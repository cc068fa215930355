package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.Map;

/**
 * The greatest use of one tenant in the whole cluster within about the last hour. Immutable.
 *
 * @param sinceMs the time from which this node has recorded the tenant's use
 * @param recordedMs the time since then
 * @param second by limit: the greatest rate of one second, or the greatest level
 * @param tenSeconds by rate limit: the greatest average rate of ten seconds
 * @param published the number of all published messages
 * @param averageBytes their average size, or 0. No shorter time has a reliable average, since gateways count the bytes
 *     before leaders count the messages
 * @param throttled whether a publish waited for a rate limit of the tenant
 */
public record Peak(
        long sinceMs,
        long recordedMs,
        Map<LimitName, Long> second,
        Map<LimitName, Long> tenSeconds,
        double published,
        double delivered,
        long averageBytes,
        boolean throttled) {

    /** Returns 0 for a limit whose use is not sampled. */
    public long of(LimitName limit) {
        return second.getOrDefault(limit, 0L);
    }

    public long sustained(LimitName limit) {
        return tenSeconds.getOrDefault(limit, 0L);
    }

    /** Returns whether the tenant had clients. */
    public boolean isActive() {
        return published > 0 || delivered > 0 || of(LimitName.CONNECTIONS) > 0;
    }

    /** Returns whether the record lacks a part of the last {@code spanMs} in which the tenant existed. */
    public boolean misses(long tenantCreatedMs, long spanMs) {
        return recordedMs < spanMs && tenantCreatedMs < sinceMs;
    }
}
