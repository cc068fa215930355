package io.sluice.gateway.memory;

import io.sluice.config.FreeShare;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Limits one kind of clients' buffers on this node, and divides it among the tenants by weight (ADR 0041). A node has
 * three budgets, which {@link ClientMemory} describes. Each connection charges a budget through a
 * {@link BufferAccount}.
 *
 * <p>Buffers empty by themselves, so a client without capacity normally waits. That is the difference from the node's
 * {@link HeapAccount}, which counts all heap of a tenant and refuses new state. A budget reports its tenants' bytes to
 * that account as {@link HeapUse#BUFFERS}, and large growth must fit both (ADR 0261).
 *
 * <p>Each tenant may use its {@link FreeShare}, and the connections of one tenant divide that by the same rule. Two
 * exceptions help a tenant that uses almost nothing. It is always granted a few kilobytes. If it needs more than is
 * free, the memory that others release is set aside for it.
 *
 * <p><em>Invariants:</em> the used bytes are the sum over all tenants, and a tenant's bytes are the sum over its
 * accounts. Safe for any thread.
 */
public final class BufferBudget {
    private static final int LITTLE_SHARE = 1024;
    private static final int MUCH_SHARE = 16;
    /** Enough for one frame of the largest size. */
    private static final int MIN_FREE_SHARE = 4;

    /** The heap account is charged in steps of this size, so that most small messages do not touch it. */
    private static final long STEP_BYTES = 16 * 1024;

    /** Growth up to this part of the budget may double a share, since the messages that wait to grow may fill it. */
    private static final int ORDINARY_GROWTH_SHARE = 8;

    final GrowthLoan loan = new GrowthLoan();

    private final HeapAccount heap;
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final ConcurrentHashMap<Long, Tenant> tenants = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Turn> turn = new AtomicReference<>();

    public BufferBudget(long maxBytes) {
        this(maxBytes, HeapAccount.unlimited());
    }

    BufferBudget(long maxBytes, HeapAccount heap) {
        this.heap = heap;
        this.maxBytes = maxBytes;
    }

    /** The account for which released memory is set aside, until it has these bytes. */
    private record Turn(BufferAccount account, long bytes) {}

    public long maxBytes() {
        return maxBytes;
    }

    /**
     * Returns the used bytes. They may exceed the maximum by bytes that had already arrived; see
     * {@link BufferAccount#add}.
     */
    public long usedBytes() {
        return usedBytes.get();
    }

    public long usedBytes(long tenantId) {
        Tenant tenant = tenants.get(tenantId);
        return tenant == null ? 0 : tenant.usedBytes.get();
    }

    /** Number of tenants with open accounts. */
    public int tenantCount() {
        return tenants.size();
    }

    /** Whether an account waits for more than is free. */
    boolean isShort() {
        return turn.get() != null;
    }

    /**
     * Registers an account of the tenant.
     *
     * @param weight applies to all accounts of the tenant from now on
     */
    Tenant enter(long tenantId, int weight) {
        return tenants.compute(tenantId, (id, before) -> {
            Tenant tenant = before == null ? new Tenant(id) : before;
            tenant.accountCount++;
            tenant.weight = weight;
            return tenant;
        });
    }

    /** Changes the tenant's weight. */
    void weigh(long tenantId, int weight) {
        tenants.computeIfPresent(tenantId, (id, tenant) -> {
            tenant.weight = weight;
            return tenant;
        });
    }

    /** Registers a further account of a tenant that already has one. */
    Tenant enter(Tenant tenant) {
        return enter(tenant.id, tenant.weight);
    }

    void leave(Tenant tenant) {
        tenants.compute(tenant.id, (id, same) -> --tenant.accountCount == 0 ? null : tenant);
    }

    /** Adds the bytes, which may be negative, to this budget and to the heap account. It checks no limit. */
    void charge(Tenant tenant, long bytes) {
        long after = tenant.usedBytes.addAndGet(bytes);
        usedBytes.addAndGet(bytes);
        if (tenant.id != ConnectionMemory.NO_TENANT) {
            heap.chargeInSteps(tenant.id, HeapUse.BUFFERS, after - bytes, after, STEP_BYTES);
        }
    }

    /** Returns the tenant's capacity for buffers in the heap account, which is independent of that in this budget. */
    long heapCapacityBytes(Tenant tenant) {
        return heap.roomBytes(tenant.id, HeapUse.BUFFERS);
    }

    /** Returns whether the account may grow by {@code more}, to a total of {@code bytes}. */
    boolean admits(BufferAccount account, long more, long bytes) {
        return recordDecision(account, more, fits(account, more, bytes));
    }

    /**
     * Returns {@code admitted}. Every denial must pass through this method, so that it is recorded against the tenant's
     * loan.
     */
    boolean recordDecision(BufferAccount account, long moreBytes, boolean admitted) {
        if (!admitted && moreBytes > 0) {
            loan.refused(account);
        }
        return admitted;
    }

    /** Returns whether the tenant has a loan, and could use this many more bytes without it. */
    boolean admitsBesideLoan(BufferAccount account, long bytes) {
        Tenant tenant = account.tenant();
        long lentBytes = loan.lentBytes(tenant);
        long shareRoomBytes = FreeShare.limit(freeBytesFor(account), tenant.weight, 0) - tenant.usedBytes.get();
        return lentBytes > 0 && bytes <= Math.min(shareRoomBytes, heapCapacityBytes(tenant)) + lentBytes;
    }

    private boolean fits(BufferAccount account, long more, long bytes) {
        long tenantBytes = account.tenant().usedBytes.get();
        long freeBytes = freeBytesFor(account);
        if (tenantBytes <= maxBytes / LITTLE_SHARE) {
            return more <= Math.max(freeBytes, maxBytes / LITTLE_SHARE);
        }
        return bytes <= FreeShare.limit(freeBytes, account.tenant().weight, 0) - tenantBytes;
    }

    /**
     * Returns whether a message may grow by these bytes. This is stricter than {@link #admits}: the share is computed
     * as it would be after the growth, and at least as much must stay free.
     */
    boolean admitsGrowth(BufferAccount account, long bytes) {
        return recordDecision(account, bytes, fitsGrowth(account, bytes));
    }

    private boolean fitsGrowth(BufferAccount account, long bytes) {
        Tenant tenant = account.tenant();
        long tenantBytes = tenant.usedBytes.get();
        if (Math.max(tenantBytes, bytes) <= maxBytes / LITTLE_SHARE) {
            return true;
        }
        long leftBytes = freeBytesFor(account) - bytes;
        long shareBytes = FreeShare.limit(leftBytes, tenant.weight, 0);
        boolean isSmall = bytes <= HeapAccount.SMALL_RESERVATION_BYTES;
        boolean isOrdinary = isSmall || bytes <= maxBytes / ORDINARY_GROWTH_SHARE;
        return bytes <= leftBytes
                && tenantBytes + bytes <= (isOrdinary ? 2 : 1) * shareBytes
                && (isSmall || bytes <= heapCapacityBytes(tenant));
    }

    /** Returns the free bytes, which are negative if the maximum is exceeded. */
    private long freeBytes() {
        return maxBytes + loan.lentBytes() - usedBytes.get();
    }

    private long freeBytesFor(BufferAccount account) {
        Turn next = turn.get();
        long kept = next == null || next.account == account ? 0 : next.bytes;
        return Math.max(0, freeBytes() - kept);
    }

    /**
     * Records that the account waits for memory. If its tenant uses almost nothing, memory that others release is set
     * aside for it, unless that is already being done for another account.
     */
    void awaitTurn(BufferAccount account, long bytes) {
        if (account.tenant().usedBytes.get() <= maxBytes / LITTLE_SHARE && bytes <= maxBytes) {
            turn.compareAndSet(null, new Turn(account, bytes));
        }
    }

    /** Stops setting memory aside for the account, because it has its bytes or no longer waits. */
    void endTurn(BufferAccount account) {
        Turn now = turn.get();
        if (now != null && now.account == account) {
            turn.compareAndSet(now, null);
        }
    }

    /** Returns whether the budget is used up, and this tenant has a large part of it. */
    boolean isExhaustedBy(Tenant tenant) {
        return freeBytes() < 0 && tenant.usedBytes.get() > maxBytes / MUCH_SHARE;
    }

    /**
     * Returns whether little memory is free while this tenant uses much that arrived without being granted. Granted
     * memory does not count, because the tenant had capacity for it before the other tenants needed any.
     */
    boolean isExceededBy(Tenant tenant) {
        return freeBytes() < maxBytes / MIN_FREE_SHARE && tenant.ungrantedBytes.get() > maxBytes / MUCH_SHARE;
    }

    void countUngranted(Tenant tenant, long bytes) {
        tenant.ungrantedBytes.addAndGet(bytes);
    }

    /** The sums over all accounts of one tenant. */
    static final class Tenant {
        private final long id;
        private final AtomicLong usedBytes = new AtomicLong();
        private final AtomicLong ungrantedBytes = new AtomicLong();
        private volatile int weight = 1;
        /** Changes only while the map works on this tenant's entry. */
        private int accountCount;

        private Tenant(long id) {
            this.id = id;
        }

        long id() {
            return id;
        }
    }
}
