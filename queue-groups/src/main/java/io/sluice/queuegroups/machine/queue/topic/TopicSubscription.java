package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Selector;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.context.LastUseClock;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.keyed.RetainedScan;
import io.sluice.queuegroups.machine.queue.keyed.StateCursor;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.UnreadMessages;
import io.sluice.queuegroups.machine.subscription.DeliveryAttempts;
import io.sluice.queuegroups.machine.subscription.RedeliveryQueue;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of a topic or stream: a cursor in a message list, and the consumers that share this cursor.
 *
 * <p>Messages that are checked out or wait for redelivery belong to the subscription until they are settled. Without
 * such messages and without consumers, it becomes <em>dormant</em> at its next dispatch, unless it has had a pull
 * receive. It then stores only its settings and its cursor. Otherwise it is <em>active</em>, and also has a
 * {@link Subscription}, which delivers the messages.
 */
public final class TopicSubscription implements RedriveTarget {
    private static final int DORMANT_HEAP_BYTES = 380;

    /** A redrive pauses while so many runs wait for redelivery, since they take more heap than runs in a list. */
    private static final int MAX_REQUEUED_RUNS = 1_000;

    /** Empty for a subscription without a name. */
    final String name;

    /** Changes only in {@link #continueIn}. */
    public TopicMessageList list;
    /** The scan for retained MQTT messages that are still to be copied, or null. */
    @Nullable
    RetainedScan retainedScan;

    /** The messages that an MQTT session still gets from outside its message list, or null if there are none. */
    @Nullable
    SessionFeed feed;

    /**
     * The filter and selector that selector scans apply to an unfiltered list; null if the list's own match applies.
     */
    @Nullable
    ListMatch scanMatch;

    FormerMatches formerMatches = FormerMatches.NONE;
    /** Changes only through {@link SubscriptionModes}. */
    SubscriptionMode mode = SubscriptionMode.DEFAULT;

    private final long id;
    private final TopicParts parts;
    private ListCursor listCursor;

    /** In a state queue, the cursor in the state table, which is read instead of the message list; else null. */
    private final @Nullable StateCursor stateCursor;
    /** Whether the subscription remains when its last consumer leaves. */
    private boolean durable;
    /** The name of the API key that made it durable while the topic served one consumer at a time; else empty. */
    private String ownerKeyName = "";

    private boolean paused;

    /** How long the subscription may be unused before it expires; 0 for no limit. */
    long expireAfterMs;

    /** Until this idle-clock time, the subscription counts as used by a client that its node disconnected; or 0. */
    private long awaitedUntilMs;

    /**
     * When the subscription expires, on the group's idle clock; {@link Run#NEVER} while it is in use or cannot expire.
     */
    private long expiryMs = Run.NEVER;
    /** The number of messages that expired before the subscription last became active. */
    private long expiredCount;

    /** The number of messages that have left it since format version 3, except those that were dropped unread. */
    private long leftCount;

    private long lastUseMs;
    /** Null while the subscription is dormant. */
    private @Nullable Active active;

    /** The parts that only an active subscription has. */
    private record Active(QueueTotals totals, Subscription consumers) {}

    /**
     * Creates a dormant subscription, and opens its cursors in the list and, in a state queue, in the state table.
     *
     * @param cursorFactory creates the list cursor from a callback, which the cursor must call for each run that is
     *     taken
     */
    private TopicSubscription(
            long id, Options options, TopicParts parts, Function<Consumer<Run>, ListCursor> cursorFactory) {
        this.id = id;
        this.parts = parts;
        this.name = options.name();
        this.list = options.list();
        this.scanMatch = options.scanMatch();
        this.lastUseMs = parts.context().lastUseClock().initial();
        Consumer<Run> onTake = run -> activate().totals.addStored(run);
        this.listCursor = cursorFactory.apply(onTake);
        this.stateCursor =
                parts.stateCursors() == null ? null : parts.stateCursors().open(id, list.filter);
        if (stateCursor != null) {
            stateCursor.onTake(onTake);
        }
    }

    /** Creates a subscription that gets the messages which are published from now on. */
    TopicSubscription(long id, Options options, TopicParts parts) {
        this(
                id,
                options,
                parts,
                onTake -> new ListCursor(options.list().ready, parts.context().nowMs(), onTake));
    }

    /** Creates a dormant subscription from a snapshot. Reads the cursor first, and then the state. */
    static TopicSubscription restore(
            long id, Options options, TopicParts parts, StateReader in, Supplier<TopicSubscriptionState> stateReader) {
        TopicSubscription restored =
                new TopicSubscription(id, options, parts, onTake -> ListCursor.read(in, options.list().ready, onTake));
        TopicSubscriptionState state = stateReader.get();
        restored.durable = state.durable();
        restored.ownerKeyName = state.ownerKeyName();
        restored.paused = state.paused();
        restored.expireAfterMs = state.expireAfterMs();
        restored.awaitedUntilMs = state.awaitedUntilMs();
        restored.expiryMs = state.expiryMs();
        restored.expiredCount = state.expiredCount();
        restored.leftCount = state.leftCount();
        restored.lastUseMs = state.lastUseMs();
        return restored;
    }

    TopicSubscriptionState state() {
        long expired = totalExpiredCount();
        long usedMs = lastUseMs();
        return new TopicSubscriptionState(
                durable, ownerKeyName, paused, expireAfterMs, awaitedUntilMs, expiryMs, expired, leftCount, usedMs);
    }

    /** What a subscription is created with. The components are described at the fields of the same names. */
    record Options(
            String name, TopicMessageList list, @Nullable ListMatch scanMatch) {}

    public long id() {
        return id;
    }

    /** Returns the filter and selector of this subscription. */
    public ListMatch match() {
        return scanMatch == null ? list.match : scanMatch;
    }

    /** Returns how many times it counts against the tenant's quota of subscriptions. A large selector counts more. */
    int weight() {
        return TenantCounts.weight(match().selector());
    }

    /** Returns the heap that the subscription takes while it is dormant. It changes only with the match. */
    long heapBytes() {
        long matchBytes = formerMatches.heapBytes() + (scanMatch == null ? 0 : scanMatch.heapBytes());
        return DORMANT_HEAP_BYTES + TextHeap.bytes(name) + matchBytes;
    }

    boolean isDurable() {
        return durable;
    }

    /** Returns the spec that creates the same subscription in another partition. */
    public SubscriptionSpec spec() {
        return new SubscriptionSpec(name, match().filter(), durable)
                .withWhere(match().selector().text())
                .withExpireAfterMs(expireAfterMs)
                .withMode(mode);
    }

    /** Copies the settings of a durable subscription into this new one. It has no users yet, so its expiry begins. */
    void copySettings(TopicSubscription old) {
        durable = true;
        ownerKeyName = old.ownerKeyName;
        lastUseMs = old.lastUseMs();
        pause(old.paused);
        expireAfterMs = old.expireAfterMs;
        expiryMs = expireAfterMs == 0
                ? Run.NEVER
                : Math.min(old.expiryMs, parts.context().idleClock().nowMs() + expireAfterMs);
    }

    DurablePage.Durable settings() {
        return new DurablePage.Durable(
                name, match().filter(), match().selector().text(), expireAfterMs, paused);
    }

    String ownerKeyName() {
        return ownerKeyName;
    }

    /** Gives this new subscription the settings of the soft-deleted one that it continues. */
    void resume(DurablePage.Durable settings, String keyName, long formerLeftCount) {
        durable = true;
        ownerKeyName = keyName;
        leftCount = formerLeftCount;
        pause(settings.paused());
        markUsed(settings.expireAfterMs());
    }

    /**
     * Makes the subscription durable at a consumer's request. If it was not durable, and the consumer mode is not
     * {@code shared}, that API key then owns it.
     */
    void makeDurableFor(String keyName) {
        ownerKeyName = durable || isShared() ? ownerKeyName : keyName;
        durable = true;
    }

    /** Makes the subscription durable without an owner and without expiry, since the topic's options declare it. */
    void markDeclared() {
        expireAfterMs = 0;
        expiryMs = Run.NEVER;
        awaitedUntilMs = 0;
        ownerKeyName = "";
        durable = true;
    }

    /** Returns whether the topic's options declare this subscription. */
    boolean isDeclared() {
        QueueDefinition definition = parts.topicTotals().definition();
        return definition.options().get(QueueOption.SUBSCRIPTIONS).entries().containsKey(name)
                || !name.isEmpty() && name.equals(definition.defaultSubscription());
    }

    /**
     * Records a use, which stops the expiry. The caller must then call {@link TopicSubscriptions#scheduleExpiry}.
     *
     * @param newExpireAfterMs how long it may be unused from now on; ignored if it is 0, or if the subscription is
     *     declared or not durable
     */
    void markUsed(long newExpireAfterMs) {
        lastUseMs = parts.context().lastUseClock().now();
        awaitedUntilMs = 0;
        expiryMs = Run.NEVER;
        if (newExpireAfterMs > 0 && durable && !isDeclared()) {
            expireAfterMs = Math.min(newExpireAfterMs, MessageValidator.MAX_DURATION_MS);
        }
    }

    /**
     * Keeps the subscription for {@code returnMs} more, for a leaving consumer whose client will reconnect. Does
     * nothing for a subscription without a name, since no later consumer could find it, or for a durable one that never
     * expires.
     */
    public void awaitClient(int returnMs) {
        if (!name.isEmpty() && (!durable || expireAfterMs > 0)) {
            awaitedUntilMs = parts.context().idleClock().nowMs() + returnMs;
        }
    }

    /**
     * Starts the expiry if the last user has just left, and returns whether it did. Call it only for an active
     * subscription, since it can make a dormant one active.
     */
    boolean beginExpiry() {
        boolean begins = mayExpire() && expiryMs == Run.NEVER && subscription().userCount() == 0;
        if (begins) {
            restartExpiry();
        }
        return begins;
    }

    boolean mayExpire() {
        return expireAfterMs > 0 || awaitedUntilMs > 0;
    }

    /** Sets the expiry to {@link #expireAfterMs} after now, or after {@link #awaitedUntilMs} if that is later. */
    void restartExpiry() {
        expiryMs = Math.max(awaitedUntilMs, parts.context().idleClock().nowMs()) + expireAfterMs;
    }

    long expiryMs() {
        return expiryMs;
    }

    /**
     * Makes the subscription non-durable, so that it ends with its only consumer. Returns null if that was done, and
     * otherwise the reason why the subscription must remain. Can make a dormant subscription active.
     */
    public @Nullable String abandon() {
        if (isDeclared()) {
            return "subscription " + name + " stays, since its queue declares it: take it out of the queue's options";
        }
        if (subscription().userCount() > 1) {
            return "subscription " + name + " stays, since others use it: close them first";
        }
        durable = false;
        awaitedUntilMs = 0;
        return null;
    }

    /** Returns the cursor from which messages are delivered: in the state table of a state queue, else in the list. */
    UnreadMessages unread() {
        return stateCursor == null ? listCursor : stateCursor;
    }

    /** Returns whether a consumer with that API key may join. Ownership is ignored in the mode {@code shared}. */
    boolean isAccessibleTo(String keyName) {
        return isShared() || ownerKeyName.isEmpty() || ownerKeyName.equals(keyName);
    }

    private boolean isShared() {
        return parts.topicTotals().definition().consumerMode() == ConsumerMode.SHARED;
    }

    public boolean isDormant() {
        return active == null;
    }

    /** Returns the active parts, and creates them if the subscription is dormant. */
    private Active activate() {
        if (active == null) {
            QueueTotals totals = new QueueTotals(
                    parts.context(),
                    stateCursor == null ? parts.unsettledRuns() : stateCursor,
                    parts.topicTotals().definition(),
                    parts.topicTotals());
            totals.assignToSubscription(name, this::countLeft);
            totals.setMode(mode);
            active = new Active(totals, new Subscription(id, parts.context(), totals, unread(), parts.deadLetters()));
            active.consumers.dispatcher().pauseIndividually(paused);
            parts.activeIds().add(id);
            restartScans();
        }
        return active;
    }

    /**
     * Becomes dormant if it has neither consumers nor unsettled messages. After a pull receive it never does, since its
     * tags must not be used again.
     */
    void becomeDormantIfUnused() {
        if (active != null && active.consumers.leaseHolders().isEmpty() && active.consumers.unsettledRuns() == 0) {
            expiredCount = totalExpiredCount();
            lastUseMs = lastUseMs();
            active = null;
            parts.activeIds().remove(id);
        }
    }

    /** Returns when the subscription was last used. See {@link LastUseClock}. */
    public long lastUseMs() {
        return active == null ? lastUseMs : Math.max(lastUseMs, active.totals.lastUseMs());
    }

    boolean tracksLeftCount() {
        return parts.context().shard().has(FormatFeature.SUBSCRIPTION_LEFT_COUNT);
    }

    void countLeft(long count) {
        leftCount += tracksLeftCount() ? count : 0;
    }

    void countExpired(long count) {
        expiredCount += count;
    }

    private long totalExpiredCount() {
        return expiredCount + (active == null ? 0 : active.totals.counters().dropped(DropReason.EXPIRED));
    }

    public void pause(boolean nowPaused) {
        paused = nowPaused;
        if (active != null) {
            active.consumers.dispatcher().pauseIndividually(paused);
        }
    }

    /** Applies a new definition of the topic. Makes a dormant subscription active. */
    public void redefine(QueueDefinition definition, boolean deadLetterQueueChanged) {
        activate().totals.redefine(definition);
        subscription().applyDefinition(deadLetterQueueChanged);
    }

    /** Makes the selector scans of an active subscription apply its match, if its list needs that. */
    void restartScans() {
        if (active != null) {
            boolean scans = scanMatch != null || list.match.selector().readsBody();
            boolean byKey = scans && parts.topicTotals().definition().keySyntax() == KeySyntax.DOTS;
            Selector selector = scans ? match().selector() : Selector.ALL;
            active.consumers.selectorFilter().filterListBy(byKey ? match().filter() : KeyFilter.ALL, selector);
        }
    }

    /** Replaces the cursor by one at a position of another list. The caller must trim the former list. */
    void continueIn(TopicMessageList other, long position, long missed) {
        ListCursor former = listCursor;
        long sinceMs = former.sinceMs();
        former.close();
        list = other;
        listCursor =
                new ListCursor(other.ready, sinceMs, run -> activate().totals.addStored(run));
        listCursor.resume(position, sinceMs, missed);
        listCursor.restoreAcksAhead(former.acksAhead());
        if (active != null) {
            active.consumers.readFrom(unread(), null);
        }
    }

    ListCursor listCursor() {
        return listCursor;
    }

    /** Returns the part that delivers messages. Makes a dormant subscription active, so queries must not call it. */
    @Override
    public Subscription subscription() {
        return activate().consumers;
    }

    @Override
    public String subscriptionName() {
        return name;
    }

    /**
     * Returns -1 in a stream. Otherwise returns 0 while too many runs are unsettled, and else the whole run's count.
     * The topic's limits do not apply.
     */
    @Override
    public int fitting(Run run) {
        if (parts.topicTotals().definition().isStream()) {
            // Redriven messages would need new positions, which would leave a gap in the stream's offsets.
            return -1;
        }
        boolean full = active != null
                && (active.consumers.dispatcher().isAtRunLimit()
                        || active.consumers.redeliveries().runs() >= MAX_REQUEUED_RUNS);
        return full ? 0 : run.count();
    }

    /**
     * Accepts redriven messages into the redelivery queue, under new positions. Unless the topic delays them, they are
     * delivered before all unread messages of the list.
     */
    @Override
    public void acceptRedriven(Run run) {
        QueueDefinition definition = parts.topicTotals().definition();
        Run entering =
                definition.prepareMovedIn(run.withoutOrigin(), parts.context().shard());
        long delayMs = definition.redriveDelayMs(parts.context().shard());
        long notBeforeMs = delayMs == 0 ? 0 : parts.context().nowMs() + delayMs;
        Run positioned = list.assignPositions(delayMs == 0 ? entering : entering.withTimes(notBeforeMs, Run.NEVER));
        if (mode != SubscriptionMode.DEFAULT) {
            positioned =
                    activate().totals.order().apply(positioned, parts.context().shard());
        }
        addWaitingRun(new WaitingRun(positioned, DeliveryAttempts.NONE, notBeforeMs));
        parts.context().ledger().release(run);
    }

    /** Accepts the copy of a retained message. It is delivered before all unread messages of the list. */
    void addRetainedCopy(Run run) {
        addWaitingRun(new WaitingRun(list.assignPositions(run), DeliveryAttempts.NONE, 0));
    }

    /** Adds a run to the redelivery queue, and takes a reference to its messages. */
    void addWaitingRun(WaitingRun waiting) {
        activate().totals.addStored(waiting.run());
        subscription().redeliveries().add(waiting);
    }

    /**
     * Removes a run from the redelivery queue. Its messages now wait elsewhere, so they do not count as having left.
     */
    void removeWaitingRun(WaitingRun waiting) {
        subscription().redeliveries().remove(waiting);
        activate().totals.adjustSums(-waiting.run().count(), -waiting.run().bytes());
        parts.unsettledRuns().release(waiting.run());
    }

    /** Returns whether the subscription has no consumers, not even departed ones, and has never had a pull receive. */
    boolean isUnused() {
        return active == null || active.consumers.leaseHolders().isEmpty();
    }

    /**
     * Returns whether the subscription must end now: it is not durable, has no consumer, and awaits no client. Makes a
     * dormant subscription active if it is not durable and awaits no client, so queries must not call it.
     */
    public boolean checkAbandoned() {
        return !durable
                && awaitedUntilMs <= parts.context().idleClock().nowMs()
                && subscription().subscribers().isEmpty();
    }

    public SubscriptionStats stats() {
        return TopicSubscriptionStats.of(this, parts);
    }

    /** Returns how many messages of its lag cannot be delivered yet, because of a delay or a visibility timeout. */
    public long withheldMessages() {
        RedeliveryQueue waiting = active == null ? null : active.consumers.redeliveries();
        return waiting == null ? 0 : waiting.delayedMessages() + waiting.hiddenMessages();
    }

    /**
     * Drops the subscription's unread and waiting messages and those of departed consumers, and ends its scans of
     * retained messages. Other checked-out messages stay, and so do the delayed messages of the list.
     */
    public void purge() {
        retainedScan = null;
        if (feed != null) {
            feed.purge();
        }
        long count = unread().skipAll();
        countLeft(count);
        if (active != null) {
            count += active.consumers.redeliveries().messages();
            active.consumers.purge();
        }
        parts.topicTotals().countDropped(count, DropReason.PURGED);
    }

    /** Moves the cursor to the given position. All unsettled messages are removed, and are not requeued. */
    void seek(StartPosition to) {
        if (active != null) {
            active.consumers.releaseAllMessages();
        }
        long unreadCount = listCursor.messages() - listCursor.ackedAheadCount();
        listCursor.seek(StreamOffsets.offset(list.ready, to, parts.context().shard()));
        countLeft(Math.max(0, unreadCount - listCursor.messages()));
    }

    /** Takes over the consumers of a work queue that becomes a topic. This new subscription reads its whole list. */
    void takeOverWorkQueue(QueueHandover from) {
        seek(StartPosition.EARLIEST);
        from.totals().joinTopic(parts.unsettledRuns(), parts.topicTotals());
        from.subscription().forEachRun(run -> {
            parts.unsettledRuns().acquire(run);
            parts.context().ledger().release(run);
        });
        from.subscription().readFrom(listCursor, null);
        from.totals().assignToSubscription(name, this::countLeft);
        active = new Active(from.totals(), from.subscription());
        parts.activeIds().add(id);
        markDeclared();
    }

    /** Hands its consumers and its unsettled, unread and delayed messages to a work queue, and becomes dormant. */
    QueueHandover handOverToWorkQueue(long nextPosition, long nextId, PendingReleases releases) {
        Active leaving = activate();
        pause(false);
        leaving.consumers.selectorFilter().filterListBy(KeyFilter.ALL, Selector.ALL);
        leaving.consumers.forEachRun(parts.unsettledRuns()::transfer);
        leaving.totals.leaveTopic();
        active = null;
        parts.activeIds().remove(id);
        releases.releaseLater(list.ready.takeBefore(listCursor.position()));
        RunDeque unread = list.ready.takeBefore(list.ready.end());
        return new QueueHandover(
                leaving.totals, leaving.consumers, unread, list.swapDelayed(new DelayedRuns()), nextPosition, nextId);
    }

    /** Releases its unsettled messages, and closes its cursor. */
    void close() {
        subscription().closeSilently();
        parts.activeIds().remove(id);
        listCursor.close();
        if (parts.stateCursors() != null) {
            parts.stateCursors().close(id);
        }
    }
}
