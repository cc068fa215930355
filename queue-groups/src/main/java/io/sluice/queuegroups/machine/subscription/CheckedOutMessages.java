package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Creates and ends the leases of one subscription, and emits the deliveries. A dispatch checks messages <em>out</em> to
 * a subscriber; a settlement, an expiry or the subscriber's removal checks them <em>in</em>.
 *
 * <p>The leases themselves are in each {@link Subscriber}. This class updates all that depends on them: the
 * subscription's counts, the tenant's ledger and usage, the timeouts, and the order of keys.
 */
final class CheckedOutMessages {
    final SuspectTimeouts suspectTimeouts;
    /** Whether {@link DepartedConsumers} still has messages to requeue. Nothing is delivered meanwhile. */
    boolean requeuesDeparted;

    private final GroupContext context;
    private final QueueTotals totals;
    private final RedeliveryQueue redeliveries;
    private final DeadLetters deadLetters;
    private final AckTimeouts ackTimeouts;
    private long unacked;
    private int leaseCount;

    CheckedOutMessages(
            GroupContext context,
            QueueTotals totals,
            RedeliveryQueue redeliveries,
            DeadLetters deadLetters,
            AckTimeouts ackTimeouts) {
        this.context = context;
        this.totals = totals;
        this.redeliveries = redeliveries;
        this.deadLetters = deadLetters;
        this.ackTimeouts = ackTimeouts;
        this.suspectTimeouts = new SuspectTimeouts(context, totals);
    }

    /** Updates the consumer's ack timeout and suspect timeout after a delivery, a settlement, a detach or a resume. */
    void updateTimers(Subscriber subscriber) {
        ackTimeouts.update(subscriber);
        suspectTimeouts.update(subscriber);
    }

    /** Returns the number of checked-out messages, including those of pull receives and departed consumers. */
    long unacked() {
        return unacked;
    }

    int leaseCount() {
        return leaseCount;
    }

    /**
     * Delivers the run: checks it out to the subscriber, and emits the delivery. Also updates the consumer's timers and
     * sticky keys, and counts the delivery in the tenant's usage unless it is {@linkplain DeliveryAttempts#prepaid
     * prepaid}.
     *
     * @param before the history of the messages before this delivery
     */
    void deliver(Subscriber subscriber, Run run, DeliveryAttempts before) {
        ActivePull pull = subscriber.activePull();
        Lease lease = pull == null
                ? subscriber.checkOut(run, before.delivered(), Run.NEVER)
                : subscriber.checkOut(run, before.pulled(context.nowMs(), pull.visibility()), pull.endMs());
        count(subscriber, lease);
        redeliveries.stickyKeys().recordDelivery(run.key(), subscriber, context);
        if (!before.prepaid()) {
            context.shard().usage().countDelivered(context, totals.definition(), run);
        }
        emitDelivery(subscriber, lease, lease.firstTag() - 1, context::emit);
        updateTimers(subscriber);
    }

    private void count(Subscriber subscriber, Lease lease) {
        leaseCount++;
        unacked += lease.run().count();
        context.ledger().checkOut(lease.run().count());
        redeliveries.checkOut(lease, subscriber);
    }

    /**
     * Emits the delivery of a lease. For a {@linkplain PartTags part} of a merged consumer, it first emits
     * {@link SuspectTimeouts#describe} if the message is a suspect, or is the part's first and has unexcused failures.
     *
     * @param previousTag the tag of the delivery before it, by which the gateway detects a gap
     */
    private void emitDelivery(
            Subscriber subscriber, Lease lease, long previousTag, BiConsumer<ClientKey, Effect> emit) {
        Run run = lease.run();
        boolean firstAndFailed = lease.firstTag() == 1 && lease.attempts().unexcusedFailures() > 0;
        if (subscriber.isPart() && (firstAndFailed || lease.attempts().suspect())) {
            emit.accept(subscriber.client(), suspectTimeouts.describe(subscriber, lease));
        }
        emit.accept(
                subscriber.client(),
                new Effect.Deliver(
                        subscriber.client().sender(),
                        subscriber.epoch(),
                        previousTag,
                        lease.firstTag(),
                        run.count(),
                        lease.attempts().deliveries(),
                        totals.definition().queueId(),
                        run.publishedMs(),
                        run.index(),
                        run.ordinal(),
                        subscriber.settledFrames(),
                        run.bytes(),
                        deadLetters.describe(run),
                        totals.definition().offsetOf(run),
                        Math.min(lease.attempts().failures(), lease.attempts().deliveries() - 1),
                        run.failure()));
    }

    /** Repeats the deliveries of the unacked messages after the tag, under the same tags. */
    void resend(Subscriber subscriber, long lastTag) {
        context.shard().countTouchedRuns(subscriber.leaseCount());
        resend(subscriber, lastTag, ConsumerAsk.NO_TAG, context::emit);
    }

    /**
     * Repeats the deliveries after the tag without changing any state, for a gateway's request outside the log. Omits
     * the leases that begin after {@code upToTag}, but always sends the first one.
     */
    void resend(Subscriber subscriber, long lastTag, long upToTag, BiConsumer<ClientKey, Effect> emit) {
        long previousTag = lastTag;
        Lease next = subscriber.leaseOf(lastTag);
        for (Lease lease : subscriber.leases(next == null ? lastTag : next.firstTag(), Long.MAX_VALUE)) {
            if (lease.lastTag() > lastTag) {
                if (lease.firstTag() > upToTag && previousTag > lastTag) {
                    return;
                }
                int received = (int) Math.max(0, lastTag - lease.firstTag() + 1);
                emitDelivery(subscriber, received == 0 ? lease : lease.after(received), previousTag, emit);
                previousTag = lease.lastTag();
            }
        }
    }

    /** Repeats the deliveries of the leases that begin in the range of tags, for a repeated pull receive. */
    void repeat(Subscriber subscriber, long firstTag, long lastTag) {
        for (Lease lease : subscriber.leases(firstTag, lastTag)) {
            context.shard().countTouchedRuns(1);
            emitDelivery(subscriber, lease, lease.firstTag() - 1, context::emit);
        }
    }

    /** Sets the expiry of one message's lease, and returns whether the tag is checked out. */
    boolean extend(Subscriber subscriber, long tag, long endMs) {
        int before = subscriber.leaseCount();
        boolean leased = subscriber.extend(tag, endMs);
        leaseCount += subscriber.leaseCount() - before;
        return leased;
    }

    /** Calls {@link Subscriber#replace}, and updates the number of leases. */
    void replace(Subscriber subscriber, long firstTag, long lastTag, UnaryOperator<Lease> change) {
        int before = subscriber.leaseCount();
        subscriber.replace(firstTag, lastTag, lease -> {
            context.shard().countTouchedRuns(1);
            return change.apply(lease);
        });
        leaseCount += subscriber.leaseCount() - before;
    }

    /**
     * Ends the leases in a range of tags, and passes each to the action. A lease that reaches beyond the range is
     * split. The key of a lease stays in use until the action has run, so no later message of the key can overtake one
     * that the action requeues.
     *
     * @param action must requeue the messages or release their storage, which this method does not do
     */
    void checkIn(Subscriber subscriber, long firstTag, long lastTag, Consumer<Lease> action) {
        long from = firstTag;
        while (from <= lastTag) {
            int before = subscriber.leaseCount();
            Lease lease = subscriber.checkIn(from, lastTag);
            if (lease == null) {
                return;
            }
            updateTimers(subscriber);
            leaseCount += subscriber.leaseCount() - before;
            unacked -= lease.run().count();
            context.shard().countTouchedRuns(1);
            context.ledger().checkIn(lease.run().count());
            action.accept(lease);
            redeliveries.checkIn(lease);
            from = lease.lastTag() + 1;
        }
    }

    /** Ends the leases of a key that begin after the tag, as {@link #checkIn} does. */
    void checkInLaterOfKey(Subscriber subscriber, int key, long lastTag, Consumer<Lease> action) {
        for (Lease next = subscriber.nextOfKey(key, lastTag); next != null; next = subscriber.nextOfKey(key, lastTag)) {
            checkIn(subscriber, next.firstTag(), next.lastTag(), action);
        }
    }

    /** Calls {@link Subscriber#rewrite}, and updates the number of leases, since a relocation can split a run. */
    void relocate(Subscriber subscriber, Predicate<Run> selected, RunDeque.Rewriter rewriter) {
        int before = subscriber.leaseCount();
        subscriber.rewrite(selected, rewriter);
        leaseCount += subscriber.leaseCount() - before;
    }

    /** Adds the leases of a subscriber from a snapshot to all counts and indexes, and acquires their storage. */
    void restore(Subscriber subscriber) {
        for (Lease lease : subscriber.leases()) {
            totals.addStored(lease.run());
            count(subscriber, lease);
        }
    }
}
