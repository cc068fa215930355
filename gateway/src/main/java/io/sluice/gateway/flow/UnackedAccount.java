package io.sluice.gateway.flow;

import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.UnackedCounts;

/**
 * Decides how much of its tenant's quota of unacked messages one client's consumer gets, for all partitions together
 * (ADR 0299).
 *
 * <p>Any consumer may take what is free. While the quota is used up, a consumer below its <em>fair share</em> borrows
 * from the tenant's reserve. The fair share is the quota divided by the number of consumers with unacked messages.
 * Borrowed messages count towards the quota, so consumers above their share get nothing until they have drained.
 *
 * <p>A hung consumer never returns what it has borrowed, so two rules protect the reserve. The shares shrink in
 * proportion as the reserve is used. And once half of the reserve is used, a consumer starts with a fraction of its
 * share, to which each message that it settles adds one. The first half need not be earned, because a consumer that
 * acks in batches settles nothing until it has a whole batch.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class UnackedAccount {
    /**
     * From the second half of the reserve, a consumer that has settled nothing borrows up to its fair share divided by
     * this number.
     */
    private static final int START_DIVISOR = 16;

    /**
     * Beyond this many messages, a consumer without a prefetch limit leaves a part of the quota to consumers that have
     * one.
     */
    private static final int ASSURED_COUNT = 100;

    private static final int SPARED_DIVISOR = 4;

    private final TenantGate gate;
    private final UnackedCounts tenant;
    private int count;
    /** The part of {@link #count} that was sent beyond the quota. */
    private int borrowedCount;

    private long settledCount;
    private boolean unlimited;

    public UnackedAccount(TenantGate gate) {
        this.gate = gate;
        this.tenant = gate.unackedCounts();
    }

    /** Records whether the client accepts any number of messages. */
    void setUnlimited(boolean withoutLimit) {
        unlimited = withoutLimit;
    }

    /** Returns how many more messages the consumer could get now. */
    long capacity() {
        long room = gate.unackedRoom();
        long free = Math.max(0, Math.max(room - spareCount(), Math.min(room, ASSURED_COUNT - count)));
        return free + borrowable(count + free, room);
    }

    /**
     * Takes quota for these messages, and returns how many of them may be sent. A consumer without unacked messages
     * gets at least one.
     */
    int take(int wantedCount) {
        int before = count;
        add(gate.takeUnacked(wantedCount, /* minCount= */ 0, spareCount()));
        int targetCount = before + wantedCount;
        if (unlimited && count < Math.min(targetCount, ASSURED_COUNT)) {
            int assured = Math.min(targetCount, ASSURED_COUNT) - count;
            add(gate.takeUnacked(assured, /* minCount= */ 0, /* spareCount= */ 0));
        }
        if (count < targetCount) {
            long allowed = Math.max(count == 0 ? 1 : 0, borrowable(count, gate.unackedRoom()));
            int loan = (int) Math.min(targetCount - count, allowed);
            add(gate.takeUnacked(loan, loan, /* spareCount= */ 0));
            addBorrowed(loan);
        }
        return count - before;
    }

    /** Releases the quota of settled messages. They repay the reserve first. */
    void release(int releasedCount) {
        settledCount += releasedCount;
        add(-releasedCount);
        addBorrowed(-Math.min(borrowedCount, releasedCount));
        gate.releaseUnacked(releasedCount);
    }

    /** Moves everything to the account of the merged consumer of which this consumer has become a part. */
    void moveTo(UnackedAccount merged) {
        merged.add(count);
        merged.addBorrowed(borrowedCount);
        merged.settledCount += settledCount;
        add(-count);
        addBorrowed(-borrowedCount);
    }

    private long spareCount() {
        return unlimited && gate.maxUnacked() != Long.MAX_VALUE ? gate.maxUnacked() / SPARED_DIVISOR : 0;
    }

    /**
     * Returns how many messages the consumer may borrow once it has {@code unackedCount}.
     *
     * @param room what is left of the quota; negative if the quota is exceeded
     */
    private long borrowable(long unackedCount, long room) {
        long quota = gate.maxUnacked();
        if (quota == Long.MAX_VALUE || quota == 0) {
            return 0;
        }
        UnackedCounts.Values all = tenant.total();
        long consumers = Math.max(1, all.consumers() + (count == 0 ? 1 : 0));
        double reserve = (double) quota / UnackedCounts.RESERVE_DIVISOR;
        // Only loans use the reserve. A lowered quota, or nodes that took the same capacity at once, leave it intact.
        double reserveLeft = reserve - Math.min(all.borrowed(), Math.max(0, spareCount() - room));
        double sharePerReserve = (quota - spareCount()) / reserve / consumers;
        double share = sharePerReserve * reserveLeft;
        // The loan itself shrinks the share, and must fit into the share that remains.
        double withinShare = (share - unackedCount) / (1 + sharePerReserve);
        double earned = share / START_DIVISOR + settledCount - unackedCount;
        double leftOfFirstHalf = reserve / 2 - all.borrowed();
        return (long) Math.max(0, Math.min(withinShare, Math.max(earned, leftOfFirstHalf)));
    }

    private void add(int change) {
        if (change != 0 && (count == 0 || count + change == 0)) {
            tenant.addConsumers(count == 0 ? 1 : -1);
        }
        count += change;
    }

    private void addBorrowed(int change) {
        if (change != 0) {
            borrowedCount += change;
            tenant.addBorrowed(change);
        }
    }
}
