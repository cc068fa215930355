package io.sluice.queuegroups.api;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;

/**
 * How much the light tenants of this node wait for its cores. {@link HeavyTenants} are paced accordingly.
 *
 * <p>The level follows the time that went into slow steps of the message path in about the last half second. It is 0
 * unless a light tenant has sent a command within the last second. Time spent on disks and networks is no part of a
 * step: pacing would not shorten it.
 *
 * <p>Safe for any thread.
 */
public final class Contention {
    /** A message passes through three or four steps, and should not lose more than a few milliseconds. */
    public static final long SLOW_STEP_NS = 2_000_000;

    /** A stage sees only a small part of what a request costs the node, so its pauses must be much longer. */
    public static final int HIGHEST_LEVEL = 16;

    /** For so long a light tenant is considered after its command, and a heavy one does not count as light. */
    public static final long RECENT_NS = 1_000_000_000;

    private static final double FADING_NS = 500_000_000;

    /** All event loops write when tenants were seen, so these times are kept coarse. */
    private static final long PRECISION_NS = 10_000_000;

    private final LongSupplier nowNs;
    private final LongToIntFunction weights;
    private volatile Reading last;
    private volatile Seen light;

    /** The last one before it of another tenant. */
    private volatile Seen lightBefore;

    /** By tenant: when any stage last found it heavy. */
    private final Map<Long, Long> heavyNs = new ConcurrentHashMap<>();

    private record Seen(long tenantId, long atNs) {}

    private record Reading(double level, long atNs) {
        double levelAt(long nowNs) {
            return level * Math.exp(Math.min(0, atNs - nowNs) / FADING_NS);
        }
    }

    /** For tenants of equal weight. */
    public Contention(LongSupplier nowNs) {
        this(nowNs, tenantId -> 1);
    }

    /** @param nowNs a clock that never jumps */
    public Contention(LongSupplier nowNs, LongToIntFunction weights) {
        this.weights = weights;
        this.nowNs = nowNs;
        this.last = new Reading(0, nowNs.getAsLong());
        this.light = new Seen(0, nowNs.getAsLong() - RECENT_NS);
        this.lightBefore = light;
    }

    public long nowNs() {
        return nowNs.getAsLong();
    }

    int weight(long tenantId) {
        return Math.max(1, weights.applyAsInt(tenantId));
    }

    /** From 0 to {@link #HIGHEST_LEVEL}. A slow step adds 1 for each {@link #SLOW_STEP_NS} that it took. */
    public double level() {
        long now = nowNs();
        return now - light.atNs < RECENT_NS ? last.levelAt(now) : 0;
    }

    /** Whether work should be done in smaller parts, so that light tenants wait for less. */
    public boolean isHigh() {
        return level() >= 1;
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

    /** A command of this tenant is on its way. Heartbeats do not count, since no one waits for them. */
    public void requested(long tenantId) {
        long now = nowNs();
        if (tenantId != 0 && now - light.atNs >= PRECISION_NS && !wasHeavy(tenantId, now, RECENT_NS)) {
            if (light.tenantId != tenantId) {
                lightBefore = light;
            }
            light = new Seen(tenantId, now);
        }
    }

    void foundHeavy(long tenantId, long now) {
        // Each burst begins as a light tenant, and must not be paced for its own sake.
        if (light.tenantId == tenantId || lightBefore.tenantId == tenantId) {
            light = light.tenantId == tenantId ? lightBefore : light;
            lightBefore = new Seen(0, now - RECENT_NS);
        }
        if (!wasHeavy(tenantId, now, PRECISION_NS) && heavyNs.put(tenantId, now) == null) {
            heavyNs.values().removeIf(atNs -> now - atNs > RECENT_NS);
        }
    }

    private boolean wasHeavy(long tenantId, long now, long withinNs) {
        Long atNs = heavyNs.get(tenantId);
        return atNs != null && now - atNs < withinNs;
    }
}
