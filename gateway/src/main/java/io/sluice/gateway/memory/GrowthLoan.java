package io.sluice.gateway.memory;

import io.sluice.gateway.memory.MemoryBudget.Tenant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets one account at a time grow beyond a {@link MemoryBudget}, so that a message of any size gets through whatever
 * the others hold. Tenants take turns, and so do the accounts of a tenant.
 *
 * <p><em>Invariants:</em> what is lent does not shrink the room of other tenants. Safe for any thread.
 */
final class GrowthLoan {
    private final Map<Tenant, Set<MemoryAccount>> line = new LinkedHashMap<>();
    private volatile @Nullable MemoryAccount next;
    private volatile @Nullable MemoryAccount borrower;
    private volatile long lentBytes;

    long lentBytes() {
        return lentBytes;
    }

    boolean isLentTo(MemoryAccount account) {
        return account.equals(borrower);
    }

    boolean isAwaited() {
        return next != null;
    }

    boolean isOfferedTo(MemoryAccount account) {
        MemoryAccount first = next;
        return borrower == null && (first == null || first.equals(account));
    }

    /** An account that is in the line keeps its place. */
    synchronized void join(MemoryAccount account) {
        line.computeIfAbsent(account.tenant(), tenant -> new LinkedHashSet<>()).add(account);
        findNext();
    }

    synchronized void leave(MemoryAccount account) {
        line.computeIfPresent(account.tenant(), (tenant, accounts) -> {
            accounts.remove(account);
            return accounts.isEmpty() ? null : accounts;
        });
        findNext();
    }

    /** Returns false unless it is the account's turn. */
    synchronized boolean borrow(MemoryAccount account, long bytes) {
        if (!isOfferedTo(account)) {
            return false;
        }
        borrower = account;
        lentBytes = bytes;
        leave(account);
        return true;
    }

    /** The borrower's tenant goes to the end of the line. Any other account changes nothing. */
    synchronized void repay(MemoryAccount account) {
        if (account.equals(borrower)) {
            Set<MemoryAccount> ofTenant = line.remove(account.tenant());
            if (ofTenant != null) {
                line.put(account.tenant(), ofTenant);
            }
            findNext();
            lentBytes = 0;
            borrower = null;
        }
    }

    private void findNext() {
        next = line.isEmpty()
                ? null
                : line.values().iterator().next().iterator().next();
    }
}
