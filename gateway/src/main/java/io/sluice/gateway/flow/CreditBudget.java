package io.sluice.gateway.flow;

import io.sluice.queuegroups.api.HeavyTenants;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The publish credit, in bytes, that the producers of one tenant share on one event loop. It is the tenant's share of
 * the event loop's credit, which the {@link HeavyTenants} divide by weight. When hundreds of tenants saturate a node,
 * their messages wait in sockets rather than in the shard's fair queue. A tenant's rate then follows its credit, so
 * equal rates need equal credit.
 *
 * <p><em>Invariants:</em> {@code 0 <= used}. {@code used} exceeds the share only by forced bytes, or when the share has
 * shrunk. <em>Confined to:</em> one event loop.
 */
public final class CreditBudget {
    /**
     * The credit of an event loop. That is about what a shard lets one tenant have waiting before it refuses publishes.
     * A tenant gets at most half.
     */
    public static final int LOOP_BYTES = 16 << 20;

    /**
     * The assured credit for each unit of weight: two of the shard's large grants. With less, frames are small and a
     * message costs much more CPU.
     */
    static final int ASSURED_BYTES = 256 << 10;

    private static final int MAX_ASSURED_BYTES = 2 << 20;
    private static final int RESERVED_SHARE = 16;

    private final long loopBytes;
    private final LongSupplier heavyWeights;
    private final IntSupplier weight;
    private final Runnable heldBack;
    private long usedBytes;
    private boolean wanted;

    public CreditBudget(long loopBytes, LongSupplier heavyWeights, IntSupplier weight, Runnable heldBack) {
        this.loopBytes = loopBytes;
        this.heavyWeights = heavyWeights;
        this.weight = weight;
        this.heldBack = heldBack;
    }

    /** Records that a producer has most of its credit in flight. */
    void usedUp() {
        heldBack.run();
    }

    long shareBytes() {
        return Math.min(loopBytes / 2, loopBytes * weight.getAsInt() / Math.max(1, heavyWeights.getAsLong()));
    }

    /** Returns the unused part of the tenant's share. It is negative if the tenant has more than its share. */
    long freeBytes() {
        return shareBytes() - usedBytes;
    }

    /**
     * Returns the unused part of the assured credit, which the tenant keeps however long outcomes take. It is negative
     * if the tenant has more.
     */
    long assuredFreeBytes() {
        return Math.min(MAX_ASSURED_BYTES, (long) ASSURED_BYTES * weight.getAsInt()) - usedBytes;
    }

    /** Takes up to {@code bytes} from the tenant's share, and returns how many it took. */
    public long take(long bytes) {
        long taken = Math.max(0, Math.min(bytes, freeBytes()));
        usedBytes += taken;
        wanted |= taken < bytes;
        return taken;
    }

    /**
     * Like {@link #take}, for a window that grows beyond its initial size. Idle producers keep their windows, so this
     * leaves a reserve for the initial windows of new producers.
     */
    long takeToGrow(long bytes) {
        long allowed = Math.max(0, loopBytes / 2 - loopBytes / RESERVED_SHARE - usedBytes);
        wanted |= allowed < bytes;
        return take(Math.min(bytes, allowed));
    }

    /** Takes bytes even if the share is used up. It provides the small minimum that keeps every producer going. */
    void force(long bytes) {
        usedBytes += bytes;
    }

    public void give(long bytes) {
        usedBytes -= bytes;
    }

    /** Returns whether any producer was denied bytes since the last call. */
    boolean scarce() {
        boolean scarce = wanted;
        wanted = false;
        return scarce;
    }

    public long usedBytes() {
        return usedBytes;
    }
}
