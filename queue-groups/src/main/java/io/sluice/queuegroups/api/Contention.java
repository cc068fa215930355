package io.sluice.queuegroups.api;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;

/**
 * Measures how long the light tenants of this node wait for its cores and for its disk. {@link HeavyTenants} throttles
 * the heavy tenants in proportion to these two <em>levels</em>.
 *
 * <p>The level of the cores reflects the time spent in slow steps of the message path during about the last half
 * second. The level of the disk reflects the waits of about the last ten seconds, because a disk stalls long after the
 * writes that cause the stall. Both levels are 0 unless a light tenant has sent a command within the last second. Time
 * spent on the network does not count, since throttling would not shorten it.
 *
 * <p>Safe for any thread.
 */
public final class Contention {
    /**
     * The duration from which a step counts as slow. A message passes through three or four steps, and should not lose
     * more than a few milliseconds in total.
     */
    public static final long SLOW_STEP_NS = 2_000_000;

    /**
     * The maximum level of the cores. One stage of the message path measures only a small part of what a request costs
     * the node, so its pauses must be much longer than the measured work.
     */
    public static final int MAX_LEVEL = 16;

    /**
     * How long a light tenant counts as active after its last command, and how long a tenant still counts as heavy
     * after a stage last found it heavy.
     */
    public static final long RECENT_NS = 1_000_000_000;

    /** The maximum level of the disk. A disk can stall for other reasons, so heavy tenants keep a ninth of its time. */
    private static final int MAX_DISK_LEVEL = 8;

    private static final long FADING_NS = 500_000_000;
    private static final long DISK_FADING_NS = 10_000_000_000L;

    /**
     * The resolution of the times at which tenants were seen. It is coarse because all event loops write these times.
     */
    private static final long PRECISION_NS = 10_000_000;

    private final LongSupplier nowNs;
    private final LongToIntFunction weights;
    private final FadingLevel cores;
    private final FadingLevel disk;
    private final FadingLevel followerDisk;
    /** The latest request of a light tenant. */
    private volatile Seen light;

    /**
     * The latest earlier request of a different light tenant. It replaces {@link #light} if that tenant turns heavy.
     */
    private volatile Seen lightBefore;

    /** For each tenant id, when any stage last found the tenant heavy. */
    private final Map<Long, Long> heavyNs = new ConcurrentHashMap<>();

    /** The time of a tenant's request. */
    private record Seen(long tenantId, long atNs) {}

    /** Creates an instance in which all tenants have the same weight. */
    public Contention(LongSupplier nowNs) {
        this(nowNs, tenantId -> 1);
    }

    /**
     * Creates an instance without contention.
     *
     * @param nowNs a clock that never jumps
     * @param weights returns the weight for a tenant id
     */
    public Contention(LongSupplier nowNs, LongToIntFunction weights) {
        this.weights = weights;
        this.nowNs = nowNs;
        this.cores = new FadingLevel(FADING_NS, MAX_LEVEL, nowNs.getAsLong());
        this.disk = new FadingLevel(DISK_FADING_NS, MAX_DISK_LEVEL, nowNs.getAsLong());
        this.followerDisk = new FadingLevel(DISK_FADING_NS, MAX_DISK_LEVEL, nowNs.getAsLong());
        this.light = new Seen(0, nowNs.getAsLong() - RECENT_NS);
        this.lightBefore = light;
    }

    public long nowNs() {
        return nowNs.getAsLong();
    }

    int weight(long tenantId) {
        return Math.max(1, weights.applyAsInt(tenantId));
    }

    /**
     * Returns the level of the cores, from 0 to {@link #MAX_LEVEL}. A slow step adds 1 for each
     * {@link #SLOW_STEP_NS} that it took.
     */
    public double level() {
        return levelIfLightIsActive(cores);
    }

    /**
     * Returns the level of the disk, from 0 to 8. It has the same scale as {@link #level}: if waits and slow steps take
     * the same share of the time, both levels converge on the same value.
     */
    public double diskLevel() {
        return levelIfLightIsActive(disk);
    }

    /**
     * Returns the level of the disk for light tenants that other nodes serve. It throttles nobody until the
     * {@linkplain DiskWaits reports} show that these tenants need this disk.
     */
    public double followerDiskLevel() {
        return followerDisk.at(nowNs());
    }

    private double levelIfLightIsActive(FadingLevel level) {
        long now = nowNs();
        return now - light.atNs < RECENT_NS ? level.at(now) : 0;
    }

    /** Returns whether work should be done in smaller pieces, so that light tenants wait less. */
    public boolean isHigh() {
        return level() >= 1;
    }

    /** Records the duration of one step: a slice of an event loop, or the work for one log entry. */
    public void stepTook(long durationNs) {
        if (durationNs >= SLOW_STEP_NS) {
            cores.raise((double) durationNs / SLOW_STEP_NS, nowNs());
        }
    }

    /** Records how long a light tenant waited for other writes to the disk. */
    public void waitedForDisk(long durationNs) {
        disk.raise(diskLevelOf(durationNs), nowNs());
    }

    /** Records how long a write waited for the disk, in a shard whose leader serves a light tenant on another node. */
    public void waitedAsFollower(long durationNs) {
        followerDisk.raise(diskLevelOf(durationNs), nowNs());
    }

    private static double diskLevelOf(long waitedNs) {
        return (double) waitedNs / SLOW_STEP_NS * FADING_NS / DISK_FADING_NS;
    }

    /**
     * Returns whether no stage has found the tenant heavy within the last second. Tenant 0, which stands for the node's
     * own commands, is never light.
     */
    public boolean isLight(long tenantId) {
        return tenantId != 0 && !wasHeavy(tenantId, nowNs(), RECENT_NS);
    }

    /** Records that the tenant has sent a command. Do not call it for heartbeats, since no client waits for them. */
    public void recordRequest(long tenantId) {
        long now = nowNs();
        if (now - light.atNs >= PRECISION_NS && isLight(tenantId)) {
            if (light.tenantId != tenantId) {
                lightBefore = light;
            }
            light = new Seen(tenantId, now);
        }
    }

    void foundHeavy(long tenantId, long now) {
        // A burst begins while its tenant is still light. The tenant must not be throttled to protect itself.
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
