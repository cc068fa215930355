package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.TenantLedger;

/**
 * Limits the unsettled runs of one subscription: those that are checked out, or wait in the {@link RedeliveryQueue}.
 *
 * <p>An unsettled run takes several hundred bytes of heap, and a ready run only a few. So there is a limit for each
 * queue, and one for all queues of a tenant. At a limit, no fresh message is delivered until some are acked. Each queue
 * gets a small <em>share</em> of runs even at the tenant's limit, so that a stuck queue does not block the tenant's
 * other queues. When the shard runs short, the share of a tenant with many runs falls to one run per queue.
 * Likewise, each consumer gets a smaller share, so that a hung consumer does not block the others of its queue.
 *
 * <p>All tenants of a shard share twice the limit of one tenant. Each may have as many runs as are still free, and a
 * small share in any case. A <em>grant</em> is a number of unsettled runs that the leader has allowed a tenant. While a
 * tenant stays within its grant, only the waiting runs of each queue are limited (ADR 0205).
 *
 * <p><em>Invariant:</em> between commands, the tenant's ledger includes the present count of each of its subscriptions.
 */
final class UnsettledRunLimit {
    /** A queue's share is the tenant's limit divided by this number, unless the shard runs short. */
    private static final int QUEUE_SHARE_DIVISOR = 1_024;
    /** Each tenant may have its limit divided by this number, however many runs other tenants have. */
    private static final int TENANT_SHARE_DIVISOR = 64;

    /** A consumer's share, in messages, is its queue's share divided by this number. */
    private static final int CONSUMER_SHARE_DIVISOR = 8;

    private static final long RETRY_MS = 250;

    private final GroupContext context;
    private final RedeliveryQueue redeliveries;
    private final CheckedOutMessages checkedOut;
    /** The count that was last reported to the ledger. */
    private int reportedCount;
    /**
     * When to check again whether other queues have freed capacity, or the leader has granted more; {@link Run#NEVER}
     * if no delivery waits for that.
     */
    private long retryMs = Run.NEVER;

    UnsettledRunLimit(GroupContext context, RedeliveryQueue redeliveries, CheckedOutMessages checkedOut) {
        this.context = context;
        this.redeliveries = redeliveries;
        this.checkedOut = checkedOut;
    }

    int count() {
        return redeliveries.runs() + checkedOut.leaseCount();
    }

    /** Returns whether no further message may be taken from the source, by the queue's limit or by the tenant's. */
    boolean isReached() {
        int max = context.limits().maxUnsettledRunsPerQueue();
        return isWithinGrant() ? redeliveries.runs() >= max : count() >= max || tenantIsFull();
    }

    /** Returns whether this consumer may get no further message from the source. */
    boolean isReachedFor(Subscriber subscriber) {
        return isReached()
                && !(servesShares()
                        && subscriber.unackedMessages() < Math.max(1, queueShare() / CONSUMER_SHARE_DIVISOR));
    }

    /**
     * Returns whether the source's first run must stay there during a search for this consumer. The run may go to the
     * owner of its key instead, so at a limit that owner must be below its share too.
     */
    boolean blocks(Run first, Subscriber subscriber) {
        if (!isReached()) {
            return false;
        }
        if (isReachedFor(subscriber) || first.key() == Run.UNKNOWN_KEY) {
            return true;
        }
        Subscriber owner = first.key() == 0 ? null : redeliveries.keys().owner(first.key());
        return owner != null && isReachedFor(owner);
    }

    /**
     * Returns whether consumers get their shares even at a limit. That ends when many runs wait, since the search for a
     * deliverable message can add further ones.
     */
    boolean servesShares() {
        return context.shard().has(FormatFeature.CONSUMER_RUN_SHARES)
                && redeliveries.runs() < Math.min(queueShare(), context.limits().maxUnsettledRunsPerQueue());
    }

    private boolean isWithinGrant() {
        return context.ledger().grantedRuns() > Math.max(0, tenantCount());
    }

    /** Returns the tenant's unsettled runs, including the changes here that the ledger does not have yet. */
    private long tenantCount() {
        return context.ledger().unsettledRuns() - reportedCount + count();
    }

    /**
     * Returns whether there is enough capacity to move runs into the redelivery queue before a delivery needs them: no
     * limit is reached, and the tenant uses less than a quarter of its limit.
     */
    boolean hasSpareCapacity() {
        return !isReached()
                && context.ledger().unsettledRuns() < context.limits().maxUnsettledRunsPerTenant() / 4;
    }

    /** Returns whether the tenant has all the runs that the shard leaves to it, and this queue has used its share. */
    private boolean tenantIsFull() {
        long max = context.limits().maxUnsettledRunsPerTenant();
        return tenantCount() >= Math.max(freeCount(), max / TENANT_SHARE_DIVISOR) && count() >= queueShare();
    }

    /** Returns how many of the runs that all tenants share are free. */
    private long freeCount() {
        TenantLedger ledger = context.ledger();
        long unreported = ledger.beyondGrant(tenantCount()) - ledger.beyondGrant(ledger.unsettledRuns());
        return 2L * context.limits().maxUnsettledRunsPerTenant() - ledger.unsettledRunsOfShard() - unreported;
    }

    /**
     * Returns a queue's share. It falls to 1 when the shard runs short. Otherwise the shares of thousands of queues
     * would take all that is left for other tenants.
     */
    private long queueShare() {
        long max = context.limits().maxUnsettledRunsPerTenant();
        return freeCount() > max / 2 || tenantCount() < max / 16 ? Math.max(1, max / QUEUE_SHARE_DIVISOR) : 1;
    }

    /**
     * Reports the present count to the tenant's ledger. A command that changes the count must call it before it ends.
     */
    void updateLedger() {
        context.ledger().addUnsettledRuns(count() - reportedCount);
        reportedCount = count();
    }

    /**
     * Updates the ledger after a dispatch. Schedules a retry if deliveries are blocked by a limit that other queues or
     * a grant can lift, since this queue gets no command then.
     *
     * @param hasDemand whether a client would take more of the ready messages
     */
    void afterDispatch(boolean hasDemand) {
        updateLedger();
        boolean mayLift = context.shard().has(FormatFeature.UNACKED_GRANTS)
                ? isReached() && redeliveries.runs() < context.limits().maxUnsettledRunsPerQueue()
                : tenantIsFull();
        retryMs = hasDemand && mayLift ? context.nowMs() + RETRY_MS : Run.NEVER;
    }

    long nextDueMs() {
        return retryMs;
    }

    void write(StateWriter out) {
        out.i64(retryMs);
    }

    void read(StateReader in) {
        retryMs = in.i64();
    }
}
