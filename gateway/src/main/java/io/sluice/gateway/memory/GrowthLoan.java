package io.sluice.gateway.memory;

import io.sluice.gateway.memory.BufferBudget.Tenant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets a few accounts exceed a {@link BufferBudget}, so that a message of any size can be decompressed or encoded,
 * however much other clients use. Such a permission is a <em>loan</em>. Waiting tenants get one in rotation, and so do
 * the accounts of a tenant. No thread blocks for it, unlike for the loan of a {@code HeapReservation} (ADR 0261).
 *
 * <p><em>Invariants:</em> there are two loans, and a tenant has at most one, so no single tenant can delay another.
 * Lent bytes do not lower the capacity of other tenants. Safe for any thread.
 */
final class GrowthLoan {
    private static final int MAX_LOANS = 2;

    private final Map<Tenant, Set<BufferAccount>> line = new LinkedHashMap<>();
    private final Map<Tenant, Loan> loans = new ConcurrentHashMap<>();

    /** The first account of each of the first tenants in the line that have no loan. */
    private volatile List<BufferAccount> next = List.of();

    private volatile boolean hasLine;
    private volatile long lentBytes;

    private static final class Loan {
        final BufferAccount borrower;
        final long bytes;
        volatile boolean refusedBorrower;
        volatile boolean refusedAnother;

        Loan(BufferAccount borrower, long bytes) {
            this.borrower = borrower;
            this.bytes = bytes;
        }
    }

    /** Records that the account was denied memory, against the loan that its tenant has now. */
    void refused(BufferAccount account) {
        Loan loan = loans.get(account.tenant());
        if (loan != null && loan.borrower.equals(account)) {
            loan.refusedBorrower = true;
        } else if (loan != null) {
            loan.refusedAnother = true;
        }
    }

    /**
     * Returns whether the tenant was denied memory during its loan.
     *
     * @param alsoBorrower whether denials of the borrowing account count
     */
    boolean blocks(Tenant tenant, boolean alsoBorrower) {
        Loan loan = loans.get(tenant);
        return loan != null && (loan.refusedAnother || alsoBorrower && loan.refusedBorrower);
    }

    long lentBytes(Tenant tenant) {
        Loan loan = loans.get(tenant);
        return loan == null ? 0 : loan.bytes;
    }

    long lentBytes() {
        return lentBytes;
    }

    boolean isLentTo(BufferAccount account) {
        Loan loan = loans.get(account.tenant());
        return loan != null && loan.borrower.equals(account);
    }

    boolean hasLine() {
        return hasLine;
    }

    /** Whether a tenant waits because other tenants have all loans. */
    boolean isAwaited() {
        return !next.isEmpty() && loans.size() >= MAX_LOANS;
    }

    /**
     * Returns whether the account may borrow now. Each free loan is offered to a different tenant, so a tenant that is
     * slow to take its loan delays no other.
     */
    boolean isOfferedTo(BufferAccount account) {
        List<BufferAccount> first = next;
        int place = 0;
        while (place < first.size() && !first.get(place).tenant().equals(account.tenant())) {
            place++;
        }
        return place < MAX_LOANS - loans.size()
                && (place == first.size() || first.get(place).equals(account))
                && !loans.containsKey(account.tenant());
    }

    /** Adds the account to the waiters. An account that already waits keeps its position. */
    synchronized void join(BufferAccount account) {
        line.computeIfAbsent(account.tenant(), tenant -> new LinkedHashSet<>()).add(account);
        findNext();
    }

    synchronized void leave(BufferAccount account) {
        line.computeIfPresent(account.tenant(), (tenant, accounts) -> {
            accounts.remove(account);
            return accounts.isEmpty() ? null : accounts;
        });
        findNext();
    }

    /** Lends the bytes to the account. Returns false unless a loan is offered to it. */
    synchronized boolean borrow(BufferAccount account, long bytes) {
        if (!isOfferedTo(account)) {
            return false;
        }
        loans.put(account.tenant(), new Loan(account, bytes));
        sumUp();
        leave(account);
        return true;
    }

    /**
     * Ends the account's loan, and moves its tenant to the end of the waiters. Does nothing if the account has no loan.
     */
    synchronized void repay(BufferAccount account) {
        if (isLentTo(account)) {
            Set<BufferAccount> ofTenant = line.remove(account.tenant());
            if (ofTenant != null) {
                line.put(account.tenant(), ofTenant);
            }
            loans.remove(account.tenant());
            sumUp();
            findNext();
        }
    }

    private void sumUp() {
        lentBytes = loans.values().stream().mapToLong(loan -> loan.bytes).sum();
    }

    private void findNext() {
        hasLine = !line.isEmpty();
        next = line.entrySet().stream()
                .filter(each -> !loans.containsKey(each.getKey()))
                .limit(MAX_LOANS)
                .map(each -> each.getValue().iterator().next())
                .toList();
    }
}
