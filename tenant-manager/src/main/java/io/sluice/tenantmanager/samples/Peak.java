package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.Map;

/**
 * The greatest use of one tenant in the whole cluster within about the last hour. The checks of {@code --safe} compare
 * lowered limits with it. Immutable.
 *
 * @param sinceMs the time from which this node has recorded the tenant's use
 * @param recordedMs the time since then
 * @param second for each limit, the greatest rate within one second, or for a quota the greatest amount in use
 * @param tenSeconds for each rate limit, the greatest average rate over ten seconds
 * @param published the number of messages that were published within the hour
 * @param averageBytes their average size, or 0. It is taken over the whole hour, because bytes and messages are counted
 *     at slightly different times, which would distort the average of a short period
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

    /** Returns the limit's value in {@code second}, or 0 for a limit whose use is not sampled. */
    public long of(LimitName limit) {
        return second.getOrDefault(limit, 0L);
    }

    /** Returns the limit's value in {@code tenSeconds}, or 0. */
    public long sustained(LimitName limit) {
        return tenSeconds.getOrDefault(limit, 0L);
    }

    /** Returns whether the tenant had clients. */
    public boolean isActive() {
        return published > 0 || delivered > 0 || of(LimitName.CONNECTIONS) > 0;
    }

    /**
     * Returns whether some use within the last {@code spanMs} may be unrecorded, because recording began within that
     * time and the tenant is older.
     */
    public boolean misses(long tenantCreatedMs, long spanMs) {
        return recordedMs < spanMs && tenantCreatedMs < sinceMs;
    }
}
