package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.DeliveryOrder;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.MessageSource;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a subscription delivers messages, and keeps the consumers that are ready for them. Each
 * {@link #dispatch} runs one {@link DispatchRound}, which assigns the messages.
 *
 * <p>Consumers with credit are served by priority, and round robin within one. A client with a selector of its own is
 * not among this class's ready consumers; its {@link SelectorGroup} has it.
 *
 * <p><em>Invariants:</em> every consumer that has credit and no selector is in {@link #readyConsumers}. After a
 * dispatch that is not {@linkplain #isPending pending}, the subscription is paused, or no message is deliverable, or no
 * consumer has credit and no pull receive waits. The source's messages are not deliverable while they await a selector
 * scan, at the {@linkplain #isAtRunLimit limit of unsettled runs}, or while {@link #withholdsSource}. They also
 * wait behind expired messages whose expiry is paused. Any message waits for {@link PendingScans}.
 */
public final class Dispatcher {
    /**
     * The maximum number of runs that one dispatch delivers, drops or sets aside. A tick continues with the rest,
     * because other tenants wait while a dispatch runs.
     */
    public static final int MAX_STEPS = 1_000;

    private final SubscriptionParts parts;
    /** The consumers without a selector that may have credit, in the order in which they are served. */
    final ReadyConsumers readyConsumers = new ReadyConsumers();

    final SuspectDelivery suspects;

    private final UnsettledRunLimit runLimit;
    private final SelectorFilter selectorFilter;
    private MessageSource source;
    /** Null until the subscription's first pull receive. */
    private @Nullable Pulls pulls;

    /** A live view of the consumers if the subscription keeps strict order; otherwise null. */
    private @Nullable Collection<Subscriber> strictConsumers;

    /** The demoted consumer whose unacked messages the single active consumer must wait for, or null. */
    @Nullable
    Subscriber demoted;

    private boolean pending;
    /** Whether this subscription is paused by itself, independently of its topic. */
    private boolean pausedIndividually;

    /** Whether {@link #deferOnce} was called in the current command. Always false between commands. */
    private boolean deferred;

    Dispatcher(SubscriptionParts parts, MessageSource source) {
        this.parts = parts;
        this.source = source;
        this.selectorFilter = new SelectorFilter(parts);
        this.runLimit = new UnsettledRunLimit(parts.context(), parts.redeliveries(), parts.checkedOut());
        this.suspects = new SuspectDelivery(
                parts.context(), parts.redeliveries(), parts.checkedOut(), readyConsumers, this::markReady);
    }

    /** @param consumers a live view of the subscription's consumers, or null to end the strict order */
    void keepStrictOrder(@Nullable Collection<Subscriber> consumers) {
        strictConsumers = consumers;
    }

    /** Includes the pull receives in all later dispatches. */
    void attachPulls(Pulls requests) {
        pulls = requests;
    }

    /** Returns whether a pull receive without a selector waits. */
    boolean anyPullWaits() {
        return pulls != null && pulls.anyWaits();
    }

    /** Replaces the source of fresh messages, and discards the keys that were looked up for the old one. */
    void readFrom(MessageSource newSource) {
        source = newSource;
        selectorFilter.closeKeyLookup();
    }

    /**
     * Appends the consumer to the ready consumers if it has credit and is not among them. A consumer with a selector
     * joins the ready consumers of its {@link SelectorGroup} instead, even without credit. Call it whenever the
     * consumer's credit may have grown; it also updates {@link StickyKeys} and {@link SuspectDelivery}.
     */
    void markReady(Subscriber subscriber) {
        parts.redeliveries().stickyKeys().creditChanged(subscriber);
        if (subscriber.selectorGroup != null) {
            subscriber.selectorGroup.readyConsumers.add(subscriber);
            return;
        }
        suspects.creditChanged(subscriber);
        if (!subscriber.ready && subscriber.hasCredit()) {
            readyConsumers.add(subscriber);
        }
    }

    /** Removes the consumer from {@link #readyConsumers}. Does nothing for a consumer with a selector. */
    void unmarkReady(Subscriber subscriber) {
        readyConsumers.remove(subscriber);
    }

    /**
     * Removes the consumer from the ready consumers and its selector group, ends its draining, and frees its sticky
     * keys. Its leases stay.
     */
    void removeConsumer(Subscriber subscriber) {
        parts.redeliveries().stickyKeys().freeAll(subscriber, parts.context());
        selectorFilter.removeConsumer(subscriber);
        suspects.removeConsumer(subscriber);
        readyConsumers.remove(subscriber);
        forgetDemoted(subscriber);
    }

    /** Stops waiting for the consumer's unacked messages, because it has left or is active again. */
    void forgetDemoted(Subscriber subscriber) {
        demoted = subscriber == demoted ? null : demoted;
    }

    boolean awaitsDemoted() {
        return demoted != null && demoted.unackedMessages() > 0;
    }

    /**
     * Returns the machine time at which a dispatch is needed even if no command arrives, or {@link Run#NEVER}. That is
     * now if the last dispatch left work undone. It includes the expiry of the leases of pull receives.
     */
    long nextDueMs() {
        long dueMs = isPaused() ? Run.NEVER : Math.min(suspects.nextDueMs(), runLimit.nextDueMs());
        long graceMs = selectorFilter.isStalled() ? SelectorFilter.PULL_GRACE_MS : 0;
        return pending
                ? parts.context().nowMs()
                : pulls == null
                        ? dueMs
                        : Math.min(Math.min(dueMs, selectorFilter.nextDueMs()), pulls.nextDueMs(graceMs));
    }

    /**
     * Returns whether nothing may be delivered now. Apart from a pause by an operator, that is so
     *
     * <ul>
     *   <li>while ticks requeue the messages of a departed consumer, which no other message may overtake;
     *   <li>while messages are unacked that were delivered before the queue ordered by key;
     *   <li>while any message is unacked in the mode {@link #deliversOneAtATime};
     *   <li>while a demoted consumer has unacked messages;
     *   <li>in strict order, while another consumer than the active one has unacked messages.
     * </ul>
     */
    boolean isPaused() {
        DeliveryOrder order = parts.totals().order();
        KeyBacklogs keys = parts.redeliveries().keys();
        return pausedIndividually
                || parts.checkedOut().requeuesDeparted
                || order.queue().paused()
                || keys.hasUnorderedCheckedOut() && order.byKey()
                || keys.hasUnrecordedKeyCheckedOut() && order.orderedLate()
                || awaitsSettlement()
                || awaitsDemoted()
                || awaitsPredecessor();
    }

    private boolean awaitsPredecessor() {
        if (strictConsumers != null) {
            for (Subscriber subscriber : strictConsumers) {
                if (!subscriber.standsBy) {
                    return subscriber.unackedMessages() < parts.checkedOut().unacked();
                }
            }
        }
        return false;
    }

    /** Returns whether the source's messages must wait, because they may not overtake an unsettled one. */
    boolean withholdsSource() {
        return deliversOneAtATime() || parts.redeliveries().blocksSource();
    }

    /**
     * Returns whether messages must be delivered one at a time, because a message with an unknown key is unsettled.
     * That message may share its key with any other. So no other message is checked out beside it, and no ready message
     * overtakes it.
     */
    boolean deliversOneAtATime() {
        return !parts.redeliveries().keys().isFree(Run.UNKNOWN_KEY)
                && parts.context().shard().has(FormatFeature.UNKNOWN_KEY_ORDER)
                && parts.totals().order().byKey();
    }

    /** Returns whether messages go {@linkplain #deliversOneAtATime one at a time}, and one is still unacked. */
    boolean awaitsSettlement() {
        return deliversOneAtATime() && parts.checkedOut().unacked() > 0;
    }

    /** Pauses or resumes this one subscription of a topic, independently of the topic's definition. */
    public void pauseIndividually(boolean paused) {
        pausedIndividually = paused;
    }

    /** Returns whether the limit of unsettled runs is reached, so that no message is taken from the source. */
    public boolean isAtRunLimit() {
        return runLimit.isReached();
    }

    /**
     * Returns whether only the {@linkplain #isAtRunLimit limit of unsettled runs} keeps ready messages from a client
     * with credit. A client with a selector counts whether or not the messages match.
     */
    public boolean isBlockedByRunLimit() {
        return isAtRunLimit()
                && !source.isEmpty()
                && !isPaused()
                && (anyPullWaits()
                        || selectorFilter.hasDemand()
                        || readyConsumers.stream().anyMatch(Subscriber::hasCredit));
    }

    public SelectorFilter selectorFilter() {
        return selectorFilter;
    }

    /**
     * Returns the messages that the leader must scan for the match cursor with that number, or null if it needs no
     * scan.
     */
    public @Nullable SelectorScanTask scanTask(int matchCursor) {
        return selectorFilter.scanTask(matchCursor, source);
    }

    /**
     * Returns whether each client may have a selector of its own. That requires a work queue whose lanes, if it has
     * any, are priorities.
     */
    public boolean supportsSelectors() {
        return source instanceof RunDeque || parts.totals().definition().hasPriority();
    }

    /** Returns whether some clients have selectors, and some ready consumers have priorities. */
    boolean ranksSelectors() {
        return selectorFilter.hasDemand()
                && (readyConsumers.hasPriorities()
                        || selectorFilter.groups().stream().anyMatch(group -> group.readyConsumers.hasPriorities()));
    }

    UnsettledRunLimit runLimit() {
        return runLimit;
    }

    /**
     * Prepares for a dispatch that may run only in a later command, as in a topic with many subscriptions. Adds the
     * present unsettled runs to the tenant's ledger. If no waiting pull receive has timed out yet, the later dispatch
     * serves them, however late it runs.
     */
    void awaitDispatch() {
        runLimit.updateLedger();
        pending |= pulls != null && pulls.allWaitUntil(parts.context().nowMs());
    }

    /**
     * Makes the dispatch at the end of the current command leave its deliveries to a tick. A publish that is routed to
     * many queues uses this to stay short. Has no effect if no client {@linkplain #hasDemand has demand} then.
     */
    public void deferOnce() {
        deferred = true;
    }

    /** Returns whether the last dispatch left work undone, which a tick must continue. */
    public boolean isPending() {
        return pending;
    }

    /** Returns whether a consumer may have credit, or a pull receive waits. Ignores clients with selectors. */
    public boolean hasDemand() {
        return !readyConsumers.isEmpty() || anyPullWaits();
    }

    /**
     * Delivers messages to the clients that can take them, and then requests the selector scans that they need next.
     *
     * @param max the number of steps wanted. The shard grants fewer if the entry's budget is short, but always a small
     *     minimum, even if that is above {@code max}
     * @return the number of steps taken
     */
    int dispatch(int max) {
        return dispatch(max, false);
    }

    private int dispatch(int max, boolean skipsSource) {
        boolean postponed = deferred && hasDemand();
        deferred = false;
        if (postponed) {
            runLimit.updateLedger();
            pending = true;
            return 0;
        }
        int granted = parts.context().shard().allowedSteps(max);
        if (pulls != null && !pending) {
            selectorFilter.endPastWaits(pulls);
        }
        DispatchRound round = new DispatchRound(this, parts, source, pulls, granted, skipsSource);
        round.run();
        pending = round.isPending();
        int steps = granted - round.stepsLeft();
        selectorFilter.requestScans(source, hasDemand(), isPaused());
        if (pulls != null && !pending) {
            selectorFilter.endScannedWaits(pulls, source);
        }
        parts.context().shard().consumeSteps(steps);
        runLimit.afterDispatch((hasDemand() || selectorFilter.hasDemand()) && !source.isEmpty() && !isPaused());
        return steps;
    }

    /**
     * Dispatches only from the redelivery queue, and stays pending while a client has credit left. A topic uses this
     * while it adds messages there that must precede those of the source, such as copies of retained messages. The
     * source is used too if no requeued message is deliverable and the caller will add no more.
     *
     * @param max the number of steps wanted, as in {@link #dispatch(int)}
     * @param callerAddsMore whether the caller will add further messages before the next dispatch
     * @return the number of steps taken
     */
    public int dispatchWaiting(int max, boolean callerAddsMore) {
        return dispatch(max, callerAddsMore || parts.redeliveries().requeued().first() != null);
    }

    /**
     * Checks the invariants.
     *
     * @param subscribers the consumers without a selector
     * @param upToDate whether a dispatch has run since the last change
     */
    void verify(Iterable<Subscriber> subscribers, boolean upToDate) {
        boolean idle = parts.redeliveries().requeued().first() == null
                && (source.isEmpty()
                        || selectorFilter.isStalled()
                        || runLimit.isReached()
                        || withholdsSource()
                        || parts.totals().keepsExpired()
                        || runLimit.nextDueMs() != Run.NEVER);
        int readyCount = 0;
        boolean stopped = pending || !upToDate || isPaused() || ranksSelectors() && awaitsGroupScan();
        for (Subscriber subscriber : subscribers) {
            Check.that(!subscriber.hasCredit() || subscriber.ready, "a consumer with credit is not marked ready");
            Check.that(
                    subscriber.ready == readyConsumers.stream().anyMatch(subscriber::equals),
                    "a consumer's ready flag differs from the ready consumers");
            readyCount += subscriber.ready ? 1 : 0;
            Check.that(stopped || !subscriber.hasCredit() || idle, "messages wait although a consumer has credit");
        }
        Check.that(
                stopped || parts.redeliveries().stickyKeys().firstDeliverable() == null,
                "a message waits although its key's owner has credit");
        Check.same(readyCount, readyConsumers.size(), "number of ready consumers");
        Check.that(stopped || !anyPullWaits() || idle, "messages wait although a pull receive does");
        if (!stopped) {
            suspects.verify(subscribers);
        }
    }

    private boolean awaitsGroupScan() {
        return selectorFilter.groups().stream()
                .anyMatch(group -> group.readyCursor.isRequesting() || group.waitingCursor.isRequesting());
    }

    void write(StateWriter out) {
        out.bool(pending);
        out.varint(readyConsumers.size());
        readyConsumers.forEach(subscriber -> subscriber.client().write(out));
        suspects.write(out);
        runLimit.write(out);
    }

    void read(StateReader in, Map<ClientKey, Subscriber> subscribers) {
        pending = in.bool();
        for (int left = in.count(); left > 0; left--) {
            Subscriber subscriber = subscribers.get(ClientKey.read(in));
            if (subscriber != null) {
                readyConsumers.add(subscriber);
            }
        }
        suspects.read(in, subscribers);
        runLimit.read(in);
    }
}
