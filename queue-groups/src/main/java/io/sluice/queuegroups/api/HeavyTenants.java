package io.sluice.queuegroups.api;

import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;

/**
 * Classifies tenants as heavy or light at one stage of the message path, and throttles the heavy ones under
 * {@link Contention}.
 *
 * <p>A tenant has an <em>allowance</em> of one megabyte a second for each unit of its weight. A request counts 256
 * bytes more than its size. A tenant is heavy while it is more than half a second ahead of its allowance. All
 * allowances together cover at most 16 MB a second, and above that they all shrink by the same factor. So a thousand
 * tenants that saturate the node are heavy, although each of them gets little.
 *
 * <p>Under contention, work for heavy tenants is followed by a pause for all of them. The pause is the work's duration
 * times the {@linkplain Contention#level level}, so cheap work is hardly slowed down. The same applies to writes to the
 * disk, with the {@linkplain Contention#diskLevel disk's level}.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
public final class HeavyTenants {
    public static final long MAX_PAUSE_NS = 50_000_000;

    private static final int REQUEST_BYTES = 256;
    private static final double SECOND_NS = 1e9;
    private static final double ALLOWANCE_BYTES_PER_SECOND = 1e6;
    private static final double ALL_ALLOWANCES_BYTES_PER_SECOND = 16e6;
    private static final long PERIOD_NS = Sharing.PERIOD_MS * 1_000_000L;
    private static final long BURST_NS = 500_000_000;
    private static final long MAX_DEBT_NS = 2 * BURST_NS;

    /**
     * How long a tenant's weight still counts among the heavy ones. One of a thousand heavy tenants may wait for
     * seconds between its slices, and still has credit during that time.
     */
    private static final long COUNTED_NS = 4_000_000_000L;

    /** Shorter pauses are deferred until they add up to this duration, since timers count in milliseconds. */
    private static final long MIN_PAUSE_NS = 2_000_000;

    private final Contention contention;

    private final Long2ObjectOpenHashMap<Use> uses = new Long2ObjectOpenHashMap<>();
    private volatile double allowance = ALLOWANCE_BYTES_PER_SECOND;
    private long heavyWeights;
    private long periodBeganNs;
    private long pauseEndNs;
    private boolean paused;

    /** The recent usage of one tenant. */
    private static final class Use {
        /** The time at which the tenant's allowance will have covered all its usage so far. */
        long coveredAtNs;

        /** The usage in the current period. */
        long bytes;

        /** Until this time, the tenant's weight counts in {@link HeavyTenants#heavyWeights()}. */
        long countedUntilNs;

        int weight;

        Use(long nowNs) {
            coveredAtNs = nowNs;
            countedUntilNs = nowNs;
        }

        long debtNs(long nowNs) {
            return Math.max(0, coveredAtNs - nowNs);
        }
    }

    public HeavyTenants(Contention contention) {
        this.contention = contention;
        this.periodBeganNs = contention.nowNs();
        this.pauseEndNs = periodBeganNs;
    }

    public Contention contention() {
        return contention;
    }

    /** Adds to a tenant's usage. Tenant 0, which is the node itself or a client before its login, is not counted. */
    public void recordUsage(long tenantId, int requestCount, long bytes) {
        if (tenantId == 0) {
            return;
        }
        long nowNs = contention.nowNs();
        Use use = use(tenantId, nowNs);
        long cost = bytes + (long) requestCount * REQUEST_BYTES;
        long debtNs = use.debtNs(nowNs) + (long) (cost * SECOND_NS / (allowance * use.weight));
        use.bytes += cost;
        use.coveredAtNs = nowNs + Math.min(debtNs, MAX_DEBT_NS);
        if (debtNs > BURST_NS) {
            use.countedUntilNs = nowNs + COUNTED_NS;
            contention.foundHeavy(tenantId, nowNs);
        }
    }

    public boolean isHeavy(long tenantId) {
        Use use = uses.get(tenantId);
        return use != null && use.debtNs(contention.nowNs()) > BURST_NS;
    }

    /**
     * Records that the tenant requests more than it gets. Its weight then counts among the heavy tenants even if it is
     * within its allowance, because a slow node serves less than the sum of all allowances.
     */
    public void recordThrottled(long tenantId) {
        long nowNs = contention.nowNs();
        use(tenantId, nowNs).countedUntilNs = nowNs + COUNTED_NS;
    }

    private Use use(long tenantId, long nowNs) {
        endPeriodIfDue(nowNs);
        Use use = uses.get(tenantId);
        if (use == null) {
            use = new Use(nowNs);
            uses.put(tenantId, use);
        }
        if (use.bytes == 0) {
            use.weight = contention.weight(tenantId);
        }
        return use;
    }

    /** Returns the sum of the weights of the tenants that were heavy or throttled within the last few seconds. */
    public long heavyWeights() {
        return heavyWeights;
    }

    /** Returns the allowance for a weight of 1, in bytes per second. Safe for any thread. */
    public long allowance() {
        return (long) allowance;
    }

    private void endPeriodIfDue(long nowNs) {
        if (nowNs - periodBeganNs < PERIOD_NS) {
            return;
        }
        double seconds = (nowNs - periodBeganNs) / SECOND_NS;
        periodBeganNs = nowNs;
        double coveredBytesPerSecond = 0;
        heavyWeights = 0;
        for (Use use : uses.values()) {
            coveredBytesPerSecond += Math.min(use.bytes / seconds, allowance * use.weight);
            heavyWeights += use.countedUntilNs - nowNs > 0 ? use.weight : 0;
            use.bytes = 0;
        }
        uses.values().removeIf(use -> use.debtNs(nowNs) == 0 && use.countedUntilNs - nowNs <= 0);
        // Within a few periods, the allowance converges on the max-min fair share of the total for all allowances.
        double scale = ALL_ALLOWANCES_BYTES_PER_SECOND / Math.max(1, coveredBytesPerSecond);
        allowance = Math.min(ALLOWANCE_BYTES_PER_SECOND, allowance * scale);
    }

    /** Records work for heavy tenants that has just ended, and extends their pause accordingly. */
    public void recordWork(long durationNs) {
        recordWork(durationNs, 0);
    }

    /**
     * Records work for heavy tenants that also occupied a disk, which asks for a pause of {@code diskPauseNs}. One
     * pause relieves both the cores and the disk, so the longer of the two pauses applies.
     */
    public void recordWork(long durationNs, long diskPauseNs) {
        long pauseNs = Math.max((long) (contention.level() * durationNs), diskPauseNs);
        if (pauseNs > 0) {
            long nowNs = contention.nowNs();
            long leftNs = Math.max(pauseEndNs - nowNs, -MIN_PAUSE_NS);
            pauseEndNs = nowNs + Math.min(leftNs + pauseNs, MAX_PAUSE_NS);
        }
    }

    /** Begins or ends a pause of unknown length. While it lasts, {@link #pauseMs} is at least 1. */
    public void setPaused(boolean isPaused) {
        paused = isPaused;
    }

    /** Returns how long heavy tenants must still wait, rounded up; 0 if they are not paused. */
    public long pauseMs() {
        return Math.max(paused ? 1 : 0, (pauseEndNs - contention.nowNs() + 999_999) / 1_000_000);
    }
}
