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

    /** For tests and for what has no connection. */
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
     * Takes the bytes if the tenant may have them now. If not, the account waits: it should try again until it has them
     * or calls {@link #waitNoMore}.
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

    /** Takes bytes that are here already, or gives back where there are less than none. */
    public void add(long bytes) {
        if (!closed && bytes != 0) {
            charge(bytes);
        }
    }

    /** Takes the part that is here already of what {@link #take} has just refused. */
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

    /** Whether its tenant has a loan, and would have room for so much more without it. */
    public boolean fitsBesideLoan(long bytes) {
        return budget.admitsBesideLoan(this, bytes);
    }

    /** Whether it uses anything while its tenant has more than its share. */
    public boolean isOver() {
        return usedBytes > 0 && lacksBudgetFor(0);
    }

    /** Whether the node has no room left, and this tenant has a large part of it: the connection must end. */
    public boolean isExhausted() {
        return !closed && budget.isExhaustedBy(tenant);
    }

    /** Whether the tenant holds so much without a grant that a connection must end which adds to it. */
    public boolean isExceeded() {
        return !closed && budget.isExceededBy(tenant);
    }

    /** Whether a client waits for more memory than is free. */
    public boolean isScarce() {
        return budget.isShort();
    }

    /** What it was refused is no longer wanted. */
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

    /** The account is this tenant's from now on, with all that it has. */
    void moveTo(long tenantId, int weight) {
        long moved = usedBytes;
        release(moved);
        waitNoMore();
        budget.leave(tenant);
        tenant = budget.enter(tenantId, weight);
        add(moved);
    }

    /** Gives everything back. */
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
