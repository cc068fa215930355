package io.sluice.gateway.spi;

import io.sluice.gateway.memory.GrowthAccount;
import org.jspecify.annotations.Nullable;

/**
 * The view of a {@link GrowthAccount} that a {@code Reservation} uses. The account charges a connection in advance for
 * bytes that do not exist yet, such as a decompressed body. Each method delegates to the account. <em>Confined to:</em>
 * the connection's event loop.
 */
public record GrowthCharge(GrowthAccount account) {
    public boolean take(long bytes, @Nullable Runnable retry) {
        return account.take(bytes, retry);
    }

    public boolean takeShare(long bytes) {
        return account.takeShare(bytes);
    }

    public void give(long bytes) {
        account.give(bytes);
    }

    public void forget(Runnable retry) {
        account.forget(retry);
    }

    public boolean hasLoan() {
        return account.hasLoan();
    }

    public void repay() {
        account.repay();
    }

    public boolean isLoanAwaited() {
        return account.isLoanAwaited();
    }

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
