package io.sluice.queuegroups.api;

import java.util.function.LongSupplier;

/**
 * How much the light tenants of this node wait for its cores. {@link HeavyTenants} are paced accordingly.
 *
 * <p>The level follows the time that went into slow steps of the message path in about the last half second. It is 0
 * while no light tenant is served. Time spent on disks and networks is no part of a step: pacing would not shorten it.
 *
 * <p>Safe for any thread.
 */
public final class Contention {
    /** A message passes through three or four steps, and should not lose more than a few milliseconds. */
    public static final long SLOW_STEP_NS = 2_000_000;

    /** A stage sees only a small part of what a request costs the node, so its pauses must be much longer. */
    public static final int HIGHEST_LEVEL = 16;

    /** For so long after a light tenant was served, the node is considerate of it. */
    public static final long RECENT_NS = 1_000_000_000;

    private static final double FADING_NS = 500_000_000;

    /** All event loops write the time of the last light tenant, so it is kept coarse. */
    private static final long PRECISION_NS = 10_000_000;

    private final LongSupplier nowNs;
    private volatile Reading last;
    private volatile long lightTenantNs;

    private record Reading(double level, long atNs) {
        double levelAt(long nowNs) {
            return level * Math.exp(Math.min(0, atNs - nowNs) / FADING_NS);
        }
    }

    /** @param nowNs a clock that never jumps */
    public Contention(LongSupplier nowNs) {
        this.nowNs = nowNs;
        this.last = new Reading(0, nowNs.getAsLong());
        this.lightTenantNs = nowNs.getAsLong() - RECENT_NS;
    }

    public long nowNs() {
        return nowNs.getAsLong();
    }

    /** From 0 to {@link #HIGHEST_LEVEL}. A slow step adds 1 for each {@link #SLOW_STEP_NS} that it took. */
    public double level() {
        long now = nowNs();
        return now - lightTenantNs < RECENT_NS ? last.levelAt(now) : 0;
    }

    /** A turn of an event loop, or the work for a log entry, took so long. */
    public void stepTook(long durationNs) {
        if (durationNs >= SLOW_STEP_NS) {
            raise((double) durationNs / SLOW_STEP_NS);
        }
    }

    private synchronized void raise(double more) {
        long now = nowNs();
        last = new Reading(Math.min(HIGHEST_LEVEL, last.levelAt(now) + more), now);
    }

    void servedLightTenant(long now) {
        if (now - lightTenantNs >= PRECISION_NS) {
            lightTenantNs = now;
        }
    }
}
