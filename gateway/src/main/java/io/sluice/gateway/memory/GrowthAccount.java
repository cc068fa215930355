package io.sluice.gateway.memory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Charges one account for bytes that do not exist yet, and keeps the work that waits for them. Protocols use it
 * through {@code Reservation}.
 *
 * <p>Bytes come from the tenant's share if they fit. Otherwise they come from the {@link GrowthLoan}, in turn.
 * Work that can wait also does so for its {@link GrowthThrottle}. <em>Confined to:</em> the connection's event loop.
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

    /** @param retry runs once when it is worth asking again; null if the caller does not wait */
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

    /** If so, what waits is looked at in a later turn of the loop. */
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

    /** The connection keeps its place in the line, so a client that asks again does not start at the end. */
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
        // Work that only waits for its turn must not block the line.
        if (waiting.values().stream().anyMatch(bytes -> !account.budget().admitsGrowth(account, bytes))) {
            loan.join(account);
        } else if (closed || loan.isOfferedTo(account) || !loan.hasLine()) {
            loan.leave(account);
            return waiting.isEmpty();
        }
        return false;
    }

    /** A failed task must not end the polling: the account would block the line. */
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

    /** Whether it has the loan. {@link #repay} must follow. */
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

    /** Whether its tenant was denied memory during its loan. @param isShared several clients use this account */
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
