package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Adds published messages and dead letters to a {@code WorkQueue}. If they do not fit its {@link WorkQueueLimits}, it
 * removes expired messages first, and then applies the queue's overflow policy. Published messages may then be refused;
 * dead letters never are.
 */
public final class WorkQueueIntake {
    private final GroupContext context;
    private final QueueTotals totals;
    private final UndeliveredMessages undelivered;
    private final Subscription subscription;
    private final WorkQueueLimits limits;
    private final BackgroundWork background;

    public WorkQueueIntake(
            GroupContext context,
            QueueTotals totals,
            UndeliveredMessages undelivered,
            Subscription subscription,
            WorkQueueLimits limits,
            BackgroundWork background) {
        this.context = context;
        this.totals = totals;
        this.undelivered = undelivered;
        this.subscription = subscription;
        this.limits = limits;
        this.background = background;
    }

    /** Stores the messages in order, up to the first one that does not fit. Returns how many were stored. */
    public int offer(List<NewRun> newRuns, ByteBuffer entry) {
        if (undelivered.closeIdleLanes()) {
            subscription.readFrom(undelivered.ready(), null);
        }
        int taken = 0;
        for (NewRun newRun : newRuns) {
            int count = offer(newRun, entry);
            taken += count;
            if (count < newRun.run().count()) {
                break;
            }
        }
        return taken;
    }

    private int offer(NewRun newRun, ByteBuffer entry) {
        expireFor(newRun.run().count(), newRun.countedBytes());
        int taken = 0;
        NewRun rest = newRun;
        while (taken < newRun.run().count()) {
            int fitting = limits.freeCapacityFor(rest, entry);
            if (fitting == 0) {
                return taken;
            }
            undelivered.publish(rest.part(entry, fitting, true).run(), rest.delayMs());
            taken += fitting;
            if (taken < newRun.run().count()) {
                rest = rest.part(entry, fitting, false);
            }
        }
        return taken;
    }

    /**
     * Removes expired messages for an atomic or routed publish; see {@link WorkBacklog#freeCapacityBeforeCheck} for
     * format version 1.
     */
    public void freeCapacityBeforeCheck(List<NewRun> newRuns) {
        expireFor(NewRun.messages(newRuns), NewRun.bytes(newRuns));
        if (!context.shard().has(FormatFeature.SHARD_TRANSACTIONS)) {
            limits.deadLetterOldestIfSufficient(NewRun.messages(newRuns), NewRun.bytes(newRuns));
        }
    }

    /** Adds pinned dead letters, even beyond the limits. See {@link WorkBacklog#adopt}. */
    public void adopt(Run run) {
        expireFor(run.count(), run.bytes());
        if (context.shard().has(FormatFeature.SHARD_TRANSACTIONS) && limits.acceptableCount(run) == 0) {
            // An atomic publish has dead-lettered more than it had estimated. Exceeding the limit loses no message.
            undelivered.adopt(run);
            return;
        }
        Run rest = run;
        for (Run part = limits.dropFor(rest); part.count() < rest.count(); part = limits.dropFor(rest)) {
            undelivered.adopt(part);
            rest = rest.after(part.count());
        }
        undelivered.adopt(rest);
    }

    /**
     * Removes expired messages that no tick has removed yet, until the given amount fits or a step finds none.
     * Otherwise they could cause a live message to be dropped, dead-lettered or refused. Does nothing before format
     * version 2. A large consolidated excess is left to ticks instead.
     */
    private void expireFor(long messages, long bytes) {
        background.resumeShrinking();
        boolean more = context.shard().has(FormatFeature.EXPIRY_MAKES_ROOM) && !background.leavesExpiryToTicks();
        while (more && !limits.hasCapacity(messages, bytes)) {
            long before = totals.messages();
            WorkBudget budget = new WorkBudget(RunDeque.CHUNK_RUNS);
            subscription.expireWaiting(budget);
            if (undelivered.nextSweepMs() <= context.nowMs()) {
                undelivered.sweep(budget);
            }
            more = totals.messages() < before;
        }
    }
}
