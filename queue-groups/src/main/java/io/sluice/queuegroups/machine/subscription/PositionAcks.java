package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.ShardEvent.AckedElsewhere;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.store.PositionRanges;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.List;

/**
 * Acks the unsettled messages of a subscription by their positions instead of their tags. No index finds a lease by its
 * position, so it looks at all leases. An instance lives during one call.
 */
record PositionAcks(
        Subscription subscription, GroupContext context, QueueTotals totals, CheckedOutMessages checkedOut) {
    /** Returns the number of messages that were checked out or waited. */
    long ack(PositionRanges positions) {
        long count = ackWaiting(positions);
        context.shard().usage().countAcked(context, totals.definition(), count);
        for (Subscriber holder : List.copyOf(subscription.leaseHolders())) {
            for (AckedElsewhere span : spansOf(holder, positions)) {
                ackCheckedOut(holder, span);
                count += span.count();
            }
        }
        return count;
    }

    private long ackWaiting(PositionRanges positions) {
        RedeliveryQueue queue = subscription.redeliveries();
        long count = 0;
        WaitingRun waiting = queue.atOrAfter(positions.firstFrom(0));
        while (waiting != null) {
            Run run = waiting.run();
            long start = positions.firstFrom(run.position());
            long end = start;
            if (start < run.endPosition()) {
                end = Math.min(run.endPosition(), positions.firstMissingFrom(start));
                release(waiting, (int) (start - run.position()), (int) (end - start));
                count += end - start;
            }
            context.shard().countTouchedRuns(1);
            waiting = queue.atOrAfter(end);
        }
        return count;
    }

    /** Releases a part of a waiting run. The messages around that part continue to wait. */
    private void release(WaitingRun waiting, int skipped, int count) {
        RedeliveryQueue queue = subscription.redeliveries();
        queue.remove(waiting);
        if (skipped > 0) {
            queue.add(new WaitingRun(waiting.run().first(skipped), waiting.attempts(), waiting.notBeforeMs()));
        }
        WaitingRun rest = waiting.after(skipped);
        if (count < rest.run().count()) {
            queue.add(rest.after(count));
        }
        totals.release(rest.run().first(count));
    }

    /** Returns the subscriber's messages at those positions, joined where tags and positions are consecutive. */
    private static List<AckedElsewhere> spansOf(Subscriber holder, PositionRanges positions) {
        List<AckedElsewhere> spans = new ArrayList<>();
        for (Lease lease : holder.leases()) {
            Run run = lease.run();
            long start = positions.firstFrom(run.position());
            while (start < run.endPosition()) {
                long end = Math.min(run.endPosition(), positions.firstMissingFrom(start));
                long tag = lease.firstTag() + start - run.position();
                AckedElsewhere last = spans.isEmpty() ? null : spans.getLast();
                int joined = last != null
                                && last.firstTag() + last.count() == tag
                                && last.firstOffset() + last.count() == start
                        ? spans.removeLast().count()
                        : 0;
                spans.add(new AckedElsewhere(
                        holder.client().sender(),
                        holder.epoch(),
                        tag - joined,
                        start - joined,
                        joined + (int) (end - start)));
                start = positions.firstFrom(end);
            }
        }
        return spans;
    }

    private void ackCheckedOut(Subscriber holder, AckedElsewhere span) {
        long lastTag = span.firstTag() + span.count() - 1;
        boolean isConsumer = holder.equals(subscription.find(holder.client()));
        if (isConsumer || holder.attached()) {
            subscription.settle(holder, new Settlement(Outcome.ACK, /* delayMs= */ 0, span.firstTag(), lastTag));
        } else {
            // A departed consumer must not become ready again.
            checkedOut.checkIn(holder, span.firstTag(), lastTag, lease -> totals.release(lease.run()));
            context.shard().usage().countAcked(context, totals.definition(), span.count());
        }
        if (isConsumer && holder.attached()) {
            context.emit(holder.client(), span);
        }
    }
}
