package io.sluice.gateway.memory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Charges one {@link BufferAccount} for bytes that do not exist yet, such as a decompressed body, and keeps the tasks
 * that wait for such bytes. Protocols use it through {@code Reservation}.
 *
 * <p>Bytes come from the tenant's share if they fit. Otherwise the account waits for a {@link GrowthLoan}. A task that
 * can wait also waits for the {@link GrowthThrottle}. <em>Confined to:</em> the connection's event loop.
 */
public final class GrowthAccount {
    private final BufferAccount account;
    private final GrowthLoan loan;
    private final MemoryWaiters waiters;
    private final GrowthThrottle throttle;
    private final MemoryWaiters.Waiter poll = this::resumeDue;

    /** The bytes that each task waits for, the oldest first. */
    private final Map<Runnable, Long> waiting = new LinkedHashMap<>(2);

    private @Nullable Runnable resumed;
    private boolean awaitsTurn;
    private boolean closed;

    GrowthAccount(BufferAccount account, MemoryWaiters waiters, GrowthThrottle throttle) {
        this.throttle = throttle;
        this.account = account;
        this.loan = account.budget().loan;
        this.waiters = waiters;
    }

    /** Takes the bytes only if they fit the tenant's share. */
    public boolean takeShare(long bytes) {
        boolean fits = !closed && account.budget().admitsGrowth(account, bytes);
        if (fits) {
            grant(bytes);
        }
        return fits;
    }

    private void grant(long bytes) {
        account.add(bytes);
        throttle.grows(account.tenant().id(), bytes);
    }

    /**
     * Takes the bytes from the tenant's share or as a loan, and returns whether it did.
     *
     * @param retry runs once when the caller should try again; null if the caller does not wait
     */
    public boolean take(long bytes, @Nullable Runnable retry) {
        if (closed) {
            return false;
        }
        if (retry != null && mustYield()) {
            waiting.put(retry, bytes);
            return false;
        }
        boolean granted = takeShare(bytes);
        if (!granted && isFirst(retry) && loan.isOfferedTo(account) && loan.borrow(account, bytes)) {
            grant(bytes);
            granted = true;
        }
        if (retry != null && !granted) {
            waiting.put(retry, bytes);
            loan.join(account);
            waiters.add(poll);
        } else if (retry != null) {
            forget(retry);
        }
        return granted;
    }

    /** Returns whether the throttle delays the tenant. If so, the waiting tasks are checked in a later turn. */
    private boolean mustYield() {
        if (throttle.admits(account.tenant().id())) {
            return false;
        }
        if (!awaitsTurn) {
            awaitsTurn = true;
            throttle.continueLater(account.tenant().id(), this::takeTurn);
        }
        return true;
    }

    private void takeTurn() {
        awaitsTurn = false;
        if (!resumeDue()) {
            waiters.add(poll);
        }
    }

    private boolean isFirst(@Nullable Runnable retry) {
        return waiting.isEmpty()
                || retry != null
                        && (retry.equals(resumed)
                                || retry.equals(waiting.keySet().iterator().next()));
    }

    /**
     * Cancels a retry. The connection keeps its position among the waiters for a loan, in case its client tries again.
     */
    public void forget(Runnable retry) {
        waiting.remove(retry);
    }

    private boolean resumeDue() {
        for (Runnable retry : List.copyOf(waiting.keySet())) {
            Long bytes = waiting.get(retry);
            boolean hasTurn = isFirst(retry) && loan.isOfferedTo(account);
            if (bytes != null && (hasTurn || account.budget().admitsGrowth(account, bytes))) {
                if (mustYield()) {
                    break;
                }
                waiting.remove(retry);
                resume(retry, hasTurn);
            }
        }
        // A task that only waits for the throttle must not block the waiters for a loan.
        if (waiting.values().stream().anyMatch(bytes -> !account.budget().admitsGrowth(account, bytes))) {
            loan.join(account);
        } else if (closed || loan.isOfferedTo(account) || !loan.hasLine()) {
            loan.leave(account);
            return waiting.isEmpty();
        }
        return false;
    }

    /** Runs a retry. Its exception must not end the polling, or this account would block the waiters for a loan. */
    private void resume(Runnable retry, boolean hasTurn) {
        resumed = hasTurn ? retry : null;
        MemoryWaiters.tryAgain(() -> {
            retry.run();
            return true;
        });
        resumed = null;
    }

    public void give(long bytes) {
        account.release(bytes);
    }

    /** Returns whether this account has a loan. If so, the caller must eventually call {@link #repay}. */
    public boolean hasLoan() {
        return loan.isLentTo(account);
    }

    public void repay() {
        loan.repay(account);
    }

    /** Whether work of this connection waits. */
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Whether a tenant waits because other tenants have all loans. */
    public boolean isLoanAwaited() {
        return loan.isAwaited();
    }

    /**
     * Returns whether the tenant was denied memory during its loan.
     *
     * @param isShared whether several clients use this account, so that its own denials count too
     */
    public boolean blocksTenant(boolean isShared) {
        return loan.blocks(account.tenant(), isShared);
    }

    public boolean isClosed() {
        return closed;
    }

    /** Runs the task on the connection's event loop. */
    public void after(long delayMs, Runnable task) {
        waiters.after(delayMs, task);
    }

    void close() {
        closed = true;
        waiting.clear();
        waiters.remove(poll);
        loan.leave(account);
        loan.repay(account);
    }
}
