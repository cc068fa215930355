package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeliveryAttempts;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the {@code maxMessages} and {@code maxBytes} of a work queue, when messages arrive or the limits change. It
 * computes the remaining capacity, and applies the overflow policy: refuse new messages, or drop or dead-letter the
 * oldest {@link AvailableMessages}.
 *
 * <p>The limits count all messages of the queue, or only the available ones if {@link QueueDefinition#limitsReadyOnly}.
 * With lanes, "the oldest" are those of the lane that {@link AvailableMessages} removes from. A message that is
 * "dropped" goes to the queue's dead-letter exchange if there is one.
 */
public final class WorkQueueLimits {
    private final QueueTotals totals;
    private final AvailableMessages available;
    private final Subscription subscription;

    /** Whether new messages displace none for now; see {@link BackgroundWork}. */
    private BooleanSupplier leavesExcessToTicks = () -> false;

    public WorkQueueLimits(QueueTotals totals, AvailableMessages available, Subscription subscription) {
        this.totals = totals;
        this.available = available;
        this.subscription = subscription;
    }

    void leaveExcessToTicksWhile(BooleanSupplier condition) {
        leavesExcessToTicks = condition;
    }

    private boolean leavesExcessToTicks() {
        return leavesExcessToTicks.getAsBoolean();
    }

    private QueueDefinition definition() {
        return totals.definition();
    }

    /**
     * Drops or dead-letters the oldest messages if the policy says so, and returns how many of the new ones may be
     * added now. More may fit after those, so the caller repeats the call until it returns 0. A queue that drops only
     * after a dispatch removes nothing here, and accepts all.
     */
    public int freeCapacityFor(NewRun newRun, ByteBuffer entry) {
        if (definition().dropsAfterDelivery()) {
            return newRun.run().count();
        }
        int fitting = newRun.fitting(entry, capacityMessages(), countedCapacityBytes());
        if (fitting == newRun.run().count()
                || newRun.oversized()
                || definition().overflow() == OverflowPolicy.REJECT) {
            return fitting;
        }
        int max = newRun.fitting(entry, capacityMessages() + available.messages(), capacityBytes() + available.bytes());
        if (max <= 0 || leavesExcessToTicks()) {
            return Math.max(0, max);
        }
        if (!available.isInPositionOrder()) {
            // Free capacity for one message at a time, since each message can change which lane is the longest.
            if (fitting > 0) {
                return fitting;
            }
            max = 1;
        }
        Run wanted = newRun.part(entry, max, true).run();
        if (definition().overflow() == OverflowPolicy.DROP_OLDEST) {
            dropOldest(wanted.count(), wanted.bytes());
            return max;
        }
        deadLetterOldest(wanted.count(), wanted.bytes());
        return newRun.fitting(entry, capacityMessages(), capacityBytes());
    }

    /**
     * Dead-letters the oldest messages until the given amount fits or the dead-letter queue is full. It does nothing
     * unless the overflow policy is to dead-letter, and removing all available messages would suffice. Only format
     * version 1 uses it.
     */
    public void deadLetterOldestIfSufficient(long messages, long bytes) {
        if (definition().overflow() == OverflowPolicy.DEAD_LETTER
                && messages <= capacityMessages() + available.messages()
                && bytes <= capacityBytes() + available.bytes()) {
            deadLetterOldest(messages, bytes);
        }
    }

    /**
     * Estimates what must be dead-lettered for the load to fit, from the average size of the messages. Returns null
     * unless the overflow policy is to dead-letter, and enough messages are available.
     */
    public @Nullable MessageLoad excess(MessageLoad load) {
        long messages = load.messages() - capacityMessages();
        long bytes = load.bytes() - capacityBytes();
        if (definition().overflow() != OverflowPolicy.DEAD_LETTER
                || messages > available.messages()
                || bytes > available.bytes()) {
            return null;
        }
        long averageBytes = Math.max(1, available.bytes() / Math.max(1, available.messages()));
        long count = Math.min(available.messages(), Math.max(messages, (bytes + averageBytes - 1) / averageBytes));
        return new MessageLoad(count, Math.max(bytes, count * averageBytes));
    }

    /**
     * Dead-letters the oldest messages until the load fits, even if that is more than {@link #excess} estimated, and
     * even if the dead-letter queue is full. {@link #excess} must have returned a result for the load.
     */
    public void deadLetterExcess(MessageLoad load) {
        while (load.messages() > capacityMessages() || load.bytes() > capacityBytes()) {
            int count = available.countToFree(load.messages() - capacityMessages(), load.bytes() - capacityBytes());
            subscription.deadLetter(available.take(count), DeadLetterReason.OVERFLOW, DeliveryAttempts.NONE);
        }
    }

    /**
     * Returns whether the amount fits. If the policy drops the oldest messages, the available ones count as capacity,
     * and a queue that drops only after a dispatch takes any amount. Changes no state.
     */
    public boolean canTake(long messages, long bytes) {
        if (definition().dropsAfterDelivery()) {
            return true;
        }
        boolean drops = definition().overflow() == OverflowPolicy.DROP_OLDEST || leavesExcessToTicks();
        return messages <= capacityMessages() + (drops ? available.messages() : 0)
                && bytes <= countedCapacityBytes() + (drops ? available.bytes() : 0);
    }

    /** Returns whether the amount fits without removing any message. */
    public boolean hasCapacity(long messages, long bytes) {
        return messages <= capacityMessages() && bytes <= countedCapacityBytes();
    }

    /**
     * Returns how many more messages fit, or a huge number if there is no limit. It is negative if the queue is over
     * its limit, as after lowering it.
     */
    public long capacityMessages() {
        long max = definition().maxMessages();
        return max == 0
                ? Long.MAX_VALUE / 2
                : max - (definition().limitsReadyOnly() ? available.messages() : totals.messages());
    }

    private long capacityBytes() {
        long max = definition().maxBytes();
        return max == 0
                ? Long.MAX_VALUE / 2
                : max - (definition().limitsReadyOnly() ? available.bytes() : totals.bytes());
    }

    /**
     * Drops or dead-letters the oldest messages while the queue is over a limit. Returns whether the budget ran out.
     * After false, the queue may still be over a limit: if its policy is to reject, no message is available, or its
     * dead-letter queue is full.
     */
    public boolean shrink(WorkBudget budget) {
        while (definition().overflow() != OverflowPolicy.REJECT && !hasCapacity(0, 0) && available.messages() > 0) {
            if (!budget.take(1)) {
                return true;
            }
            int count = available.isInPositionOrder()
                    ? available.countToFree(-capacityMessages(), -countedCapacityBytes())
                    : 1;
            if (definition().overflow() == OverflowPolicy.DROP_OLDEST) {
                totals.drop(available.take(count), DropReason.OVERFLOW);
                continue;
            }
            count = Math.min(count, subscription.deadLetterCapacity(available.loadNextToRemove()));
            if (count == 0) {
                break;
            }
            subscription.deadLetter(available.take(count), DeadLetterReason.OVERFLOW, DeliveryAttempts.NONE);
        }
        return false;
    }

    private void dropOldest(long messages, long bytes) {
        while (messages > capacityMessages() || bytes > capacityBytes()) {
            Run victim = available.take(available.countToFree(messages - capacityMessages(), bytes - capacityBytes()));
            totals.drop(victim, DropReason.OVERFLOW);
        }
    }

    /** Dead-letters the oldest messages until the amount fits or the dead-letter queue is full. It drops nothing. */
    private void deadLetterOldest(long messages, long bytes) {
        while (messages > capacityMessages() || bytes > capacityBytes()) {
            int wanted = available.countToFree(messages - capacityMessages(), bytes - capacityBytes());
            int count = Math.min(wanted, subscription.deadLetterCapacity(available.loadNextToRemove()));
            if (count == 0) {
                return;
            }
            subscription.deadLetter(available.take(count), DeadLetterReason.OVERFLOW, DeliveryAttempts.NONE);
        }
    }

    /**
     * Returns the number of messages, counted from the start of the run, that this queue would accept from another
     * queue. It would drop old messages for them if that is its policy, but would dead-letter none.
     */
    public int acceptableCount(Run run) {
        if (definition().overflow() != OverflowPolicy.DROP_OLDEST) {
            return fitting(run);
        }
        // Earlier messages of the run can be dropped for later ones. So all fit if one of their average size fits.
        long averageBytes = (run.bytes() + run.count() - 1) / run.count();
        boolean fits =
                capacityMessages() + available.messages() > 0 && capacityBytes() + available.bytes() >= averageBytes;
        return fits ? run.count() : 0;
    }

    /**
     * Drops the oldest messages for those from another queue, if that is the policy.
     *
     * @param run messages that {@link #acceptableCount} has accepted
     * @return the longest prefix of the run that can be added at once
     */
    public Run dropFor(Run run) {
        if (definition().overflow() != OverflowPolicy.DROP_OLDEST || leavesExcessToTicks()) {
            return run;
        }
        long max = Math.min(capacityMessages() + available.messages(), run.count());
        long maxBytes = capacityBytes() + available.bytes();
        int count = (int) (maxBytes >= run.bytes() ? max : Math.min(max, maxBytes * run.count() / run.bytes()));
        Run part = run.first(Math.max(1, count));
        dropOldest(part.count(), part.bytes());
        return part;
    }

    /** Returns how many messages from the start of the run fit without removing any, by their average size. */
    public int fitting(Run run) {
        return fitting(run, capacityMessages(), capacityBytes());
    }

    private static int fitting(Run run, long freeMessages, long freeBytes) {
        long bytes = Math.max(0, freeBytes);
        long byBytes = bytes >= run.bytes() ? run.count() : bytes * run.count() / run.bytes();
        return (int) Math.max(0, Math.min(run.count(), Math.min(freeMessages, byBytes)));
    }

    /**
     * As {@link #fitting(Run)}, but reserves capacity for the delayed messages if they would displace others when due.
     * That is so if only ready messages count, and the policy is not to reject.
     */
    public int fittingWithDelayed(Run run) {
        if (!definition().limitsReadyOnly() || definition().overflow() == OverflowPolicy.REJECT) {
            return fitting(run);
        }
        MessageLoad delayed = available.delayed();
        return fitting(run, capacityMessages() - delayed.messages(), capacityBytes() - delayed.bytes());
    }

    /** Returns how many more {@link NewRun#countedBytes} fit. */
    private long countedCapacityBytes() {
        return capacityBytes() + (definition().limitsBodiesOnly() ? available.overheadBytes() : 0);
    }

    /**
     * Estimates how many messages the queue would drop to get within the limits of another definition. Returns 0 unless
     * that definition drops the oldest messages.
     *
     * @param arriving messages to count as if they had already arrived
     * @param afterDelays whether to count as if all delayed messages were due
     */
    public long overflowingUnder(QueueDefinition other, MessageLoad arriving, boolean afterDelays) {
        MessageLoad availableLoad = new MessageLoad(available.messages(), available.bytes());
        if (afterDelays) {
            availableLoad = availableLoad.plus(available.delayed());
        }
        long messages = arriving.messages() + (other.limitsReadyOnly() ? availableLoad.messages() : totals.messages());
        long bytes = arriving.bytes() + (other.limitsReadyOnly() ? availableLoad.bytes() : totals.bytes());
        return Math.min(
                availableLoad.messages() + arriving.messages(),
                QueueSurvey.overflowing(
                        other.options(), messages, bytes - (other.limitsBodiesOnly() ? available.overheadBytes() : 0)));
    }
}
