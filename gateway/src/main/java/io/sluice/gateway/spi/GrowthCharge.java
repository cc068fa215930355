package io.sluice.gateway.spi;

import io.sluice.gateway.memory.GrowthAccount;
import org.jspecify.annotations.Nullable;

/**
 * A connection's memory account for data that is about to grow, such as a body that will be decompressed. The bytes are
 * counted towards the tenant's memory before they are allocated. Adapters do not call it directly, but through
 * {@code Reservation}. Each method delegates to the {@link GrowthAccount}.
 *
 * <p>A <em>loan</em> is the permission to exceed the tenant's share of memory, so that a message of any size can be
 * processed. A node grants only a few at a time. <em>Confined to:</em> the connection's event loop.
 */
public record GrowthCharge(GrowthAccount account) {
    /**
     * Reserves the bytes within the tenant's share or with a loan, and returns whether it did. If not, {@code retry}
     * runs when the caller should try again.
     */
    public boolean take(long bytes, @Nullable Runnable retry) {
        return account.take(bytes, retry);
    }

    /** Reserves the bytes only if they fit into the tenant's share, and returns whether it did. */
    public boolean takeShare(long bytes) {
        return account.takeShare(bytes);
    }

    /** Releases reserved bytes. */
    public void give(long bytes) {
        account.give(bytes);
    }

    /** Cancels a retry that was passed to {@link #take}. */
    public void forget(Runnable retry) {
        account.forget(retry);
    }

    public boolean hasLoan() {
        return account.hasLoan();
    }

    /** Ends this account's loan. */
    public void repay() {
        account.repay();
    }

    /** Returns whether a tenant waits for a loan, because all are in use. */
    public boolean isLoanAwaited() {
        return account.isLoanAwaited();
    }

    /**
     * Returns whether the tenant was denied memory during its loan.
     *
     * @param isShared whether several clients use this account, so that its own denials count too
     */
    public boolean blocksTenant(boolean isShared) {
        return account.blocksTenant(isShared);
    }

    public boolean isClosed() {
        return account.isClosed();
    }

    public void after(long delayMs, Runnable task) {
        account.after(delayMs, task);
    }
}
