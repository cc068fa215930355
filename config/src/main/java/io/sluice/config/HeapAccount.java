package io.sluice.config;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts all heap that tenants use on one node, by tenant and {@link HeapUse}, and decides whether a tenant may use
 * more (docs/adr/0118). A node has one account, which all modules share.
 *
 * <p>A charge always succeeds, since it records memory that is in use. Code that is about to create something calls
 * {@link #allows} first. Most of this memory is state that stays until its tenant removes it, so a tenant over its
 * limit is refused.
 *
 * <p>The gateway's {@code BufferBudget}s are a second, narrower limit. They cover only the buffers of clients, and
 * delay a client instead of refusing it. They report their tenants' bytes to this account as {@link HeapUse#BUFFERS},
 * so this account has the total (docs/adr/0261). Safe for any thread.
 */
public final class HeapAccount {
    /** Stands for a tenant, and holds the deleted queues and groups of all tenants while they are kept. */
    public static final long KEPT = -2;

    /** Stands for the tenants that are being imported, and do not exist yet. */
    public static final long IMPORTED = -3;

    /** Stands for a tenant, and holds the records that the evicted producers of all tenants have left. */
    public static final long EVICTED = -4;

    /** A reservation of buffers up to this size is charged, but this account never refuses it (docs/adr/0233). */
    public static final long SMALL_RESERVATION_BYTES = 128 << 10;

    private static final int USE_COUNT = HeapUse.values().length;
    /** What one tenant may hold of the capacity, as long as no more than that is used. */
    private static final double LARGEST_SHARE = 0.4;
    /** Beyond that, the share halves each time that this part of the capacity is taken. */
    private static final double HALVING_PART = 1.0 / 24;

    /** Evictions keep this part of the uncrowded heap free, so that they begin before any limit falls. */
    private static final int HEADROOM_PART = 8;

    private static final int OVERDRAFTS_IN_SHARE = 8;
    private static final int ALLOWANCES_IN_SHARE = 4;
    private static final int ALLOWANCES_IN_CAPACITY = 2_048;
    private static final int ALLOWANCES_IN_FREE = 128;
    /** Enough for one client, also where stored data alone exceeds the capacity: only consumers can free that. */
    private static final int LEAST_ALLOWANCE_BYTES = 64 << 10;

    private final long capacityBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    /** Bytes by use, and their sum behind them. Only tenants that hold something. */
    private final Map<Long, AtomicLongArray> byTenant = new ConcurrentHashMap<>();

    private final Map<Long, Overdraft> overdrafts = new ConcurrentHashMap<>();

    private final Map<HeapReservation.Kind, HeapReservation.Loan> loans = new ConcurrentHashMap<>();

    private volatile Map<Long, Set<HeapUse>> fullElsewhere = Map.of();
    private volatile long excessElsewhereBytes;
    private volatile ObjLongConsumer<HeapUse> onRefusal = (use, tenantId) -> {};

    public HeapAccount(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /** An account that counts, and refuses nothing. */
    public static HeapAccount unlimited() {
        return new HeapAccount(1L << 50);
    }

    /** Less than 0 gives bytes back. */
    public void charge(long tenantId, HeapUse use, long bytes) {
        if (bytes == 0) {
            return;
        }
        usedBytes.addAndGet(bytes);
        byTenant.compute(tenantId, (id, known) -> {
            AtomicLongArray held = known == null ? new AtomicLongArray(USE_COUNT + 1) : known;
            held.addAndGet(use.ordinal(), bytes);
            if (held.addAndGet(USE_COUNT, bytes) != 0) {
                return held;
            }
            overdrafts.remove(id);
            return null;
        });
    }

    /**
     * Charges the change of a sum that the caller maintains, rounded down to whole steps. A sum that changes with every
     * message thus rarely touches this account, which all threads share.
     *
     * @param stepBytes a power of two
     */
    public void chargeInSteps(long tenantId, HeapUse use, long fromBytes, long toBytes, long stepBytes) {
        charge(tenantId, use, (toBytes & -stepBytes) - (fromBytes & -stepBytes));
    }

    /** How much more the tenant may hold for that use on this node; negative if it holds too much. */
    public long roomBytes(long tenantId, HeapUse use) {
        return roomAfter(tenantId, use, 0);
    }

    /** Whether the tenant may hold so much more, here and on the nodes that replicate it. */
    public boolean allows(long tenantId, HeapUse use, long moreBytes) {
        boolean allowed = roomAfter(tenantId, use, moreBytes) >= 0
                && (fullElsewhere.isEmpty()
                        || !fullElsewhere.getOrDefault(tenantId, Set.of()).contains(use));
        Overdraft overdraft = allowed && moreBytes >= 0 && !overdrafts.isEmpty() ? overdrafts.get(tenantId) : null;
        if (overdraft != null) {
            overdraft.exclude(use);
        }
        return allowed;
    }

    /** Decides each exemption from {@link #allows}: the bytes must fit the tenant's room, or its one overdraft. */
    public boolean allowsWithOverdraft(long tenantId, HeapUse use, long moreBytes, OverdraftPurpose purpose) {
        if (allows(tenantId, use, moreBytes)) {
            return true;
        }
        Overdraft overdraft = overdrafts.computeIfAbsent(tenantId, any -> new Overdraft());
        // Only growth counts. A tenant can be far beyond its limit just because its neighbours have lowered that.
        long drawnBytes = 0;
        for (HeapUse each : HeapUse.values()) {
            if ((each == use || overdraft.includes(each)) && !allows(tenantId, each, 0)) {
                drawnBytes += overdraft.drawnBytes(each, heldBytes(tenantId, each));
            }
        }
        return drawnBytes + moreBytes <= overdraft.maxBytes(purpose, drawnBytes, overdraftBytes());
    }

    /** How far a tenant's uses without room may grow together. It falls with the share, so the sum is limited too. */
    public long overdraftBytes() {
        return Math.max(shareBytes() / OVERDRAFTS_IN_SHARE, LEAST_ALLOWANCE_BYTES);
    }

    /** Call it when stored state has been charged, which must not count as growth. */
    public void resetOverdrafts() {
        overdrafts.clear();
    }

    /** Null if the tenant may hold so much more. Otherwise it is refused with this sentence, which leaves an event. */
    public @Nullable String refusal(long tenantId, HeapUse use, long moreBytes) {
        if (allows(tenantId, use, moreBytes)) {
            return null;
        }
        onRefusal.accept(use, tenantId);
        return use.refusal();
    }

    /** Returns the {@link HeapUse#deletionAdvice} of the use that takes most of the tenant's heap, if one does. */
    public String deletionAdvice(long tenantId) {
        for (HeapUse use : HeapUse.values()) {
            if (2 * heldBytes(tenantId, use) > heldBytes(tenantId)) {
                return use.deletionAdvice();
            }
        }
        return "";
    }

    private long roomAfter(long tenantId, HeapUse use, long moreBytes) {
        long usedAfter = usedBytes.get() + moreBytes;
        long shareBytes = shareBytes(usedAfter);
        long smallBytes =
                Math.min(capacityBytes / ALLOWANCES_IN_CAPACITY, (capacityBytes - usedAfter) / ALLOWANCES_IN_FREE);
        long allowanceBytes = Math.max(shareBytes / ALLOWANCES_IN_SHARE, Math.max(smallBytes, LEAST_ALLOWANCE_BYTES));
        AtomicLongArray held = byTenant.get(tenantId);
        long ofUseBytes = allowanceBytes * use.allowancePercent() / 100 - held(held, use.ordinal());
        return Math.max(shareBytes - held(held, USE_COUNT), ofUseBytes) - moreBytes;
    }

    HeapReservation.Loan loan(HeapReservation.Kind kind) {
        return loans.computeIfAbsent(kind, any -> new HeapReservation.Loan());
    }

    /** What one tenant may hold now, for all uses together. */
    public long shareBytes() {
        return shareBytes(usedBytes.get());
    }

    /** What one tenant might hold if all together held so much. */
    public long shareBytes(long used) {
        double largest = capacityBytes * LARGEST_SHARE;
        double halvings = (used - largest) / (capacityBytes * HALVING_PART);
        return (long) (halvings <= 0 ? largest : largest / Math.pow(2, halvings));
    }

    /** While no more than this is used, each tenant may have the largest share. */
    public long uncrowdedBytes() {
        return (long) (capacityBytes * LARGEST_SHARE);
    }

    /** How much idle state this node would have to lose to be uncrowded with some headroom; 0 if it is. */
    public long ownExcessBytes() {
        return Math.max(0, usedBytes() - uncrowdedBytes() + uncrowdedBytes() / HEADROOM_PART);
    }

    /** The largest {@link #ownExcessBytes} of all nodes. */
    public long excessBytes() {
        return Math.max(ownExcessBytes(), excessElsewhereBytes);
    }

    /** Replaces what is known of the largest excess of the other nodes. */
    public void excessElsewhere(long bytes) {
        excessElsewhereBytes = bytes;
    }

    /** Whether the tenant holds more than its share, here or on a node that replicates it. */
    public boolean isOverShare(long tenantId) {
        return heldBytes(tenantId) > shareBytes() || fullElsewhere.containsKey(tenantId);
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long heldBytes(long tenantId) {
        return held(byTenant.get(tenantId), USE_COUNT);
    }

    public long heldBytes(long tenantId, HeapUse use) {
        return held(byTenant.get(tenantId), use.ordinal());
    }

    private static long held(@Nullable AtomicLongArray held, int slot) {
        return held == null ? 0 : held.get(slot);
    }

    /** Ids of the tenants that hold something. */
    public Set<Long> tenants() {
        return Set.copyOf(byTenant.keySet());
    }

    /** Replaces what is known of the other nodes: the uses for which they have no room, by tenant. */
    public void fullElsewhere(Map<Long, Set<HeapUse>> uses) {
        fullElsewhere = Map.copyOf(uses);
    }

    public boolean isAnyFullElsewhere() {
        return !fullElsewhere.isEmpty();
    }

    /** The listener is told the use and the tenant of each refusal, on the thread that refuses. */
    public void onRefusal(ObjLongConsumer<HeapUse> listener) {
        onRefusal = listener;
    }
}
