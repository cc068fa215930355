package io.sluice.queuegroups.api;

import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;

/**
 * Tells heavy from light tenants at one stage of the message path, and paces the heavy ones under {@link Contention}.
 *
 * <p>Each tenant has an allowance of about a megabyte a second, in which a request counts 256 bytes more than its size.
 * A tenant that exceeds it by half a second's worth is heavy, until it is back within. Only heavy tenants are paced.
 *
 * <p>Under contention, work for heavy tenants is followed by a pause for all of them, of its duration times the
 * {@linkplain Contention#level level}. So cheap work is hardly slowed down.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
public final class HeavyTenants {
    public static final long LONGEST_PAUSE_NS = 20_000_000;

    private static final int REQUEST_BYTES = 256;
    private static final long NS_PER_BYTE = 1_000;
    private static final long BURST_NS = 500_000_000;
    private static final long MOST_DEBT_NS = 2 * BURST_NS;

    /** Short pauses are put off until they add up to this, since timers count in milliseconds. */
    private static final long SHORTEST_PAUSE_NS = 2_000_000;

    private final Contention contention;

    /** By tenant: when its allowance has covered all that it used. */
    private final Long2LongOpenHashMap coveredAtNs = new Long2LongOpenHashMap();

    private long sweptNs;
    private long pauseEndNs;

    public HeavyTenants(Contention contention) {
        this.contention = contention;
        this.sweptNs = contention.nowNs();
        this.pauseEndNs = sweptNs;
    }

    public Contention contention() {
        return contention;
    }

    /** Counts what a tenant used. Tenant 0, the node itself or a client before its login, is not counted. */
    public void served(long tenantId, int requestCount, long bytes) {
        if (tenantId == 0) {
            return;
        }
        long nowNs = contention.nowNs();
        long debtNs = debtNs(tenantId, nowNs) + (bytes + (long) requestCount * REQUEST_BYTES) * NS_PER_BYTE;
        coveredAtNs.put(tenantId, nowNs + Math.min(debtNs, MOST_DEBT_NS));
        if (debtNs > BURST_NS) {
            contention.foundHeavy(tenantId, nowNs);
        }
        if (nowNs - sweptNs >= MOST_DEBT_NS) {
            sweptNs = nowNs;
            coveredAtNs.values().removeIf((long atNs) -> atNs - nowNs <= 0);
        }
    }

    public boolean isHeavy(long tenantId) {
        return debtNs(tenantId, contention.nowNs()) > BURST_NS;
    }

    private long debtNs(long tenantId, long nowNs) {
        return Math.max(0, coveredAtNs.getOrDefault(tenantId, nowNs) - nowNs);
    }

    /** Work for heavy tenants took so long, and has just ended. */
    public void worked(long durationNs) {
        long pauseNs = (long) (contention.level() * durationNs);
        if (pauseNs > 0) {
            long nowNs = contention.nowNs();
            long leftNs = Math.max(pauseEndNs - nowNs, -SHORTEST_PAUSE_NS);
            pauseEndNs = nowNs + Math.min(leftNs + pauseNs, LONGEST_PAUSE_NS);
        }
    }

    /** For how long heavy tenants still wait, rounded up; 0 if they don't. */
    public long pauseMs() {
        return Math.max(0, (pauseEndNs - contention.nowNs() + 999_999) / 1_000_000);
    }
}
