package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.Storage;
import it.unimi.dsi.fastutil.ints.IntLinkedOpenHashSet;
import it.unimi.dsi.fastutil.ints.IntSet;
import it.unimi.dsi.fastutil.ints.IntSets;
import java.util.function.Consumer;

/**
 * Applies a settlement to a range of a subscriber's tags. It interprets the {@link ReturnReason}, ends the leases, and
 * keeps the messages of a key in order. {@link ReturnedMessages} then decides what happens to each lease's messages.
 *
 * <p>Messages that a client returns without rejecting them fail only if the queue {@linkplain
 * QueueDefinition#countsRequeuesAsFailures counts that}; otherwise they are released. If they fail, they are requeued
 * without a delay. For an attached consumer, these failures are excused (ADR 0204), except that of the first message of
 * the range with the reason {@link ReturnReason#NOT_REJECTED}. With {@link ReturnReason#LEAVING}, messages fail in
 * every queue. Earlier format versions lack some of these rules.
 */
final class Settlements {
    private Settlements() {}

    /**
     * Applies the settlement. The caller must then pass the subscriber to {@link Dispatcher#markReady}.
     *
     * @return the number of messages that are no longer checked out
     */
    static long apply(SubscriptionParts parts, Subscriber subscriber, Settlement settlement) {
        ShardContext shard = parts.context().shard();
        QueueDefinition queue = parts.totals().definition();
        ReturnReason reason = settlement.reason();
        if (reason == ReturnReason.LEAVING && shard.has(FormatFeature.EXCUSED_FAILURES)) {
            ReturnReason counted = queue.countsRequeuesAsFailures() ? ReturnReason.NOT_REJECTED : ReturnReason.NONE;
            return apply(parts, subscriber, withoutDelay(settlement, settlement.outcome(), counted));
        }
        boolean notRejected = (reason == ReturnReason.NOT_REJECTED || reason == ReturnReason.BEHIND)
                && settlement.outcome() == Outcome.REQUEUE
                && shard.has(FormatFeature.SUSPECT_TRIALS);
        ReturnedMessages returned = parts.returned();
        if (!notRejected) {
            return checkIn(
                    parts,
                    subscriber,
                    settlement,
                    lease -> returned.settle(lease, settlement.outcome(), reason, settlement.delayMs()));
        }
        if (!queue.countsRequeuesAsFailures()) {
            return apply(parts, subscriber, withoutDelay(settlement, Outcome.RELEASE, ReturnReason.NONE));
        }
        if (subscriber.firstTimedTag() > 0 && shard.has(FormatFeature.EXCUSED_FAILURES)) {
            long oldestTag =
                    reason == ReturnReason.BEHIND ? 0 : Math.max(settlement.firstTag(), subscriber.firstLeasedTag());
            return checkIn(
                    parts,
                    subscriber,
                    settlement,
                    lease -> returned.requeueUnrejected(lease, lease.firstTag() == oldestTag));
        }
        return checkIn(parts, subscriber, settlement, lease -> returned.settle(lease, Outcome.REQUEUE, 0));
    }

    /**
     * Like {@link #apply}, for a nack with a reason. Each of its first {@link FailureReasons#MAX_MESSAGES} messages
     * becomes a run of its own, and gets the reason in place of its earlier one. Only a plain requeue or a discard can
     * have a reason; any other settlement ignores it.
     */
    static long applyWithReason(
            SubscriptionParts parts, Subscriber subscriber, Settlement settlement, FailureRef failure) {
        Outcome outcome = settlement.outcome();
        if (outcome == Outcome.ACK || outcome == Outcome.RELEASE || settlement.reason() != ReturnReason.NONE) {
            return apply(parts, subscriber, settlement);
        }
        Storage ledger = parts.context().ledger();
        int[] leftCount = {FailureReasons.MAX_MESSAGES};
        return checkIn(parts, subscriber, settlement, lease -> {
            int count = Math.min(leftCount[0], lease.run().count());
            leftCount[0] -= count;
            parts.context().shard().countTouchedRuns(count);
            for (int i = 0; i < count; i++) {
                Run failed = lease.run().part(i, 1).withFailure(failure);
                failed.visitFailure(ledger::acquire);
                lease.run().visitFailure(ledger::release);
                parts.returned().settle(lease.piece(i, failed), outcome, settlement.delayMs());
            }
            if (count < lease.run().count()) {
                parts.returned().settle(lease.after(count), outcome, settlement.delayMs());
            }
        });
    }

    private static Settlement withoutDelay(Settlement tags, Outcome outcome, ReturnReason reason) {
        return new Settlement(outcome, reason, /* delayMs= */ 0, tags.firstTag(), tags.lastTag());
    }

    /**
     * Ends the leases of the settlement's tags, and passes each to the action. If the outcome requeues messages with a
     * key, also requeues the subscriber's later messages of that key, without a failure. That does not happen with
     * sticky keys or a visibility timeout.
     *
     * @return the number of checked-in messages, including those later ones
     */
    private static long checkIn(
            SubscriptionParts parts, Subscriber subscriber, Settlement settlement, Consumer<Lease> action) {
        CheckedOutMessages checkedOut = parts.checkedOut();
        long unackedBefore = checkedOut.unacked();
        boolean requeues = settlement.outcome().requeues();
        IntSet requeuedKeys = requeues ? new IntLinkedOpenHashSet() : IntSets.EMPTY_SET;
        checkedOut.checkIn(subscriber, settlement.firstTag(), settlement.lastTag(), lease -> {
            action.accept(lease);
            if (lease.run().key() != 0
                    && requeues
                    && !subscriber.hasStickyKeys
                    && !lease.attempts().visibility()) {
                requeuedKeys.add(lease.run().key());
            }
        });
        // A later message of a key must not be processed before a requeued one, so the later ones are requeued too. The
        // client assumes that this happens, so it must also happen if the earlier message has left the queue.
        ReturnedMessages returned = parts.returned();
        requeuedKeys.forEach(key -> checkedOut.checkInLaterOfKey(
                subscriber, key, settlement.lastTag(), later -> returned.settle(later, Outcome.RELEASE, 0)));
        return unackedBefore - checkedOut.unacked();
    }
}
