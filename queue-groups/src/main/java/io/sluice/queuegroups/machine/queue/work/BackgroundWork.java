package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work that one {@code WorkQueue} does on its backlog in ticks: expiry, sorting into lanes, shrinking to lower
 * limits, and redrives and merges. All work that can grow the heap without a client belongs here, so that the leader
 * can pause it at the tenant's heap limit (docs/adr/0290).
 *
 * <p>Sorting always grows the heap, since lanes take more of it than a list. The other work grows it only if it moves
 * consolidated messages to another queue or an outbox. Otherwise it frees heap, and a pause does not affect it.
 *
 * <p><em>Invariants:</em> paused work is never due, so it causes no tick. Deliveries depend on this work only
 * if it {@linkplain #keepsExpired holds expired messages}.
 */
public final class BackgroundWork {
    /** While expiry is paused, a dispatch fills the outbox for the dead-letter exchange only up to this length. */
    private static final int MAX_OUTBOX_MESSAGES = 1_000;

    private final GroupContext context;
    private final QueueTotals totals;
    private final UndeliveredMessages undelivered;
    private final Subscription subscription;
    private final WorkQueueLimits limits;
    private final Redrive redrive;
    private final DeadLetters deadLetters;

    /** Whether ticks must remove more messages to bring the queue within its limits. */
    private boolean shrinking;

    /** The kinds of work that can be paused. */
    public enum Kind {
        EXPIRY("dead-lettering of expired messages"),
        SORTING("sorting into lanes"),
        SHRINKING("dead-lettering of the messages beyond its limits"),
        REDRIVE("redrive or merge");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        /** Returns the name of the work in an event. */
        public String label() {
            return label;
        }
    }

    public BackgroundWork(
            GroupContext context,
            UndeliveredMessages undelivered,
            Subscription subscription,
            WorkQueueLimits limits,
            Redrive redrive,
            DeadLetters deadLetters) {
        this.context = context;
        this.totals = undelivered.totals();
        this.undelivered = undelivered;
        this.subscription = subscription;
        this.limits = limits;
        this.redrive = redrive;
        this.deadLetters = deadLetters;
        limits.leaveExcessToTicksWhile(this::shrinksInSteps);
        totals.keepExpiredWhile(this::keepsExpired);
    }

    public boolean isPaused() {
        return totals.isWorkPaused();
    }

    public void setPaused(boolean newPaused) {
        if (isPaused()) {
            redrive.restartRateIfBehind();
        }
        totals.setWorkPaused(newPaused);
    }

    public boolean isShrinking() {
        return shrinking;
    }

    /** Restores the state from a snapshot. */
    public void restore(boolean wasShrinking, boolean wasPaused) {
        shrinking = wasShrinking;
        totals.setWorkPaused(wasPaused);
    }

    /** Returns a kind of work that has begun and grows the heap, whether it is paused or not; or null. */
    public @Nullable Kind growingWork() {
        for (Kind kind : Kind.values()) {
            if (hasBegun(kind) && growsHeap(kind)) {
                return kind;
            }
        }
        return null;
    }

    private boolean hasBegun(Kind kind) {
        return switch (kind) {
            case EXPIRY -> undelivered.nextSweepMs() <= context.nowMs();
            case SORTING -> undelivered.unsortedMessages() > 0;
            case SHRINKING -> shrinking;
            case REDRIVE -> redrive.nextDueMs() != Run.NEVER;
        };
    }

    private boolean growsHeap(Kind kind) {
        QueueDefinition definition = totals.definition();
        return switch (kind) {
            case EXPIRY -> definition.hasDeadLetterExchange() && undelivered.hasPagedRuns();
            case SORTING -> true;
            case SHRINKING ->
                (definition.hasDeadLetterExchange() || definition.overflow() == OverflowPolicy.DEAD_LETTER)
                        && undelivered.hasPagedRuns();
            case REDRIVE -> undelivered.hasPagedRuns();
        };
    }

    /**
     * Returns whether ticks are dead-lettering a consolidated excess. A new message must then not displace others,
     * since that would load the whole excess in one command.
     */
    private boolean shrinksInSteps() {
        return shrinking && context.shard().has(FormatFeature.PAUSED_WORK) && growsHeap(Kind.SHRINKING);
    }

    /**
     * Returns whether a new message would dead-letter more than one step of a consolidated excess, unless ticks do
     * that. Shrinking ends when the dead-letter queue is full, so an excess can remain until that queue has room again.
     */
    public boolean canResumeShrinking() {
        QueueDefinition definition = totals.definition();
        if (definition.overflow() == OverflowPolicy.REJECT || !isFarOverLimits(Kind.SHRINKING)) {
            return false;
        }
        MessageLoad step = step();
        return definition.hasDeadLetterExchange()
                || deadLetters.canTake(definition.deadLetterQueueId(), step.messages(), step.bytes());
    }

    /** Leaves a large excess to ticks. Call it before new messages are checked against the limits. */
    void resumeShrinking() {
        shrinking = shrinking || canResumeShrinking();
    }

    /** Returns whether new messages must not make room by expiry, since that could load a consolidated backlog. */
    boolean leavesExpiryToTicks() {
        return shrinksInSteps() || isFarOverLimits(Kind.EXPIRY);
    }

    /** Returns whether the queue is over a limit by more than one step, and removing that excess grows the heap. */
    private boolean isFarOverLimits(Kind removal) {
        if (limits.hasCapacity(0, 0) || !context.shard().has(FormatFeature.PAUSED_WORK)) {
            return false;
        }
        MessageLoad step = step();
        return !limits.hasCapacity(-step.messages(), -step.bytes()) && growsHeap(removal);
    }

    /** Returns how much a new message may displace beyond its own size, by the average size of the messages. */
    private MessageLoad step() {
        long averageBytes = totals.bytes() / Math.max(1, totals.messages());
        return new MessageLoad(RunDeque.CHUNK_RUNS, RunDeque.CHUNK_RUNS * averageBytes);
    }

    /**
     * Returns whether a dispatch must leave expired messages in the backlog. During a pause they leave only as fast as
     * the outbox for the dead-letter exchange drains. Each round of that outbox dispatches the queue again.
     */
    private boolean keepsExpired() {
        return isPaused()
                && hasBegun(Kind.EXPIRY)
                && growsHeap(Kind.EXPIRY)
                && deadLetters.exchangeOutboxCount(totals.definition()) >= MAX_OUTBOX_MESSAGES;
    }

    private boolean mayRun(Kind kind) {
        return !isPaused() || !growsHeap(kind);
    }

    public void tick(WorkBudget budget) {
        sweepIfDue(budget);
        subscription.sweep(budget);
        while (undelivered.delayed().nextDueMs() <= context.nowMs() && budget.take(1)) {
            undelivered.promoteDue();
        }
        if (mayRun(Kind.SORTING)) {
            undelivered.sort(budget);
        }
        if (shrinking) {
            shrink(budget);
        }
        if (mayRun(Kind.REDRIVE)) {
            if (isPaused()) {
                // A paused redrive also continues once consumers have taken the consolidated messages.
                redrive.restartRateIfBehind();
            }
            redrive.tick(budget);
        }
    }

    private void sweepIfDue(WorkBudget budget) {
        if (undelivered.nextSweepMs() <= context.nowMs() && mayRun(Kind.EXPIRY)) {
            undelivered.sweep(budget);
        }
    }

    /**
     * Removes messages from a queue that is over its limits: expired ones first, then the oldest available ones. Ticks
     * continue if the budget does not suffice. Does nothing if the overflow policy is to reject.
     */
    public void shrink(WorkBudget budget) {
        shrinking = !limits.hasCapacity(0, 0) && totals.definition().overflow() != OverflowPolicy.REJECT;
        if (shrinking && mayRun(Kind.SHRINKING)) {
            subscription.expireWaiting(budget);
            sweepIfDue(budget);
            shrinking = limits.shrink(budget);
        }
    }

    public long nextDueMs() {
        if (shrinking && mayRun(Kind.SHRINKING)) {
            return context.nowMs();
        }
        long dueMs = Math.min(undelivered.delayed().nextDueMs(), subscription.nextDueMs());
        dueMs = earlier(dueMs, Kind.EXPIRY, undelivered.nextSweepMs());
        dueMs = earlier(dueMs, Kind.SORTING, undelivered.nextSortMs());
        return earlier(dueMs, Kind.REDRIVE, redrive.nextDueMs());
    }

    private long earlier(long dueMs, Kind kind, long workDueMs) {
        return workDueMs < dueMs && mayRun(kind) ? workDueMs : dueMs;
    }
}
