package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.MessageSource;
import io.sluice.queuegroups.machine.store.PositionRanges;
import io.sluice.queuegroups.machine.store.PositionSet;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The delivery state of a set of competing consumers: the consumers, their unacked messages, and the messages that wait
 * for redelivery. A work queue has one subscription, and a topic has one for each set of consumers that gets its own
 * copy of the messages.
 *
 * <p>The subscription does not store messages that were never delivered; it takes them from a {@link MessageSource}.
 * This class connects the parts, and has the operations that concern several of them: ticks, purges, relocation and
 * snapshots. The package comment describes the parts.
 */
public final class Subscription {
    /** Estimated heap of one unsettled run. */
    private static final int RUN_HEAP_BYTES = 230;
    /** Additional heap of an unsettled run in a queue that orders by key. */
    private static final int KEY_HEAP_BYTES = 170;

    /**
     * The id of the only subscription of a queue that was created as a work queue. If a topic becomes a work queue, the
     * remaining subscription keeps its own id.
     */
    public static final long ONLY = 0;

    private final long id;
    private final GroupContext context;
    private final QueueTotals totals;
    private final ReturnedMessages returned;
    private final RedeliveryQueue redeliveries = new RedeliveryQueue();
    private final CheckedOutMessages checkedOut;
    private final Dispatcher dispatcher;
    private final SubscriptionConsumers consumers;
    private final AckTimeouts ackTimeouts;
    private @Nullable Pulls pulls;

    /**
     * Creates a subscription without consumers.
     *
     * @param id unique within the queue
     * @param source supplies the messages that were not delivered yet
     */
    public Subscription(
            long id, GroupContext context, QueueTotals totals, MessageSource source, DeadLetters deadLetters) {
        this.id = id;
        this.context = context;
        this.totals = totals;
        this.returned = new ReturnedMessages(id, context, totals, redeliveries, deadLetters);
        this.ackTimeouts = new AckTimeouts(context, totals);
        this.checkedOut = new CheckedOutMessages(context, totals, redeliveries, deadLetters, ackTimeouts);
        SubscriptionParts parts = new SubscriptionParts(context, totals, redeliveries, checkedOut, returned);
        this.dispatcher = new Dispatcher(parts, source);
        this.consumers = new SubscriptionConsumers(parts, dispatcher);
        redeliveries.setTtl(totals.deliveryTtl());
        applyStrictness();
    }

    private void applyStrictness() {
        boolean strict = totals.order().isStrict();
        redeliveries.setStrict(strict);
        dispatcher.keepStrictOrder(strict ? subscribers() : null);
    }

    public long id() {
        return id;
    }

    /**
     * Replaces the source of undelivered messages.
     *
     * @param lanes the same source if its messages wait in lanes, otherwise null
     */
    public void readFrom(MessageSource source, @Nullable LaneSource lanes) {
        dispatcher.readFrom(source);
        redeliveries.requeued().readFrom(lanes, leaseHolders());
    }

    public RedeliveryQueue redeliveries() {
        return redeliveries;
    }

    public SubscriptionConsumers consumers() {
        return consumers;
    }

    public Collection<Subscriber> subscribers() {
        return consumers.all();
    }

    /** Returns the consumer with that client key, attached or not, or null if there is none. */
    @Nullable
    public Subscriber find(ClientKey client) {
        return consumers.find(client);
    }

    /**
     * Returns every subscriber that can have leases: the consumers, the departed consumers whose messages are not all
     * requeued yet, and the subscriber that stands for all pull receives.
     */
    public Collection<Subscriber> leaseHolders() {
        if (pulls == null && !checkedOut.requeuesDeparted) {
            return subscribers();
        }
        List<Subscriber> all = new ArrayList<>(subscribers());
        all.addAll(consumers.departed());
        if (pulls != null) {
            all.add(pulls.holder());
        }
        return all;
    }

    /** Returns the oldest unacked message of each attached consumer that has one, and that of the pull receives. */
    public List<OldestUnacked> oldestUnacked() {
        return unacked() == 0
                ? List.of()
                : leaseHolders().stream()
                        .map(Subscriber::oldestUnacked)
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** Returns the state of the pull receives, or null if the subscription never had one. */
    @Nullable
    public Pulls pulls() {
        return pulls;
    }

    /** Returns the state of the pull receives, and creates it at the first call. */
    public Pulls openPulls() {
        Pulls open = pulls;
        return open == null ? openPulls(consumers.newSubscriber(new ClientKey(Origin.INTERNAL.pack(), 0), 0)) : open;
    }

    private Pulls openPulls(Subscriber holder) {
        holder.hasStickyKeys = false;
        Pulls opened = new Pulls(context, totals, this, returned, checkedOut, holder);
        pulls = opened;
        dispatcher.attachPulls(opened);
        return opened;
    }

    public long unacked() {
        return checkedOut.unacked();
    }

    /** Returns the number of leases plus the number of runs in the redelivery queue. */
    public int unsettledRuns() {
        return dispatcher.runLimit().count();
    }

    /** Prepares for a dispatch that the queue runs in a later command. See {@link Dispatcher#awaitDispatch}. */
    public void awaitDispatch() {
        dispatcher.awaitDispatch();
    }

    /**
     * Delivers messages to the consumers and pull receives that can take them.
     *
     * @param max the maximum number of steps, each of which handles about one run
     * @return the number of steps taken
     */
    public int dispatch(int max) {
        return dispatcher.dispatch(max);
    }

    public Dispatcher dispatcher() {
        return dispatcher;
    }

    public SelectorFilter selectorFilter() {
        return dispatcher.selectorFilter();
    }

    /**
     * Returns whether the subscription accepts one more consumer.
     *
     * @param refuse receives the error code and the text if it does not
     */
    public boolean admitsAnother(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        boolean inUse = userCount() > subscribers().size() - consumerCount();
        if (spec.exclusive() && inUse && consumers.displaceable() == null) {
            refuse.accept(
                    ErrorCode.ALREADY_EXISTS,
                    "others use the subscription, so this consumer cannot be exclusive: close them first");
            return false;
        }
        return consumers.admitsAnother(refuse);
    }

    /** Estimates the heap of the consumers, pull receives, selectors, sticky keys and unsettled runs. */
    public StateHeap heap() {
        long runBytes = RUN_HEAP_BYTES + (totals.order().byKey() ? (long) KEY_HEAP_BYTES : 0);
        long clientBytes = consumers.heapBytes()
                + selectorFilter().groupsHeapBytes()
                + redeliveries.stickyKeys().heapBytes();
        PositionSet positions = totals.trackedPositions();
        long unsettledBytes = runBytes * unsettledRuns()
                + redeliveries.failureHeapBytes()
                + (positions == null ? 0 : positions.heapBytes());
        long listBytes = selectorFilter().listHeapBytes();
        StateHeap own =
                new StateHeap(/* queueBytes= */ 0, listBytes, /* backlogBytes= */ 0, unsettledBytes, clientBytes);
        return pulls == null ? own : own.plus(pulls.heap());
    }

    /** Returns the number of consumers that are not stopped. */
    public int consumerCount() {
        return consumers.count();
    }

    /**
     * Returns the number of consumers, including stopped ones, plus one while pull receives wait or have unacked
     * messages.
     */
    public int userCount() {
        return subscribers().size()
                + (pulls != null && (pulls.waitingCount() > 0 || pulls.holder().leaseCount() > 0) ? 1 : 0);
    }

    /** Releases the oldest waiting run of the key if a newer value of a state queue supersedes it. */
    public void releaseSuperseded(int key) {
        WaitingRun waiting = redeliveries.keys().oldestOf(key);
        if (waiting != null && totals.supersede(waiting.run())) {
            redeliveries.remove(waiting);
            totals.release(waiting.run());
        }
    }

    /** Returns whether all clients may get messages, as opposed to one exclusive or single active consumer. */
    boolean isShared() {
        return totals.order().consumerMode() == ConsumerMode.SHARED && !consumers.hasExclusive();
    }

    /** Returns the refusal of a pull receive for a subscription that is not {@linkplain #isShared shared}. */
    String whyNotShared() {
        return totals.order().isStrict()
                ? "the subscription has mode single, so it serves no pull receive: use a consumer, or another mode"
                : "the queue serves one consumer, and a pull receive has none";
    }

    /**
     * Settles a range of the subscriber's tags, and records acks in the tenant's usage. Ignores tags that are not
     * checked out.
     *
     * @return the number of messages that are no longer checked out, with those that were requeued to keep a key in
     *     order
     */
    public long settle(Subscriber subscriber, Settlement settlement) {
        return settle(subscriber, settlement, null);
    }

    /** The same for a nack that may have a reason. */
    public long settle(Subscriber subscriber, Settlement settlement, @Nullable FailureRef failure) {
        long count = consumers.settle(subscriber, settlement, failure);
        if (settlement.outcome() == Outcome.ACK) {
            context.shard().usage().countAcked(context, totals.definition(), count);
        }
        if (count > 0 && (settlement.outcome() == Outcome.ACK || settlement.outcome() == Outcome.DISCARD)) {
            subscriber.countFinish();
        }
        consumers.onSettled(subscriber);
        return count;
    }

    /** Acks the checked-out and waiting messages at those positions, and returns their number. */
    public long ackPositions(PositionRanges positions) {
        return new PositionAcks(this, context, totals, checkedOut).ack(positions);
    }

    /** See {@link ReturnedMessages#deadLetterCapacity}. */
    public int deadLetterCapacity(Run run) {
        return returned.deadLetterCapacity(run);
    }

    /**
     * Dead-letters a run that the caller has already removed from the queue. The caller must have checked
     * {@link #deadLetterCapacity}.
     */
    public void deadLetter(Run run, DeadLetterReason reason, DeliveryAttempts attempts) {
        returned.deadLetter(run, reason, attempts);
    }

    /**
     * Adapts the subscription to a changed definition of its queue.
     *
     * @param deadLetterQueueChanged whether the dead-letter queue changed
     */
    public void applyDefinition(boolean deadLetterQueueChanged) {
        redeliveries.setTtl(totals.deliveryTtl());
        reorderWaiting();
        if (deadLetterQueueChanged) {
            returned.deadLetterQueueChanged();
        }
        consumers.applyDefinition();
        ackTimeouts.applyDefinition(subscribers(), consumers.timedOut()::recoverAll);
        subscribers().forEach(checkedOut.suspectTimeouts::update);
    }

    /** Changes the mode of a topic's subscription. Consumers that stay are told their roles. */
    public void changeMode(SubscriptionMode mode) {
        totals.setMode(mode);
        context.shard().countTouchedRuns(redeliveries.runs());
        applyStrictness();
        applyDefinition(false);
        subscribers().forEach(subscriber -> consumers.announceRole(subscriber, context::emit));
    }

    /** Gives the waiting runs the key and the lane that they have under the queue's present options. */
    private void reorderWaiting() {
        UnaryOperator<Run> ordering = run -> totals.order().apply(run, context.shard());
        Predicate<Run> changes = run -> !ordering.apply(run).equals(run);
        if (redeliveries.all().stream().map(WaitingRun::run).anyMatch(changes)) {
            rewriteWaiting(changes, (run, replacement) -> replacement.accept(ordering.apply(run)));
        }
    }

    /**
     * Does the timed work of a tick, within the budget: requeues the messages of departed consumers, and handles
     * expired leases, ack timeouts, suspect timeouts, expired waiting messages and retries of dead-lettering.
     */
    public void sweep(WorkBudget budget) {
        consumers.sweep(budget);
        if (pulls != null) {
            pulls.expireLeases(budget);
        }
        ackTimeouts.expireDue(
                budget,
                (subscriber, tag) -> settle(subscriber, new Settlement(Outcome.REQUEUE, Nack.QUEUE_BACKOFF, tag, tag)));
        checkedOut.suspectTimeouts.expireDue(budget, dispatcher::markReady);
        returned.sweep(budget);
    }

    /** Drops the expired messages of the redelivery queue, within the budget. */
    public void expireWaiting(WorkBudget budget) {
        returned.expire(budget);
    }

    /** Returns the machine time at which the subscription needs a tick, or {@link Run#NEVER}. */
    public long nextDueMs() {
        return Math.min(
                Math.min(ackTimeouts.nextDueMs(), checkedOut.suspectTimeouts.nextDueMs()),
                Math.min(dispatcher.nextDueMs(), Math.min(returned.nextDueMs(), consumers.nextDueMs())));
    }

    /**
     * Removes all checked-out and waiting messages and releases their storage, for a seek. They are not requeued, and
     * count neither as acked nor as dropped. The consumers stay, and later settlements of their old tags have no
     * effect.
     */
    public void releaseAllMessages() {
        if (pulls != null) {
            pulls.clearResponses();
        }
        purge();
        leaseHolders()
                .forEach(holder -> consumers.settle(
                        holder, new Settlement(Outcome.ACK, /* delayMs= */ 0, /* firstTag= */ 1, holder.lastTag())));
    }

    /**
     * Removes the messages of the redelivery queue and those of departed consumers, and releases their storage without
     * counting a drop. Other unacked messages stay.
     */
    public void purge() {
        consumers.releaseDeparted();
        for (WaitingRun waiting = redeliveries.first(); waiting != null; waiting = redeliveries.first()) {
            redeliveries.remove(waiting);
            totals.release(waiting.run());
        }
    }

    /**
     * Closes all consumers and pull receives, and requeues their unacked messages without a failure. The caller must
     * have unregistered the consumers from their group.
     */
    public void dismissClients(ErrorCode code, String reason) {
        // A successor must not be told that it is active.
        subscribers().forEach(subscriber -> subscriber.standsBy = true);
        for (Subscriber subscriber : List.copyOf(subscribers())) {
            announceClosed(subscriber, code, reason);
            consumers.remove(subscriber);
        }
        if (pulls != null) {
            pulls.close(code, reason);
            pulls.requeueAll();
        }
        dispatcher.runLimit().updateLedger();
    }

    /** Closes the subscription with {@code NOT_FOUND}, because it or its queue no longer exists. */
    public void close(String reason) {
        close(ErrorCode.NOT_FOUND, reason);
    }

    /**
     * Sends the error to every consumer and waiting pull receive, and then calls {@link #closeSilently}.
     *
     * @param code clients subscribe again if the code is retryable
     */
    public void close(ErrorCode code, String reason) {
        subscribers().forEach(subscriber -> announceClosed(subscriber, code, reason));
        if (pulls != null) {
            pulls.close(code, reason);
        }
        closeSilently();
    }

    /**
     * Removes all consumers and all unsettled messages, and releases their storage, without notifying any client. Pull
     * receives with a selector are removed too, but those without one stay unanswered.
     */
    public void closeSilently() {
        consumers.clear(pulls == null ? null : pulls.holder());
        selectorFilter().closePulls(client -> {});
        selectorFilter().filterListBy(KeyFilter.ALL, Selector.ALL);
        purge();
        dispatcher.runLimit().updateLedger();
    }

    /** Visits every run that is checked out or waits in the redelivery queue. */
    public void forEachRun(Consumer<Run> visitor) {
        for (Subscriber subscriber : leaseHolders()) {
            subscriber.leases().forEach(lease -> visitor.accept(lease.run()));
        }
        redeliveries.all().forEach(waiting -> visitor.accept(waiting.run()));
    }

    /**
     * Returns the lowest position that is checked out or waits, or {@link Long#MAX_VALUE}, in a stream with
     * {@code keepUnacked}. Only the first call visits all runs.
     */
    public long lowestUnsettledPosition() {
        return totals.positions(this::unsettledPositions).lowest();
    }

    private PositionSet unsettledPositions() {
        PositionSet all = new PositionSet();
        forEachRun(all::add);
        return all;
    }

    /**
     * Returns the approximate publish time of the oldest unsettled message, or {@link Run#NEVER} if there is none.
     * Looks only at the first waiting run and at each subscriber's first lease.
     */
    public long oldestPublishedMs() {
        WaitingRun waiting = redeliveries.first();
        long oldestMs = waiting == null ? Run.NEVER : waiting.run().publishedMs();
        for (Subscriber subscriber : leaseHolders()) {
            oldestMs = Math.min(oldestMs, subscriber.oldestPublishedMs());
        }
        return oldestMs;
    }

    /** Notifies the consumer's gateway that the consumer is closed. Does not remove the consumer. */
    public void announceClosed(Subscriber subscriber, ErrorCode code, String reason) {
        ClientKey client = subscriber.client();
        context.emit(client, new ShardEvent.ConsumerClosed(client.sender(), subscriber.epoch(), code, reason));
    }

    /**
     * Rewrites the checked-out and waiting runs that the predicate selects, so that they refer to their new locations.
     * The other runs stay untouched, because there may be many.
     */
    public void relocate(Predicate<Run> selected, RunDeque.Rewriter rewriter) {
        leaseHolders().forEach(subscriber -> checkedOut.relocate(subscriber, selected, rewriter));
        rewriteWaiting(selected, rewriter);
    }

    /** Replaces each waiting run that the predicate selects by the runs that the rewriter emits for it. */
    public void rewriteWaiting(Predicate<Run> selected, RunDeque.Rewriter rewriter) {
        for (WaitingRun waiting : List.copyOf(redeliveries.all())) {
            if (selected.test(waiting.run())) {
                redeliveries.remove(waiting);
                rewriter.rewrite(
                        waiting.run(),
                        run -> redeliveries.add(new WaitingRun(run, waiting.attempts(), waiting.notBeforeMs())));
            }
        }
        dispatcher.runLimit().updateLedger();
    }

    /**
     * Checks the invariants of the subscription and of its parts.
     *
     * @param firstReadyPosition the position of the source's first undelivered message
     * @param upToDate whether a dispatch has run since the last change, so that no deliverable message may be left for
     *     a client with credit
     */
    public void verify(long firstReadyPosition, boolean upToDate) {
        redeliveries.verify(leaseHolders());
        PositionSet positions = totals.trackedPositions();
        Check.that(positions == null || positions.hasSamePositions(unsettledPositions()), "wrong unsettled positions");
        long messages = 0;
        int leases = 0;
        for (Subscriber subscriber : leaseHolders()) {
            subscriber.verify();
            messages += subscriber.unackedMessages();
            leases += subscriber.leaseCount();
        }
        Check.same(messages, checkedOut.unacked(), "unacked messages of a queue");
        Check.same(leases, checkedOut.leaseCount(), "leases of a queue");
        dispatcher.verify(
                subscribers().stream().filter(each -> !each.hasSelector()).toList(), upToDate);
        consumers.verify();
        checkedOut.suspectTimeouts.verify();
        if (pulls != null) {
            pulls.verify();
        }
        ackTimeouts.verify(subscribers());
        for (WaitingRun waiting : redeliveries.all()) {
            Check.that(
                    waiting.run().endPosition()
                            <= Math.max(firstReadyPosition, selectorFilter().takenEnd()),
                    "a waiting message has a later position than a ready one");
        }
    }

    /** Writes the replicated state. The order of the parts belongs to the snapshot format. */
    public void write(StateWriter out) {
        out.i64(redeliveries.promotedMs());
        consumers.write(out);
        out.bool(pulls != null);
        if (pulls != null) {
            pulls.write(out);
        }
        consumers.writeDeparted(out);
        ackTimeouts.write(out);
        checkedOut.suspectTimeouts.write(out);
        dispatcher.write(out);
        if (out.has(FormatFeature.STICKY_KEYS)) {
            redeliveries.stickyKeys().write(out);
        }
        redeliveries.write(out);
        if (out.has(FormatFeature.SELECTORS)) {
            selectorFilter().write(out);
        }
    }

    public void read(StateReader in) {
        redeliveries.restorePromotedMs(in.i64());
        Map<ClientKey, Subscriber> subscribers = consumers.read(in);
        if (in.bool()) {
            Subscriber holder = Subscriber.read(in, totals.definition().queueId(), id);
            checkedOut.restore(holder);
            openPulls(holder).read(in);
        }
        consumers.readDeparted(in);
        ackTimeouts.read(in, subscribers);
        checkedOut.suspectTimeouts.read(in, subscribers);
        dispatcher.read(in, subscribers);
        if (in.has(FormatFeature.STICKY_KEYS)) {
            redeliveries.stickyKeys().read(in, subscribers, context);
        }
        redeliveries.read(in, totals::addStored);
        if (in.has(FormatFeature.SELECTORS)) {
            selectorFilter().read(in, subscribers);
        }
        dispatcher.runLimit().updateLedger();
    }
}
