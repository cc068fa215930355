package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.RedriveState;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.RedriveSelectorScan;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the messages of a work queue back to the queues from which they were dead-lettered, or to one other queue. An
 * operator starts it, and each tick then takes one <em>step</em>, at the requested rate. Each {@code WorkQueue} has one
 * instance, so it has at most one redrive at a time.
 *
 * <p>A redrive displaces no message in its target, and sleeps while the target is full. It moves only
 * {@link AvailableMessages} that were already in the queue when it began, so messages that are dead-lettered again
 * stay. Expired messages that it visits are not moved, but expire as they would in a tick.
 *
 * <p>A message's <em>target</em> is the queue that the operator has named, or else the queue or subscription from which
 * it was dead-lettered. Messages without a target stay too. A message has none if that queue or subscription no longer
 * exists, or if the queue is a stream or a state queue. If the operator has named no queue, a message that is not a
 * dead letter has none either.
 *
 * <p>A <em>merge</em> is a redrive from an undeleted queue to its <em>successor</em>, the queue that has taken its
 * name. It runs until it is stopped, or finds that the successor can no longer be a target, as after its deletion. It
 * sleeps while no message is available, so a delayed message moves when it is due. Merged dead letters keep their
 * {@code DeadLetterOrigin}, so a later redrive can still return them, unless the successor has become a topic.
 */
public final class Redrive {
    private static final int MAX_MESSAGES_PER_TICK = 1_000;
    /** The minimum pause between two steps that wait for the rate, for a selector scan or for other partitions. */
    private static final long PAUSE_MS = 50;
    /** The pause after a step that found a target full. */
    private static final long FULL_PAUSE_MS = 1_000;
    /**
     * A redrive ends once one step has skipped more than this many runs without a target. If the messages are not in
     * the order of their positions, each step visits these runs again.
     */
    private static final int MAX_SKIPPED_RUNS = 10_000;

    /** A value of {@link #nextPosition}: all messages have left, but some have yet to reach other partitions. */
    private static final long ALL_SENT = Long.MAX_VALUE;
    /** The value of {@link #endPosition} in a merge. */
    private static final long NO_END = Long.MAX_VALUE;

    private final GroupContext context;
    private final QueueTotals totals;
    private final AvailableMessages available;
    private final DeadLetters deadLetters;
    /** The target queue, or 0 if each message returns to its own queue. */
    private long toQueueId;

    /**
     * The name of the target queue, so that the status still has it after that queue is deleted. It is empty without a
     * target queue, and before format version 4.
     */
    private String toName = "";

    /** The maximum rate in messages per second, or 0 for no limit. */
    private int perSecond;
    /** Steps skip the messages below this position, which have no target. It is {@link #ALL_SENT} at the end. */
    private long nextPosition;

    /** The position after the last message to move, or 0 if the queue never had a redrive. */
    private long endPosition;

    private long startedMs;
    private boolean stoppedEarly;
    /**
     * The most messages that the redrive moves: the requested maximum, or fewer if fewer were available at its start.
     */
    private long plannedCount;

    private long moved;
    /** The time from which the rate is measured. {@link #rateMoved} counts the messages that were moved since. */
    private long rateFromMs;

    private long rateMoved;
    /** The time of the next step, or {@link Run#NEVER} if no redrive is running. */
    private long dueMs = Run.NEVER;
    /** Whether the next step waits for {@link #wake}, because the last one found that nothing can happen by itself. */
    private boolean asleep;
    /** Null unless a redrive with a selector is running. */
    private @Nullable RedriveSelectorScan selectorScan;

    public Redrive(GroupContext context, QueueTotals totals, AvailableMessages available, DeadLetters deadLetters) {
        this.context = context;
        this.totals = totals;
        this.available = available;
        this.deadLetters = deadLetters;
    }

    /**
     * Starts a redrive, which replaces any earlier one.
     *
     * @param end the position after the queue's last message
     * @return how many messages it will move at most
     */
    public long begin(RedriveCommand command, long end) {
        toQueueId = command.toQueueId();
        toName = context.shard().has(FormatFeature.REDRIVE_TARGET_NAME) ? deadLetters.name(toQueueId) : "";
        perSecond = command.perSecond();
        nextPosition = 0;
        endPosition = end;
        plannedCount = Math.min(command.max(), available.messages());
        moved = 0;
        startedMs = context.nowMs();
        stoppedEarly = false;
        asleep = false;
        rateFromMs = context.nowMs();
        rateMoved = 0;
        dueMs = plannedCount == 0 ? Run.NEVER : context.nowMs();
        selectorScan = available.startSelectorScan(plannedCount == 0 ? Selector.ALL : command.where(), end);
        return plannedCount;
    }

    /**
     * Starts a merge, which replaces any earlier redrive but continues the count of an earlier merge. Returns how many
     * messages the queue stores.
     */
    public long beginMerge(long successorId) {
        long movedBefore = isMerge() ? moved : 0;
        begin(new RedriveCommand(/* queueId= */ 0, successorId, Long.MAX_VALUE, /* perSecond= */ 0), NO_END);
        moved = movedBefore;
        dueMs = context.nowMs();
        return totals.messages();
    }

    /**
     * Returns the name of the successor if the last redrive was a merge, even a stopped one, or else an empty string.
     */
    public String mergeTarget() {
        return isMerge() ? toName : "";
    }

    private boolean isMerge() {
        return endPosition == NO_END;
    }

    public void endSelectorScan() {
        selectorScan = available.startSelectorScan(Selector.ALL, 0);
    }

    public void stop() {
        endSelectorScan();
        stoppedEarly |= dueMs != Run.NEVER;
        asleep = false;
        dueMs = Run.NEVER;
    }

    /** Returns whether the redrive waits for a target, and takes no step before {@link #wake}. */
    public boolean isAsleep() {
        return asleep;
    }

    private void sleep() {
        asleep = dueMs != Run.NEVER && context.shard().has(FormatFeature.SLEEPING_REDRIVES);
    }

    /** Lets the next step follow its pause, because the group has changed. The time asleep allows no burst. */
    public void wake() {
        asleep = false;
        if (nextPosition != ALL_SENT) {
            rateFromMs = Math.max(rateFromMs, context.nowMs());
        }
    }

    /** Restarts the measurement of the rate if the redrive is far behind, so that no burst follows a pause. */
    void restartRateIfBehind() {
        if (perSecond > 0 && nextAllowedMs() + FULL_PAUSE_MS < context.nowMs()) {
            rateFromMs = context.nowMs();
            rateMoved = 0;
        }
    }

    /** Returns when the next step is due, or {@link Run#NEVER} if no redrive runs, it sleeps, or a merge is idle. */
    public long nextDueMs() {
        return asleep || isMerge() && available.messages() == 0 ? Run.NEVER : dueMs;
    }

    /** Returns the status of the running or the last redrive, or null if there was none. */
    public @Nullable RedriveStatus status() {
        return endPosition == 0
                ? null
                : new RedriveStatus(
                        toName.isEmpty() ? deadLetters.name(toQueueId) : toName,
                        perSecond,
                        startedMs,
                        moved,
                        isMerge() ? moved + totals.messages() : plannedCount,
                        state());
    }

    private RedriveState state() {
        boolean runs = dueMs != Run.NEVER && (!isMerge() || totals.messages() > 0);
        return runs ? RedriveState.RUNNING : stoppedEarly ? RedriveState.STOPPED : RedriveState.ENDED;
    }

    /** Takes one step if one is due, and decides whether the redrive ends or when it continues. */
    public void tick(WorkBudget budget) {
        if (nextDueMs() > context.nowMs() || !budget.take(1)) {
            return;
        }
        if (isMerge()) {
            merge(budget);
            return;
        }
        if (nextPosition == ALL_SENT) {
            awaitArrival();
            return;
        }
        Step step = new Step(Math.min(allowedByRate(), Math.min(MAX_MESSAGES_PER_TICK, plannedCount - moved)), budget);
        available.rewrite(step);
        moved += step.moved;
        rateMoved += step.moved;
        if (moved < plannedCount
                && !step.stopped
                && selectorScan != null
                && (selectorScan.isScanning() || selectorScan.requestNextScan())) {
            dueMs = context.nowMs() + PAUSE_MS;
            // The time that the selector scan takes must not allow a burst above the rate afterwards.
            if (perSecond > 0 && nextAllowedMs() < context.nowMs()) {
                rateFromMs = context.nowMs();
                rateMoved = 0;
            }
        } else if (moved == plannedCount || !step.stopped || step.skippedRuns > MAX_SKIPPED_RUNS) {
            endSelectorScan();
            dueMs = Run.NEVER;
            if (moved > 0 && deadLetters.isRedriving(toQueueId)) {
                nextPosition = ALL_SENT;
                rateFromMs = context.nowMs();
                awaitArrival();
            }
        } else if (step.targetFull) {
            rateFromMs = context.nowMs() + FULL_PAUSE_MS;
            rateMoved = 0;
            dueMs = rateFromMs;
            sleep();
        } else {
            dueMs = perSecond == 0 ? context.nowMs() : Math.max(context.nowMs() + PAUSE_MS, nextAllowedMs());
        }
    }

    /**
     * Takes one step of a merge. If the successor can no longer be a target, as after its deletion, the merge stops and
     * the messages stay: the next queue with that name may belong to another client.
     */
    private void merge(WorkBudget budget) {
        Step step = new Step(MAX_MESSAGES_PER_TICK, budget);
        available.rewrite(step);
        moved += step.moved;
        dueMs = context.nowMs() + (step.targetFull || !step.stopped && available.messages() > 0 ? FULL_PAUSE_MS : 0);
        if (step.skippedRuns > 0) {
            stop();
        } else if (step.targetFull) {
            sleep();
        }
    }

    /** Keeps the redrive running while messages wait in redrive outboxes, and checks again at growing intervals. */
    private void awaitArrival() {
        long pauseMs = Math.min(FULL_PAUSE_MS, PAUSE_MS + (context.nowMs() - rateFromMs) / 4);
        dueMs = deadLetters.isRedriving(toQueueId) ? context.nowMs() + pauseMs : Run.NEVER;
        sleep();
    }

    /** Returns how many messages the rate allows now. */
    private long allowedByRate() {
        return perSecond == 0 ? plannedCount : 1 + (context.nowMs() - rateFromMs) * perSecond / 1_000 - rateMoved;
    }

    private long nextAllowedMs() {
        return rateFromMs + (rateMoved * 1_000 + perSecond - 1) / perSecond;
    }

    /**
     * Moves a run if it has a target and all of it fits, and returns whether it did. The caller must then remove the
     * run from this queue. It is independent of a running redrive.
     *
     * @param to the id of the target queue, or 0 for the queue from which the run was dead-lettered
     */
    public boolean sendIfFits(Run run, long to) {
        boolean fits = deadLetters.redriveCapacity(to, run) == run.count();
        if (fits) {
            totals.removeWithoutRelease(run);
            deadLetters.redrive(to, run);
        }
        return fits;
    }

    /** One pass over the available messages, which moves those that one tick may move. */
    private final class Step implements AvailableMessages.Pass {
        private final long max;
        private final WorkBudget budget;
        private long moved;
        private int skippedRuns;
        /** Whether the step ended before it had visited all messages. */
        private boolean stopped;
        /** Whether the step ended because a target queue has no capacity. */
        private boolean targetFull;

        Step(long max, WorkBudget budget) {
            this.max = max;
            this.budget = budget;
        }

        @Override
        public boolean shouldVisit(long startPosition, long endOfRun) {
            return !stopped
                    && endOfRun > nextPosition
                    && startPosition < endPosition
                    && (selectorScan == null || selectorScan.hasMatchIn(startPosition, endOfRun));
        }

        @Override
        public void rewrite(Run run, Consumer<Run> stays) {
            Run rest = run;
            while (selectorScan != null && !stopped && selectorScan.uniformPrefixCount(rest) < rest.count()) {
                int count = selectorScan.uniformPrefixCount(rest);
                rewriteUniform(rest.first(count), stays);
                rest = rest.after(count);
            }
            rewriteUniform(rest, stays);
        }

        /** Moves, expires or keeps a run whose messages all match the selector, or all do not. */
        private void rewriteUniform(Run run, Consumer<Run> stays) {
            if (!shouldVisit(run.position(), run.endPosition())) {
                stays.accept(run);
            } else if (totals.expired(run, context.nowMs())) {
                totals.drop(run, DropReason.EXPIRED);
            } else {
                send(run, deadLetters.redriveCapacity(toQueueId, run), stays);
            }
        }

        /**
         * Counts a run that has no target, and may end the step. If the messages are in the order of their positions,
         * later steps start behind that run.
         */
        private void skip(Run run) {
            skippedRuns++;
            if (available.isInPositionOrder()) {
                nextPosition = run.endPosition();
                stopped = !budget.take(1);
            } else {
                stopped = skippedRuns > MAX_SKIPPED_RUNS;
            }
        }

        /**
         * Moves as many messages of the run as the target and the step allow.
         *
         * @param free how many of them the target would accept; negative if they have no target
         */
        private void send(Run run, int free, Consumer<Run> stays) {
            if (free < 0) {
                stays.accept(run);
                skip(run);
                return;
            }
            int count = (int) Math.min(Math.min(free, run.count()), max - moved);
            if (count > 0) {
                totals.removeWithoutRelease(run.first(count));
                if (isMerge()) {
                    deadLetters.merge(toQueueId, run.first(count));
                } else {
                    deadLetters.redrive(toQueueId, run.first(count));
                }
                moved += count;
            }
            if (count < run.count()) {
                stays.accept(count == 0 ? run : run.after(count));
            }
            targetFull = free == 0;
            stopped = count < run.count() || !budget.take(1);
        }
    }

    public void write(StateWriter out) {
        out.varint(endPosition);
        if (endPosition > 0) {
            out.varint(toQueueId);
            out.i32(perSecond);
            out.varint(nextPosition);
            out.varint(startedMs);
            out.bool(stoppedEarly);
            out.varint(plannedCount);
            out.varint(moved);
            out.varint(rateFromMs);
            out.varint(rateMoved);
            out.i64(dueMs);
            if (out.has(FormatFeature.SLEEPING_REDRIVES)) {
                out.bool(asleep);
            }
            if (out.has(FormatFeature.REDRIVE_TARGET_NAME)) {
                out.string(toName);
            }
            if (selectorScan != null) {
                selectorScan.write(out);
            } else if (out.has(FormatFeature.SELECTORS)) {
                out.string("");
            }
        }
    }

    public void read(StateReader in) {
        endPosition = in.varint();
        if (endPosition > 0) {
            toQueueId = in.queueId(in.varint());
            perSecond = in.i32();
            nextPosition = in.varint();
            startedMs = in.varint();
            stoppedEarly = in.bool();
            plannedCount = in.varint();
            moved = in.varint();
            rateFromMs = in.varint();
            rateMoved = in.varint();
            dueMs = in.i64();
            asleep = in.has(FormatFeature.SLEEPING_REDRIVES) && in.bool();
            toName = in.has(FormatFeature.REDRIVE_TARGET_NAME) ? in.string() : "";
            selectorScan = available.startSelectorScan(
                    Selector.parse(in.has(FormatFeature.SELECTORS) ? in.string() : ""), endPosition);
            if (selectorScan != null) {
                selectorScan.read(in);
            }
        }
    }
}
