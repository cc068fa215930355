package io.sluice.gateway.memory;

import io.sluice.gateway.memory.BufferBudget.Tenant;

/**
 * One connection's part of a {@link BufferBudget}, or that of buffers that outlive their connection. It is not a part
 * of the {@code HeapAccount}, but some methods consult that too, so callers need only this class.
 *
 * <p>It charges the budget a little more than it uses, so that most changes touch no memory that other threads write.
 *
 * <p><em>Invariants:</em> nothing is charged while nothing is used. After {@link #close} nothing is charged, and every
 * call does nothing. <em>Confined to:</em> one event loop.
 */
public final class BufferAccount {
    private static final int MIN_SPARE_BYTES = 1024;
    private static final int MAX_SPARE_BYTES = 64 * 1024;
    private static final int DRAINED_BYTES = 16 * 1024;

    private final BufferBudget budget;
    private Tenant tenant;
    private long usedBytes;
    private long chargedBytes;
    private long ungrantedBytes;
    private boolean waits;
    private boolean closed;

    BufferAccount(BufferBudget budget, Tenant tenant) {
        this.budget = budget;
        this.tenant = tenant;
    }

    /** Opens an account that belongs to no connection. */
    public static BufferAccount open(BufferBudget budget, long tenantId, int weight) {
        return new BufferAccount(budget, budget.enter(tenantId, weight));
    }

    BufferBudget budget() {
        return budget;
    }

    boolean isClosed() {
        return closed;
    }

    Tenant tenant() {
        return tenant;
    }

    public long usedBytes() {
        return usedBytes;
    }

    /**
     * Takes the bytes if the tenant may have them now, and returns whether it did. Otherwise the account counts as
     * waiting, and the caller must retry until it succeeds, or call {@link #waitNoMore}.
     */
    public boolean take(long bytes) {
        if (closed) {
            return true;
        }
        boolean reserved = usedBytes + bytes <= chargedBytes && !budget.isShort();
        if (!reserved && !budget.admits(this, bytes, usedBytes + bytes)) {
            waits = true;
            budget.awaitTurn(this, bytes);
            return false;
        }
        waitNoMore();
        charge(bytes);
        return true;
    }

    /** Charges bytes that have already arrived, without checking a limit. A negative number releases bytes. */
    public void add(long bytes) {
        if (!closed && bytes != 0) {
            charge(bytes);
        }
    }

    /** Charges the part that has already arrived of the bytes that {@link #take} has just refused. */
    public void addUngranted(long bytes) {
        add(bytes);
        ungranted(bytes);
    }

    private void ungranted(long bytes) {
        budget.countUngranted(tenant, bytes - ungrantedBytes);
        ungrantedBytes = bytes;
    }

    public void release(long bytes) {
        add(-bytes);
    }

    /** Returns whether so many more bytes would exceed the tenant's share of the budget. It takes no bytes. */
    public boolean lacksBudgetFor(long bytes) {
        return !closed && !budget.admits(this, bytes, usedBytes + bytes);
    }

    /** Returns whether so many more bytes would exceed the tenant's capacity in the node's heap account. */
    public boolean lacksHeapFor(long bytes) {
        return budget.heapCapacityBytes(tenant) < bytes;
    }

    /** Returns whether the budget or the heap account has no capacity for so many more bytes of the tenant. */
    public boolean lacksCapacityFor(long bytes) {
        return lacksBudgetFor(bytes) || lacksHeapFor(bytes);
    }

    /**
     * Returns {@link #lacksHeapFor}, but false while this account is almost empty, so that a message of any size gets
     * through.
     */
    public boolean mustDrainFor(long bytes) {
        return !budget.recordDecision(this, bytes, usedBytes <= DRAINED_BYTES || !lacksHeapFor(bytes));
    }

    /** Returns {@link #lacksCapacityFor}, with the exception of {@link #mustDrainFor} for an almost empty account. */
    public boolean mustWaitFor(long bytes) {
        return lacksBudgetFor(bytes) || mustDrainFor(bytes);
    }

    /** Returns whether the tenant has a loan, and would have capacity for this many more bytes without it. */
    public boolean fitsBesideLoan(long bytes) {
        return budget.admitsBesideLoan(this, bytes);
    }

    /** Returns whether this account uses any memory while its tenant exceeds its share. */
    public boolean isOver() {
        return usedBytes > 0 && lacksBudgetFor(0);
    }

    /** Returns whether the budget is used up and this tenant has a large part of it. The connection must then end. */
    public boolean isExhausted() {
        return !closed && budget.isExhaustedBy(tenant);
    }

    /** Returns whether the tenant uses so much ungranted memory that a connection which adds to it must end. */
    public boolean isExceeded() {
        return !closed && budget.isExceededBy(tenant);
    }

    /** Returns whether any client waits for more memory than is free. */
    public boolean isScarce() {
        return budget.isShort();
    }

    /** Stops waiting for the bytes that {@link #take} has refused. */
    public void waitNoMore() {
        if (waits) {
            waits = false;
            ungranted(0);
            budget.endTurn(this);
        }
    }

    /** Moves bytes to a new account of the same tenant, which may outlive this one. */
    public BufferAccount split(long bytes) {
        BufferAccount part = new BufferAccount(budget, budget.enter(tenant));
        part.add(bytes);
        release(bytes);
        return part;
    }

    /** Transfers the account and its bytes to another tenant. */
    void moveTo(long tenantId, int weight) {
        long moved = usedBytes;
        release(moved);
        waitNoMore();
        budget.leave(tenant);
        tenant = budget.enter(tenantId, weight);
        add(moved);
    }

    /** Releases all bytes, and closes the account. */
    public void close() {
        if (!closed) {
            waitNoMore();
            release(usedBytes);
            closed = true;
            budget.leave(tenant);
        }
    }

    private void charge(long bytes) {
        usedBytes += bytes;
        long spareBytes = usedBytes == 0 ? 0 : Math.min(MAX_SPARE_BYTES, Math.max(MIN_SPARE_BYTES, usedBytes / 4));
        long unused = chargedBytes - usedBytes;
        if (unused < 0 || unused > 2 * spareBytes) {
            long change = spareBytes - unused;
            chargedBytes += change;
            budget.charge(tenant, change);
        }
    }
}
