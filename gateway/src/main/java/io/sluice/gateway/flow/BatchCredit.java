package io.sluice.gateway.flow;

import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gateway.spi.BatchThrottle.Claim.Urgency;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.PublishDebt;
import io.sluice.tenantmanager.api.Verdict;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BatchThrottle} of one session. It also takes the tokens for the session's batches, or borrows them.
 * <em>Confined to:</em> one event loop.
 */
public final class BatchCredit implements BatchThrottle {
    private static final long MIN_LOOK_MS = 10;

    /**
     * The longest time until a waiting batch notices that the limits have changed, or that the buckets have enough
     * tokens.
     */
    private static final long MAX_LOOK_MS = 200;

    private final TenantFlow flow;
    private final SessionRules rules;
    private final Timers timers;
    private final PublishDebt debt;

    /** The claim of the batch that was admitted last, if that batch is stored on credit. */
    private @Nullable Claim borrower;

    /** The name of the limit for which a batch waits, or waited last. */
    private @Nullable String awaited;

    private boolean waits;
    private long waitEndedNs;

    public BatchCredit(TenantFlow flow, SessionRules rules, Timers timers) {
        this.flow = flow;
        this.rules = rules;
        this.timers = timers;
        this.debt = flow.gate.publishDebt();
    }

    @Override
    public boolean throttlesBatch(QueueAddress queue, Claim claim, int count, long bytes, Runnable retry) {
        borrower = claim;
        if (claim.urgency == Urgency.LAST) {
            return false;
        } else if (rules.await(rules.publishPause(queue), retry)) {
            return true;
        }
        boolean follows = claim.borrowed || claim.urgency == Urgency.OVERDUE;
        if (debt.isPayable(count, bytes) && !(isPaused() && follows)) {
            borrower = null;
            return rules.await(flow.publishThrottle.paused() ? flow.publishThrottle : null, retry);
        }
        Verdict.Paced all = debt.owed(debt.mark());
        long waitMs = msOf(all) - claim.urgency.maxDebtMs;
        if (!follows) {
            claim.met = claim.met == null ? debt.mark() : claim.met;
            waitMs = Math.max(waitMs, msOf(debt.owed(claim.met)));
        }
        if (waitMs > 0 && all != null) {
            lookAgain(all.limit(), waitMs, retry);
        }
        return waitMs > 0;
    }

    private boolean isPaused() {
        if (!flow.publishThrottle.paused() && flow.gate.reservePublish(0, 0) instanceof Verdict.Paced throttled) {
            flow.publishThrottle.pause(throttled);
        }
        return flow.publishThrottle.paused();
    }

    /** Schedules a retry. It has to poll, because other event loops repay the debt too and send no notification. */
    private void lookAgain(String limit, long waitMs, Runnable retry) {
        if (!waits) {
            waits = true;
            timers.after(Math.max(MIN_LOOK_MS, Math.min(MAX_LOOK_MS, waitMs)), () -> {
                waits = false;
                waitEndedNs = timers.nowNs();
                retry.run();
            });
        }
        awaited = limit;
    }

    /** Takes or borrows the tokens for the batch that {@link #throttlesBatch} has just admitted. */
    public void pay(int count, long bytes) {
        // The batch may have grown when it was decompressed, and another event loop may have emptied the buckets
        // meanwhile.
        boolean outgrown = !debt.isPayable(count, bytes) && msOf(debt.owed(debt.mark())) < Urgency.NONE.maxDebtMs;
        if (borrower != null || outgrown || flow.gate.reservePublish(count, bytes) instanceof Verdict.Paced) {
            debt.borrow(count, bytes);
            flow.repay();
        }
        if (borrower != null) {
            borrower.borrowed = true;
        }
        isPaused();
    }

    @Override
    public long batchWaitMs(QueueAddress queue, Claim claim) {
        Throttle throttle = isPaused() ? flow.publishThrottle : rules.publishPause(queue);
        return Math.max(throttle == null ? 0 : throttle.waitMs(), claim.borrowed ? msOf(debt.owed(debt.mark())) : 0);
    }

    @Override
    public ClientConnection.BatchLimit ruleStep(QueueAddress queue) {
        return SessionRules.step(rules.publishGates(queue));
    }

    /** Returns the limit whose debt delays a batch now or did so within the last second, or null. */
    public @Nullable String heldBy() {
        return waits || timers.nowNs() - waitEndedNs <= Throttle.QUIET_NS ? awaited : null;
    }

    private static long msOf(Verdict.@Nullable Paced owed) {
        return owed == null ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMillis(owed.waitNs()));
    }
}
