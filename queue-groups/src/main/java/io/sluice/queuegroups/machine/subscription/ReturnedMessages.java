package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.Run;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to messages whose checkout has ended: their storage is released, or they are dropped, requeued
 * or dead-lettered. In ticks, it also expires the messages of the {@link RedeliveryQueue}, and retries dead-lettering.
 * Dropping an expired message passes it to the queue's dead-letter exchange, if there is one.
 *
 * <p>This class never drops a message because it has failed too often. The message goes to its queue's dead-letter
 * queue or exchange. Without either, it goes to the group's default dead-letter queue, except with {@code poison=stay}.
 * If none accepts it, it stays in its queue. A message that a consumer discards is dropped, though, if the queue has no
 * dead-letter queue or exchange for it.
 */
final class ReturnedMessages {
    private final long subscriptionId;
    private final GroupContext context;
    private final QueueTotals totals;
    private final RedeliveryQueue redeliveries;
    private final DeadLetters deadLetters;

    ReturnedMessages(
            long subscriptionId,
            GroupContext context,
            QueueTotals totals,
            RedeliveryQueue redeliveries,
            DeadLetters deadLetters) {
        this.subscriptionId = subscriptionId;
        this.context = context;
        this.totals = totals;
        this.redeliveries = redeliveries;
        this.deadLetters = deadLetters;
    }

    /** Applies an outcome that has no {@link ReturnReason}. */
    void settle(Lease lease, Outcome outcome, long delayMs) {
        settle(lease, outcome, ReturnReason.NONE, delayMs);
    }

    /**
     * Applies the outcome to the messages of a lease that has ended. Whatever the outcome, a superseded value of a
     * state queue is removed like an acked one. Messages that have expired are dropped instead of requeued. Even a
     * {@code RELEASE} dead-letters exhausted messages, if the queue now has a dead-letter queue or exchange.
     *
     * @param reason matters only for {@code RELEASE}: {@code POSTPONED} delays the messages by the ack timeout, and
     *     {@code UNSENT} undoes their delivery
     * @param delayMs only for {@code REQUEUE}; negative for the queue's back-off, or for no delay after a visibility
     *     timeout
     */
    void settle(Lease lease, Outcome outcome, ReturnReason reason, long delayMs) {
        Run run = lease.run();
        if (outcome == Outcome.ACK || totals.supersede(run)) {
            totals.release(run);
        } else if (outcome == Outcome.DISCARD) {
            discard(lease);
        } else if (outcome == Outcome.REQUEUE && lease.attempts().visibility()) {
            // The receiver can still delete the message, so the limit of failures is checked only when the message is
            // about to be delivered again.
            fail(run, lease.attempts().failed(Integer.MAX_VALUE), Math.max(0, delayMs), false);
        } else if (outcome == Outcome.REQUEUE) {
            fail(run, lease.attempts().failed(totals.definition().maxDeliveries()), delayMs, false);
        } else if (totals.expired(run, context.nowMs())) {
            totals.drop(run, DropReason.EXPIRED);
        } else if (lease.attempts().exhausted() && canDeadLetter(run)) {
            // The queue got its dead-letter queue while the message was checked out.
            deadLetterOrRequeue(run, lease.attempts(), 0);
        } else if (reason == ReturnReason.POSTPONED && context.shard().has(FormatFeature.GATEWAY_ACK_TIMEOUTS)) {
            requeue(run, lease.attempts(), totals.definition().ackTimeoutMs());
        } else {
            DeliveryAttempts attempts =
                    isUnsent(outcome, reason) ? lease.attempts().unsent() : lease.attempts();
            redeliveries.add(new WaitingRun(totals.order().apply(run, context.shard()), attempts, 0));
        }
    }

    private boolean isUnsent(Outcome outcome, ReturnReason reason) {
        return reason == ReturnReason.UNSENT
                && outcome == Outcome.RELEASE
                && context.shard().has(FormatFeature.PARTITIONS);
    }

    /**
     * Returns the reason with which the messages of a cancelled pull receive are requeued. In a partitioned queue, a
     * receive asks several partitions and cancels all responses but one, so these must not count as deliveries. With
     * one partition, the delivery counts.
     */
    ReturnReason reasonOfCancel() {
        return totals.definition().partitions() > 1 ? ReturnReason.UNSENT : ReturnReason.NONE;
    }

    /**
     * Acks or delays a message whose lease has ended, and returns whether that succeeded. The receiver was too slow,
     * but no other client has the message now. So its ack still counts, and it can still get more time.
     *
     * <p>This fails unless {@link #findSettleable} finds the message. In particular, a message with a key may have to
     * wait for others.
     *
     * @param outcome {@code ACK}, {@code REQUEUE} with a delay that is not negative, or null to extend; all else fails
     * @param delayMs how long from now the message stays undeliverable, unless it is acked
     */
    boolean settleLate(long position, @Nullable Outcome outcome, long delayMs) {
        boolean delays = outcome == null || outcome == Outcome.REQUEUE && delayMs >= 0;
        WaitingRun found = delays || outcome == Outcome.ACK ? findSettleable(position) : null;
        if (found == null) {
            return false;
        }
        WaitingRun waiting = takeSingle(found, position);
        context.shard().countTouchedRuns(1);
        if (delays) {
            requeue(waiting.run(), waiting.attempts(), delayMs);
        } else {
            totals.release(waiting.run());
            context.shard().usage().countAcked(context, totals.definition(), 1);
        }
        return true;
    }

    /**
     * Returns whether the delivered message at that position has left an SQS FIFO queue: it neither waits nor is
     * checked out again. Only a message with a key is {@linkplain VisibilityIndex#isRedelivered recognized as checked
     * out}. Returns false for all other queues.
     */
    boolean hasLeftFifoQueue(long position) {
        return totals.definition().isSqsFifo()
                && redeliveries.at(position) == null
                && !redeliveries.visibility().isRedelivered(position);
    }

    /**
     * Returns the waiting run at that position if its former receiver may still settle it; otherwise null. The run must
     * have no key or be hidden in an SQS FIFO queue, and must be neither expired nor waiting for the dead-letter queue.
     */
    @Nullable
    WaitingRun findSettleable(long position) {
        WaitingRun found = redeliveries.at(position);
        return found == null
                        || found.run().key() != 0
                                && !(totals.definition().isSqsFifo() && found.isHiddenAt(context.nowMs()))
                        || totals.expired(found.run(), context.nowMs())
                        || found.attempts().awaitsDeadLetter()
                ? null
                : found;
    }

    /** Removes the one message at the position from the redelivery queue, and leaves the rest of its run there. */
    private WaitingRun takeSingle(WaitingRun found, long position) {
        redeliveries.remove(found);
        int before = (int) (position - found.position());
        if (before > 0) {
            redeliveries.add(new WaitingRun(found.run().first(before), found.attempts(), found.notBeforeMs()));
        }
        WaitingRun rest = before == 0 ? found : found.after(before);
        if (rest.run().count() > 1) {
            redeliveries.add(rest.after(1));
        }
        return new WaitingRun(rest.run().first(1), rest.attempts(), rest.notBeforeMs());
    }

    boolean isSqsFifo() {
        return totals.definition().isSqsFifo();
    }

    long subscriptionId() {
        return subscriptionId;
    }

    void purge(Lease lease) {
        totals.drop(lease.run(), DropReason.PURGED);
    }

    /**
     * Dead-letters the messages of a discarded lease; they wait in the redelivery queue if the dead-letter queue is
     * full. Drops them unless {@link #canDeadLetter}, and never uses the group's default dead-letter queue.
     */
    private void discard(Lease lease) {
        if (canDeadLetter(lease.run())) {
            int max = totals.definition().maxDeliveries();
            deadLetterOrRequeue(lease.run(), lease.attempts().discarded(max), 0);
        } else {
            totals.drop(lease.run(), DropReason.DISCARDED);
        }
    }

    /**
     * Returns the attempts of messages that have failed behind an older message of their consumer. Such a failure never
     * exhausts them, and marks them as suspects.
     */
    DeliveryAttempts failedBehindOlder(Lease lease) {
        return context.shard().has(FormatFeature.EXCUSED_FAILURES)
                ? lease.attempts().excusedFailure()
                : lease.attempts().lost(Integer.MAX_VALUE);
    }

    /**
     * Counts a failure for messages that their client returned together with all its others, whether it had started
     * them or not, and requeues them without a delay. Only the failure of the client's oldest message can exhaust the
     * attempts, and so dead-letter it. None becomes a suspect.
     *
     * @param oldest whether the lease begins with the client's oldest message
     */
    void requeueUnrejected(Lease lease, boolean oldest) {
        if (oldest && lease.run().count() > 1) {
            requeueUnrejected(lease.first(1), true);
            requeueUnrejected(lease.after(1), false);
        } else if (totals.supersede(lease.run())) {
            totals.release(lease.run());
        } else {
            DeliveryAttempts failed =
                    oldest ? lease.attempts().lost(totals.definition().maxDeliveries()) : failedBehindOlder(lease);
            fail(lease.run(), failed.notSuspect(), /* delayMs= */ 0, /* forcesDeadLetter= */ false);
        }
    }

    /**
     * Requeues messages whose consumer was lost, with the queue's back-off, or dead-letters them if they are exhausted.
     * Removes expired and superseded ones instead. They become suspects if they have at most one attempt left.
     *
     * @param lost their attempts, including this failure
     * @param suspectsEnd a run that begins before this position becomes suspect even if it has more attempts left
     * @param forcesDeadLetter whether to ignore {@code poison=stay}, which keeps exhausted messages out of the group's
     *     default dead-letter queue
     */
    void failAfterLoss(Run run, DeliveryAttempts lost, long suspectsEnd, boolean forcesDeadLetter) {
        boolean suspect = run.position() < suspectsEnd
                || lost.failures() + 1 >= totals.definition().maxDeliveries();
        if (totals.supersede(run)) {
            totals.release(run);
        } else {
            fail(run, suspect ? lost : lost.notSuspect(), Nack.QUEUE_BACKOFF, forcesDeadLetter);
        }
    }

    /**
     * Requeues failed messages after their delay. If their attempts are exhausted, tries to dead-letter them instead,
     * as the class comment describes. Drops them if they have expired.
     *
     * @param delayMs negative for the queue's back-off
     * @param forcesDeadLetter see {@link #failAfterLoss}
     */
    private void fail(Run run, DeliveryAttempts attempts, long delayMs, boolean forcesDeadLetter) {
        long waitMs = delayMs >= 0 ? delayMs : totals.definition().backOffMs(attempts.failures());
        if (totals.expired(run, context.nowMs())) {
            totals.drop(run, DropReason.EXPIRED);
        } else if (!attempts.exhausted()) {
            requeue(run, attempts, waitMs);
        } else if (!forcesDeadLetter && totals.definition().keepsPoison() || !deadLetterToDefault(run, attempts)) {
            deadLetterOrRequeue(run, attempts, waitMs);
        }
    }

    /**
     * Moves the run to the group's default dead-letter queue, and creates that queue if it is missing. Returns false if
     * this queue has a dead-letter queue or exchange for the run, is the default one itself, or if the default one
     * cannot take the whole run.
     */
    private boolean deadLetterToDefault(Run run, DeliveryAttempts attempts) {
        long queueId = canDeadLetter(run) ? 0 : deadLetters.findOrCreateDefaultQueue();
        if (queueId == totals.definition().queueId() || deadLetters.capacity(queueId, run) < run.count()) {
            return false;
        }
        deadLetterTo(queueId, run, attempts.deadLetterReason(), attempts);
        return true;
    }

    /**
     * Dead-letters as many messages of the run as the dead-letter queue accepts, and requeues the rest with a back-off.
     * The rest waits for capacity if there is a dead-letter queue, and is otherwise delivered again.
     */
    private void deadLetterOrRequeue(Run run, DeliveryAttempts attempts, long waitMs) {
        int moved = deadLetterCapacity(run);
        if (moved > 0) {
            deadLetter(run.first(moved), attempts.deadLetterReason(), attempts);
        }
        if (moved == run.count()) {
            return;
        }
        Run rest = moved == 0 ? run : run.after(moved);
        boolean waitsForCapacity = canDeadLetter(run);
        totals.countRefusedDeadLetters(waitsForCapacity ? rest.count() : 0);
        DeliveryAttempts newAttempts = waitsForCapacity ? attempts.deadLetterRefused() : attempts;
        requeue(rest, newAttempts, Math.max(waitMs, totals.definition().exhaustedBackOffMs(newAttempts.failures())));
    }

    /**
     * Adds the run to the redelivery queue with a delay. First makes the runs there deliverable whose delay has ended.
     */
    private void requeue(Run run, DeliveryAttempts attempts, long waitMs) {
        long notBeforeMs = waitMs >= Run.NEVER - context.nowMs() ? Run.NEVER - 1 : context.nowMs() + waitMs;
        redeliveries.promoteDue(context.nowMs());
        redeliveries.add(new WaitingRun(totals.order().apply(run, context.shard()), attempts, notBeforeMs));
    }

    /**
     * Returns whether the run has had its last visibility timeout, so that it is dead-lettered instead of delivered.
     * Returns false if the run cannot be dead-lettered; it is then delivered again.
     */
    boolean hadLastVisibilityTimeout(WaitingRun waiting) {
        return waiting.attempts().visibility()
                && waiting.attempts().failures() >= totals.definition().maxDeliveries()
                && canDeadLetter(waiting.run());
    }

    /** Removes the run from the redelivery queue and dead-letters it. What finds no capacity waits there again. */
    void deadLetterAfterLastTimeout(WaitingRun waiting) {
        redeliveries.remove(waiting);
        deadLetterOrRequeue(waiting.run(), waiting.attempts().asExhausted(), 0);
    }

    /**
     * Returns whether the queue has a dead-letter queue or exchange to which the run may go.
     *
     * <p>In format version 1, a message is dead-lettered at most once. Later versions allow chains, but a message
     * cannot circle by itself: each move needs a client's failure or publish, and an arriving dead letter never pushes
     * another message out to a further queue.
     */
    private boolean canDeadLetter(Run run) {
        return (!run.isDeadLetter() || context.shard().has(FormatFeature.DEAD_LETTER_CHAINS))
                && totals.definition().hasDeadLetterDestination();
    }

    /**
     * Returns how many messages from the start of the run the dead-letter queue would accept: all if the queue has a
     * dead-letter exchange, and 0 if it has neither. The group's default dead-letter queue is not considered.
     */
    int deadLetterCapacity(Run run) {
        if (totals.definition().hasDeadLetterExchange()) {
            return run.count();
        }
        return canDeadLetter(run) ? deadLetters.capacity(totals.definition().deadLetterQueueId(), run) : 0;
    }

    /**
     * Dead-letters a run that the caller has already removed from the queue. The caller must have checked
     * {@link #deadLetterCapacity}.
     */
    void deadLetter(Run run, DeadLetterReason reason, DeliveryAttempts attempts) {
        if (totals.definition().hasDeadLetterExchange()) {
            totals.deadLetterToExchange(run, reason);
        } else {
            deadLetterTo(totals.definition().deadLetterQueueId(), run, reason, attempts);
        }
    }

    private void deadLetterTo(long queueId, Run run, DeadLetterReason reason, DeliveryAttempts attempts) {
        DeadLetterOrigin origin =
                attempts.deadLetterOrigin(totals.definition().queueId(), subscriptionId, reason, context.nowMs());
        DeadLetterOrigin earlier = run.origin();
        if (earlier != null && attempts.visibility()) {
            origin = origin.includingEarlier(earlier);
        }
        deadLetters.accept(queueId, run.withOrigin(origin));
        totals.transferDeadLetters(run, reason);
    }

    /**
     * Retries the exhausted messages after the dead-letter queue was changed or removed. They go to the new one, or to
     * consumers again after a back-off. If they are too many for one command, ticks continue. Remaining messages that
     * waited for an earlier dead-letter queue try the new one when their back-off ends.
     */
    void deadLetterQueueChanged() {
        redeliveries.deadLetterCandidates(Dispatcher.MAX_STEPS).forEach(this::retryAfterChange);
    }

    private void retryAfterChange(WaitingRun waiting) {
        redeliveries.remove(waiting);
        deadLetterOrRequeue(waiting.run(), waiting.attempts().notAwaitingDeadLetter(), 0);
    }

    /**
     * Returns the first run that still waits for a removed dead-letter queue, or that was exhausted without one and can
     * go to the new one. Returns null if there is none.
     */
    private @Nullable WaitingRun firstAffectedByChange() {
        return totals.definition().hasDeadLetterDestination()
                ? redeliveries.firstExhausted()
                : redeliveries.firstDueForDeadLetter(Run.NEVER);
    }

    /** Drops expired messages from the redelivery queue, within the budget. */
    void expire(WorkBudget budget) {
        WaitingRun waiting = redeliveries.firstExpiring();
        while (waiting != null && totals.expired(waiting.run(), context.nowMs()) && budget.take(1)) {
            redeliveries.remove(waiting);
            totals.drop(waiting.run(), DropReason.EXPIRED);
            waiting = redeliveries.firstExpiring();
        }
    }

    /**
     * Drops expired messages, continues after a change of the dead-letter queue, and retries the dead-lettering that is
     * due, all within the budget.
     */
    void sweep(WorkBudget budget) {
        expire(budget);
        WaitingRun changed = firstAffectedByChange();
        while (changed != null && budget.take(1)) {
            retryAfterChange(changed);
            changed = firstAffectedByChange();
        }
        WaitingRun dead = redeliveries.firstDueForDeadLetter(context.nowMs());
        while (dead != null && budget.take(1)) {
            redeliveries.remove(dead);
            deadLetterOrRequeue(dead.run(), dead.attempts(), 0);
            dead = redeliveries.firstDueForDeadLetter(context.nowMs());
        }
    }

    /**
     * Returns when a delay, a back-off or a TTL in the redelivery queue ends next, or {@link Run#NEVER}. Returns the
     * present time while a change of the dead-letter queue is unfinished.
     */
    long nextDueMs() {
        long hiddenMs =
                totals.definition().isSqsFifo() ? redeliveries.visibility().nextDueMs() : Run.NEVER;
        long dueMs = firstAffectedByChange() == null ? hiddenMs : context.nowMs();
        return Math.min(dueMs, Math.min(redeliveries.nextDueMs(), redeliveries.nextExpiryMs()));
    }
}
