package io.sluice.queuegroups.api;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;

/**
 * How much the light tenants of this node wait for its cores and for its disk. {@link HeavyTenants} are paced
 * accordingly.
 *
 * <p>The level of the cores follows the time that went into slow steps of the message path in about the last half
 * second. That of the disk follows the waits of about the last ten seconds, since a disk stalls long after the writes
 * that cause it. Both are 0 unless a light tenant has sent a command within the last second. Time spent on networks
 * does not count: pacing would not shorten it.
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

    /** A disk can stall for other reasons, so heavy tenants keep a ninth of its time. */
    private static final int HIGHEST_DISK_LEVEL = 8;

    private static final long FADING_NS = 500_000_000;
    private static final long DISK_FADING_NS = 10_000_000_000L;

    /** All event loops write when tenants were seen, so these times are kept coarse. */
    private static final long PRECISION_NS = 10_000_000;

    private final LongSupplier nowNs;
    private final LongToIntFunction weights;
    private final FadingLevel cores;
    private final FadingLevel disk;
    private volatile Seen light;

    /** The last one before it of another tenant. */
    private volatile Seen lightBefore;

    /** By tenant: when any stage last found it heavy. */
    private final Map<Long, Long> heavyNs = new ConcurrentHashMap<>();

    private record Seen(long tenantId, long atNs) {}

    /** For tenants of equal weight. */
    public Contention(LongSupplier nowNs) {
        this(nowNs, tenantId -> 1);
    }

    /** @param nowNs a clock that never jumps */
    public Contention(LongSupplier nowNs, LongToIntFunction weights) {
        this.weights = weights;
        this.nowNs = nowNs;
        this.cores = new FadingLevel(FADING_NS, HIGHEST_LEVEL, nowNs.getAsLong());
        this.disk = new FadingLevel(DISK_FADING_NS, HIGHEST_DISK_LEVEL, nowNs.getAsLong());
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
        return whileLight(cores);
    }

    /** From 0 to 8. Waits settle it where slow steps of the same share of the time settle the {@link #level}. */
    public double diskLevel() {
        return whileLight(disk);
    }

    private double whileLight(FadingLevel level) {
        long now = nowNs();
        return now - light.atNs < RECENT_NS ? level.at(now) : 0;
    }

    /** Whether work should be done in smaller parts, so that light tenants wait for less. */
    public boolean isHigh() {
        return level() >= 1;
    }

    /** A turn of an event loop, or the work for a log entry, took so long. */
    public void stepTook(long durationNs) {
        if (durationNs >= SLOW_STEP_NS) {
            cores.raise((double) durationNs / SLOW_STEP_NS, nowNs());
        }
    }

    /** A light tenant waited so long for other writes to the disk. */
    public void waitedForDisk(long durationNs) {
        disk.raise((double) durationNs / SLOW_STEP_NS * FADING_NS / DISK_FADING_NS, nowNs());
    }

    /** Whether no stage has found it heavy within the last second. The node's own commands are of nobody. */
    public boolean isLight(long tenantId) {
        return tenantId != 0 && !wasHeavy(tenantId, nowNs(), RECENT_NS);
    }

    /** A command of this tenant is on its way. Heartbeats do not count, since no one waits for them. */
    public void requested(long tenantId) {
        long now = nowNs();
        if (now - light.atNs >= PRECISION_NS && isLight(tenantId)) {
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
