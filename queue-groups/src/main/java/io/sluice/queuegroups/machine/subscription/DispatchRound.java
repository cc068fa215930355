package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.MessageSource;
import io.sluice.queuegroups.machine.store.ReadyRuns;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One dispatch of a subscription: assigns messages to clients until the messages, the credit or the steps run out. An
 * instance lives only during one call of the {@link Dispatcher}.
 *
 * <p>Clients are served in this order:
 *
 * <ol>
 *   <li>clients with a selector, by {@link SelectiveDelivery};
 *   <li>pull receives, each of which gets one response, after which its client must ask again;
 *   <li>consumers that can take a suspect, by {@link SuspectDelivery};
 *   <li>all ready consumers, by priority and then round robin, each for one <em>slice</em> of messages at a time.
 * </ol>
 *
 * <p>If consumers have priorities, those with a selector are served in the last stage; see {@link #serveByPriority}.
 *
 * <p>Requeued messages go before <em>fresh</em> ones, which come from the {@link MessageSource} and were never
 * delivered. In a queue with lanes, that holds within each lane. Expired messages are dropped, or go to the queue's
 * dead-letter exchange if it has one. A <em>step</em> is the work for about one run.
 */
final class DispatchRound {
    /**
     * The maximum number of messages in a consumer's slice while other consumers are ready. The waiting messages of one
     * key may extend a slice; see {@link #deliverWaiting}.
     */
    private static final int MAX_SLICE = 256;

    /**
     * How many positions a pull receive of an SQS FIFO queue looks ahead to group messages by key. The look-ahead also
     * leaves this many steps for the deliveries.
     */
    private static final int LOOKAHEAD = 256;

    /** How many consumers one dispatch checks for their share at the limit of unsettled runs. */
    private static final int MAX_SHARE_VISITS = 64;

    private final Dispatcher dispatcher;
    private final SubscriptionParts parts;
    private final GroupContext context;
    private final QueueTotals totals;
    private final RedeliveryQueue redeliveries;
    private final CheckedOutMessages checkedOut;
    private final ReturnedMessages returnedMessages;
    private final ReadyConsumers readyConsumers;
    private final SuspectDelivery suspects;
    private final UnsettledRunLimit runLimit;
    private final SelectorFilter selectorFilter;
    private final MessageSource source;
    /** Null if the subscription never had a pull receive. */
    private final @Nullable Pulls pulls;

    /** Whether the source counts as empty in this round. See {@link Dispatcher#dispatchWaiting}. */
    private final boolean skipsSource;

    /** The requeued run that {@link #advanceToNext} chose; null if the source's first run goes next. */
    private @Nullable WaitingRun nextRequeued;

    /** The scans that the consumers being served must wait for; null unless {@link #serveByPriority} runs. */
    private @Nullable PendingScans higherScans;

    private int stepsLeft;
    /** Whether work is left for a tick. It starts with the result of the previous round. */
    private boolean pending;

    DispatchRound(
            Dispatcher dispatcher,
            SubscriptionParts parts,
            MessageSource source,
            @Nullable Pulls pulls,
            int steps,
            boolean skipsSource) {
        this.dispatcher = dispatcher;
        this.parts = parts;
        this.context = parts.context();
        this.totals = parts.totals();
        this.redeliveries = parts.redeliveries();
        this.checkedOut = parts.checkedOut();
        this.returnedMessages = parts.returned();
        this.readyConsumers = dispatcher.readyConsumers;
        this.suspects = dispatcher.suspects;
        this.runLimit = dispatcher.runLimit();
        this.selectorFilter = dispatcher.selectorFilter();
        this.source = source;
        this.pulls = pulls;
        this.skipsSource = skipsSource;
        this.stepsLeft = steps;
        this.pending = dispatcher.isPending();
    }

    /** Performs the dispatch. Afterwards {@link #stepsLeft} and {@link #isPending} have its results. */
    void run() {
        if (pulls != null) {
            pulls.expirePausedWaits();
        }
        if (dispatcher.anyPullWaits()) {
            deliverAndEndWaits();
        } else {
            deliver();
        }
    }

    int stepsLeft() {
        return stepsLeft;
    }

    boolean isPending() {
        return pending;
    }

    /**
     * Delivers while pull receives wait, and sends empty responses to those whose wait is over. A request gets no
     * messages after the end of its wait, unless the wait ended while a dispatch or a selector scan was unfinished.
     */
    private void deliverAndEndWaits() {
        Pulls requests = Objects.requireNonNull(pulls);
        if (!pending && !selectorFilter.isStalled()) {
            requests.expireWaits(context.nowMs() - 1);
        }
        deliver();
        pending |= source.isSearching() && requests.anyWaits();
        if (!pending) {
            requests.expireWaits(dispatcher.isPaused() ? context.nowMs() : selectorFilter.scannedUntilMs(source));
        }
    }

    /**
     * Serves all clients, in the order that the class comment gives. Serves none while the subscription is {@linkplain
     * Dispatcher#isPaused paused}, or if dropping expired messages takes all steps.
     */
    private void deliver() {
        redeliveries.promoteDue(context.nowMs());
        boolean paused = dispatcher.isPaused();
        boolean hasDemand = dispatcher.hasDemand() || suspects.isDraining();
        pending = !paused && hasDemand && !expireWaiting();
        if (pending || paused) {
            return;
        }
        boolean ranked = dispatcher.ranksSelectors();
        if (selectorFilter.hasDemand()) {
            int left = selectorFilter.serve(source, runLimit, pulls, dispatcher::deliversOneAtATime, stepsLeft, ranked);
            stepsLeft = Math.max(0, left);
            pending = stepsLeft == 0;
        }
        if (pulls != null) {
            servePulls(pulls);
        }
        suspects.serve();
        if (ranked) {
            serveByPriority();
        }
        serveConsumers(Integer.MIN_VALUE);
        if (!readyConsumers.isEmpty() && !source.isEmpty() && runLimit.isReached() && runLimit.servesShares()) {
            serveShares();
        }
        if (redeliveries.blocksSource()) {
            // In strict order, a suspect becomes deliverable only when the runs before it have left.
            suspects.serve();
        }
        pending |= skipsSource && dispatcher.hasDemand();
    }

    /**
     * Serves the consumers that are below their share at the limit of unsettled runs, even behind one that is not.
     * Later dispatches continue with further consumers.
     */
    private void serveShares() {
        List<Subscriber> visited = new ArrayList<>();
        while (!readyConsumers.isEmpty() && visited.size() < MAX_SHARE_VISITS) {
            visited.add(readyConsumers.removeFirst());
        }
        for (Subscriber subscriber : visited) {
            if (subscriber.hasCredit() && !runLimit.isReachedFor(subscriber)) {
                serve(subscriber, MAX_SLICE);
            }
            dispatcher.markReady(subscriber);
        }
    }

    /** Serves the consumers without a selector that have at least that priority. */
    private void serveConsumers(long minPriority) {
        while (!readyConsumers.isEmpty()
                && readyConsumers.getFirst().priority() >= minPriority
                && advanceToNext(readyConsumers.getFirst())) {
            Subscriber subscriber = readyConsumers.removeFirst();
            if (subscriber.hasCredit()) {
                serve(subscriber, sliceSize(readyConsumers.countPeersOf(subscriber)));
                dispatcher.markReady(subscriber);
            }
        }
    }

    /**
     * Serves the consumers with selectors by descending priority, and between them the other consumers. At the same
     * priority, those with a selector go first. A group that still has credit afterwards withholds its unscanned
     * messages from all lower priorities.
     */
    private void serveByPriority() {
        PendingScans scans = selectorFilter.newPendingScans((ReadyRuns) source);
        higherScans = scans;
        TreeMap<Integer, List<SelectorGroup>> unserved = new TreeMap<>();
        selectorFilter.groups().forEach(group -> enqueue(group, unserved));
        while (!unserved.isEmpty() && stepsLeft > 0) {
            int priority = unserved.lastKey();
            List<SelectorGroup> groups = unserved.pollLastEntry().getValue();
            serveConsumers(priority + 1L);
            var delivery = new SelectiveDelivery(parts, runLimit, dispatcher::deliversOneAtATime, stepsLeft);
            delivery.restrictTo(priority, scans);
            groups.forEach(group -> delivery.serve(group, (ReadyRuns) source));
            stepsLeft = Math.max(0, selectorFilter.finish(delivery));
            serveConsumers(priority);
            for (SelectorGroup group : groups) {
                Subscriber first = group.skipToFirstWithCredit();
                if (first != null && first.priority() >= priority) {
                    scans.add(group);
                } else {
                    enqueue(group, unserved);
                }
            }
        }
        pending |= stepsLeft == 0;
    }

    /** Adds the group under the highest priority of its consumers with credit, if it has any. */
    private static void enqueue(SelectorGroup group, Map<Integer, List<SelectorGroup>> unserved) {
        Subscriber first = group.skipToFirstWithCredit();
        if (first != null) {
            unserved.computeIfAbsent(first.priority(), priority -> new ArrayList<>())
                    .add(group);
        }
    }

    /**
     * Serves the pull receives without a selector in the order of their arrival, until one gets nothing. If a suspect
     * is deliverable, it is the only message of the next response, and is no suspect afterwards.
     */
    private void servePulls(Pulls requests) {
        boolean more = requests.anyWaits();
        while (more) {
            if (totals.definition().isSqsFifo()
                    && requests.withoutSelector().first().visibility()) {
                groupAheadByKey();
            }
            requests.beginServing(requests.withoutSelector());
            WaitingRun suspect = redeliveries.firstSuspect();
            if (suspect == null) {
                serve(requests.holder(), Integer.MAX_VALUE);
            } else {
                checkedOut.deliver(
                        requests.holder(),
                        redeliveries.takeFirst(suspect),
                        suspect.attempts().notSuspect());
            }
            more = requests.endServing(requests.withoutSelector()) && requests.anyWaits();
        }
    }

    /**
     * Moves the next fresh messages into the backlogs of their keys, so that a response is filled from one key first.
     */
    private void groupAheadByKey() {
        for (Run run = peekFresh();
                run != null && run.key() != 0 && stepsLeft > LOOKAHEAD && runLimit.hasSpareCapacity();
                run = peekFresh()) {
            WaitingRun first = redeliveries.requeued().first();
            if (first != null && run.position() >= first.position() + LOOKAHEAD) {
                return;
            }
            stepsLeft--;
            if (!divertIfUndeliverable(run)) {
                redeliveries.add(new WaitingRun(takeFresh(run.count()), DeliveryAttempts.NONE, 0));
            }
        }
    }

    /**
     * Drops the expired messages of the redelivery queue, which must never be delivered. Returns false if the steps ran
     * out first.
     */
    private boolean expireWaiting() {
        WaitingRun waiting = redeliveries.firstExpiring();
        while (waiting != null && totals.expired(waiting.run(), context.nowMs())) {
            if (stepsLeft-- == 0) {
                return false;
            }
            redeliveries.remove(waiting);
            totals.drop(waiting.run(), DropReason.EXPIRED);
            waiting = redeliveries.firstExpiring();
        }
        return true;
    }

    /**
     * Returns the size of the next slice: the available messages divided among the ready consumers of one priority,
     * from 1 to {@link #MAX_SLICE}. There is no limit if no other consumer of that priority is ready.
     */
    private int sliceSize(int otherConsumers) {
        if (otherConsumers == 0) {
            return Integer.MAX_VALUE;
        }
        long share = (source.messages() + redeliveries.messages()) / (otherConsumers + 1);
        return (int) Math.max(1, Math.min(MAX_SLICE, share));
    }

    /** Delivers one slice to the subscriber, as far as its credit allows. */
    private void serve(Subscriber subscriber, int sliceSize) {
        int left = sliceSize;
        // The credit is checked last, because the search may deliver messages of a key that this consumer owns.
        while (left > 0 && advanceToNext(subscriber) && subscriber.hasCredit()) {
            // A new sticky key ends the slice. Otherwise one consumer would own all the keys of a burst.
            boolean endsSlice = subscriber.hasStickyKeys && nextHasKey();
            int delivered = nextRequeued == null
                    ? deliverFresh(subscriber, left)
                    : deliverWaiting(subscriber, nextRequeued, left);
            left = endsSlice ? 0 : left - delivered;
        }
    }

    private boolean nextHasKey() {
        Run next = nextRequeued == null ? peekFresh() : nextRequeued.run();
        return next != null && next.key() != 0;
    }

    /**
     * Returns the source's first run, with the key and lane that it has in this queue. Returns null if there is none,
     * if it awaits a selector scan or its key, if it has expired but {@linkplain QueueTotals#keepsExpired must stay},
     * or if this round skips the source.
     *
     * <p>Takes no message, but changes replicated state: a list cursor skips messages that are not meant for it, and
     * {@link SelectorFilter#advanceToScannedPrefix} moves the selector's cursor.
     */
    private @Nullable Run peekFresh() {
        Run next = skipsSource ? null : source.loadNext();
        Run run = next == null ? null : selectorFilter.advanceToScannedPrefix(next);
        run = run == null || higherScans == null ? run : higherScans.allowedPrefix(run);
        return run == null || totals.keepsExpired() && totals.expired(run, context.nowMs())
                ? null
                : totals.order().apply(run, context.shard());
    }

    /** Removes so many messages of the run that {@link #peekFresh} returned from the source, and returns them. */
    private Run takeFresh(int count) {
        return totals.order().apply(selectorFilter.withKey(source.take(count)), context.shard());
    }

    /**
     * Returns whether only one message of the run's key may be checked out at a time. That is so if the queue orders by
     * a header: clients keep the messages of a key in order, but not those of a header value. Sticky keys are exempt.
     */
    private boolean isDeliveredSingly(Run run) {
        return run.key() != 0
                && totals.definition().ordersByHeader()
                && !redeliveries.stickyKeys().has(run.key());
    }

    /** Delivers at most {@code max} messages of the source's first run, and returns their number. */
    private int deliverFresh(Subscriber subscriber, int max) {
        Run first = peekFresh();
        if (first == null) {
            throw new IllegalStateException("nothing is ready");
        }
        stepsLeft--;
        Run run = takeFresh(isDeliveredSingly(first) ? 1 : Math.min(max, subscriber.creditFor(first)));
        checkedOut.deliver(subscriber, run, DeliveryAttempts.NONE);
        return run.count();
    }

    /**
     * Delivers a run of the redelivery queue, followed by the waiting messages of the same key: they all go to the
     * consumer that gets the first one. For a consumer with sticky keys, {@link #deliverReserved} delivers the
     * following ones instead.
     *
     * @param max what is left of the slice; messages with a key may exceed it, up to {@link #MAX_SLICE}
     * @return the number of delivered messages
     */
    private int deliverWaiting(Subscriber subscriber, WaitingRun first, int max) {
        int key = first.run().key();
        // No other consumer may get the rest of the key, so the slice may exceed an equal share.
        int limit = key == 0
                ? redeliveries.requeued().sliceSize(max)
                : isDeliveredSingly(first.run()) ? 1 : Math.max(max, MAX_SLICE);
        limit = dispatcher.deliversOneAtATime() ? 1 : limit;
        int delivered = 0;
        WaitingRun next = first;
        while (next != null
                && !returnedMessages.hadLastVisibilityTimeout(next)
                && delivered < limit
                && stepsLeft > 0
                && subscriber.hasCredit()) {
            stepsLeft--;
            int count = Math.min(limit - delivered, subscriber.creditFor(next.run()));
            redeliveries.requeued().markServed(next);
            redeliveries.remove(next);
            checkedOut.deliver(subscriber, next.run().first(count), next.attempts());
            if (count < next.run().count()) {
                redeliveries.add(next.after(count));
            }
            delivered += count;
            next = key == 0 || subscriber.hasStickyKeys
                    ? null
                    : redeliveries.keys().nextDeliverableOf(key);
        }
        return delivered;
    }

    /**
     * Advances to the next message that any consumer may get, and sets {@link #nextRequeued}. Messages that come before
     * it are dropped, dead-lettered, moved into the redelivery queue, or delivered to the owner of their key.
     *
     * <p>Also returns true as soon as a subscriber with sticky keys has no credit; otherwise the search would move its
     * whole backlog into the redelivery queue. The same applies in a partition: the subscriber's share of its prefetch
     * may still grow, and the moved messages would have to wait for its acks.
     *
     * @return false if no message may be delivered now, or if the steps ran out, which makes the round pending
     */
    private boolean advanceToNext(Subscriber subscriber) {
        while (stepsLeft > 0) {
            if ((subscriber.hasStickyKeys || totals.definition().partitions() > 1) && !subscriber.hasCredit()) {
                return true;
            }
            if (dispatcher.awaitsSettlement()) {
                return false;
            }
            nextRequeued = redeliveries.requeued().next();
            if (deliverReserved()) {
                continue;
            }
            if (nextRequeued == null) {
                Run run = peekFresh();
                if (run == null || runLimit.blocks(run, subscriber) || dispatcher.withholdsSource()) {
                    nextRequeued = redeliveries.requeued().first();
                    if (nextRequeued == null) {
                        return false;
                    }
                } else if (!divertIfUndeliverable(run)) {
                    return true;
                }
            }
            if (nextRequeued != null) {
                if (higherScans != null && higherScans.withholds(nextRequeued)) {
                    return false;
                }
                if (!returnedMessages.hadLastVisibilityTimeout(nextRequeued)) {
                    return true;
                }
                returnedMessages.deadLetterAfterLastTimeout(nextRequeued);
            }
            stepsLeft--;
        }
        pending = true;
        return false;
    }

    /**
     * Delivers the oldest reserved run to the owner of its sticky key. Returns false if no owner with credit has one,
     * or if another message goes first.
     */
    private boolean deliverReserved() {
        WaitingRun reserved = redeliveries.stickyKeys().firstDeliverable();
        if (reserved == null || isOutranked(reserved.run())) {
            return false;
        }
        stepsLeft--;
        Subscriber owner = Objects.requireNonNull(redeliveries.keys().owner(reserved.blockingKey()));
        int count = dispatcher.deliversOneAtATime() ? 1 : owner.creditFor(reserved.run());
        redeliveries.remove(reserved);
        checkedOut.deliver(
                owner, reserved.run().first(count), reserved.attempts().notSuspect());
        if (count < reserved.run().count()) {
            redeliveries.add(reserved.after(count));
        }
        return true;
    }

    /**
     * Returns whether the next unreserved message goes before the reserved run: it has a higher priority, or else a
     * lower position. Has the side effects of {@link #peekFresh}.
     */
    private boolean isOutranked(Run reserved) {
        Run other = nextRequeued != null
                ? nextRequeued.run()
                : runLimit.isReached() || dispatcher.deliversOneAtATime() ? null : peekFresh();
        if (other != null && totals.definition().hasPriority() && other.lane() != reserved.lane()) {
            return other.lane() > reserved.lane();
        }
        return other != null && other.position() < reserved.position();
    }

    /**
     * Takes the first run out of the source if not every consumer may get it. The run is skipped if the selector
     * rejects it, and dropped if it has expired. If its key is in use, it is delivered to the key's owner if that can
     * take it now, and otherwise moves into the redelivery queue. A message with an unknown key moves there too.
     *
     * @return false if the run is still in the source, and the next consumer may get it
     */
    private boolean divertIfUndeliverable(Run run) {
        if (selectorFilter.rejects(run)) {
            ((ListCursor) source).skip(run);
            totals.notifyLeft(run.count());
            return true;
        }
        if (totals.expired(run, context.nowMs())) {
            totals.drop(takeFresh(run.count()), DropReason.EXPIRED);
            return true;
        }
        if (run.key() == Run.UNKNOWN_KEY && context.shard().has(FormatFeature.UNKNOWN_KEY_ORDER)) {
            redeliveries.add(new WaitingRun(takeFresh(1), DeliveryAttempts.NONE, 0));
            return true;
        }
        if (run.key() == 0 || redeliveries.keys().isFree(run.key())) {
            return false;
        }
        Subscriber owner = redeliveries.keys().ownerWithoutBacklog(run.key());
        if (owner != null
                && !owner.hasSelector()
                && owner.hasCredit()
                && owner.mayGetMoreOfKey(run.key())
                && !isDeliveredSingly(run)) {
            deliverFresh(owner, run.count());
        } else {
            redeliveries.add(new WaitingRun(takeFresh(run.count()), DeliveryAttempts.NONE, 0));
        }
        return true;
    }
}
