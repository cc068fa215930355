package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.keyed.StateCursors;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription.Options;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the subscriptions of one {@code TopicQueue}, expires the unused ones, and queues those that may have messages
 * to deliver. This class checks no limits or permissions; for the requests of clients, {@link SubscriptionRequests}
 * does.
 *
 * <p>After a dispatch, an active subscription with more work returns to the <em>dispatch queue</em>. Otherwise it may
 * wait for a due time, and, if its consumers can take more, for a message among the idle subscriptions of its list.
 * Changes such as new credit queue it again through {@link #scheduleDispatch}.
 *
 * <p><em>Invariants:</em> a subscription that could deliver a message is in the dispatch queue, or has been dispatched
 * since that became true.
 */
public final class TopicSubscriptions {
    /** The heap that an active subscription takes in addition to a dormant one. */
    private static final int ACTIVE_HEAP_BYTES = 1_700;

    private final TopicParts parts;
    private final TopicMessageLists lists;
    private final DueTimes dueTimes;
    private final StateMap<TopicSubscription> byId = new StateMap<>();
    private final TreeMap<String, TopicSubscription> byName = new TreeMap<>();
    /** The dispatch queue: the subscriptions that wait for a dispatch, in order of arrival. */
    private final ObjectLinkedOpenHashSet<TopicSubscription> dispatchQueue = new ObjectLinkedOpenHashSet<>(2);
    /**
     * When each unused subscription expires, on the group's idle clock. These times are separate from {@code dueTimes},
     * so that a subscription stays dormant until it expires.
     */
    private final DueTimes expiries = new DueTimes();

    /** The next id for a subscription or a message list. The two share one range of ids. */
    long nextId = 1;

    /** The sum of {@link TopicSubscription#weight} over all subscriptions. */
    private int totalWeight;

    private long dormantHeapBytes;

    /** Null until the first call of {@link #offsetAcks()}, so that most topics need no heap for it. */
    @Nullable
    OffsetAcks offsetAcks;

    /**
     * Creates an instance without subscriptions.
     *
     * @param dueTimes receives the time at which each subscription needs a tick, unless it is in the dispatch queue
     */
    public TopicSubscriptions(TopicParts parts, TopicMessageLists lists, DueTimes dueTimes) {
        this.parts = parts;
        this.lists = lists;
        this.dueTimes = dueTimes;
    }

    /** Returns all subscriptions by id, for a caller that may change them. A running capture encodes them first. */
    public Collection<TopicSubscription> all() {
        return byId.all();
    }

    /** Returns all subscriptions for a caller that does not change them. */
    Collection<TopicSubscription> readOnly() {
        return byId.readOnly();
    }

    /** Returns how many subscriptions count against the tenant's quota. That is 0 in a sibling group. */
    public int quotaCount() {
        return parts.context().quotaCount(totalWeight);
    }

    /** Returns the number of subscriptions, where one with a large selector counts several times. */
    public int weightedCount() {
        return totalWeight;
    }

    public StateHeap heap() {
        StateHeap sum = StateHeap.ofSubscriptions(
                dormantHeapBytes + (long) ACTIVE_HEAP_BYTES * parts.activeIds().size());
        for (TopicSubscription each : active()) {
            sum = sum.plus(each.subscription().heap());
        }
        return offsetAcks == null ? sum : sum.plus(StateHeap.ofBacklog(offsetAcks.heapBytes()));
    }

    /** Returns the subscriptions that are not dormant, ordered by id. */
    public List<TopicSubscription> active() {
        return parts.activeIds().longStream().mapToObj(byId::get).toList();
    }

    /** Returns the subscription for a caller that may change it, or null if there is none. */
    public @Nullable TopicSubscription find(long id) {
        return byId.find(id);
    }

    TopicSubscription get(long id) {
        return byId.get(id);
    }

    /** Returns a new object at each call, so that a topic needs no heap for it. */
    public RetentionFloors floors() {
        return new RetentionFloors(this, lists, dueTimes);
    }

    public OffsetAcks offsetAcks() {
        offsetAcks = offsetAcks == null ? new OffsetAcks(parts.context(), this, lists) : offsetAcks;
        return offsetAcks;
    }

    public DefaultExpiry defaultExpiry() {
        return new DefaultExpiry(this, parts);
    }

    boolean hasName(String name) {
        return byName.containsKey(name);
    }

    /** As {@link #find(long)}, by name. A subscription without a name is never found. */
    public @Nullable TopicSubscription find(String name) {
        TopicSubscription found = byName.get(name);
        return found == null ? null : byId.get(found.id());
    }

    /** Returns the subscription with the next greater id, or null. */
    public @Nullable TopicSubscription nextById(long id) {
        return byId.after(id);
    }

    /** Returns the named subscriptions whose names follow the given one, ordered by name, for reading only. */
    public Stream<TopicSubscription> namedAfter(String name) {
        return byName.tailMap(name, false).values().stream();
    }

    /** See {@link SubscriptionRequests#join}. */
    public @Nullable TopicSubscription join(
            SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        return requests().join(spec, keyName, refuse);
    }

    /** See {@link SubscriptionRequests#copyFromPartitionZero}. */
    public void copyFromPartitionZero(DurablePage.Durable durable, BiConsumer<ErrorCode, String> refuse) {
        requests().copyFromPartitionZero(durable, refuse);
    }

    /**
     * Returns whether this partition was just added to its topic. During this <em>growth</em>, the subscription
     * {@link DurablePage#GROWTH} retains all messages for the subscriptions that are still to be copied (ADR 0201).
     */
    boolean isGrowing() {
        return byName.containsKey(DurablePage.GROWTH);
    }

    /** See {@link SubscriptionRequests#seek}. */
    public void seek(String name, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        requests().seek(name, to, refuse);
    }

    /** See {@link SubscriptionRequests#pullFrom}. */
    public @Nullable Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        return requests().pullFrom(spec, refuse);
    }

    /** Returns a new object at each call, so that a topic needs no heap for it. */
    public SubscriptionMatches matches(TopicMaintenance maintenance) {
        return new SubscriptionMatches(this, lists, parts, maintenance);
    }

    /** Returns a new object at each call, so that a topic needs no heap for it. */
    public SubscriptionModes modes() {
        return new SubscriptionModes(this, parts);
    }

    /** Returns a new object for each request, so that a topic needs no heap for it. */
    SubscriptionRequests requests() {
        return new SubscriptionRequests(this, lists, parts);
    }

    /**
     * Returns the message list without filter and selector for a change, and opens it if necessary. A stream keeps this
     * list even without subscriptions.
     */
    public TopicMessageList openUnfilteredList() {
        return findOrOpenList(ListMatch.ALL);
    }

    /** Returns the bytes of the stream's {@link AbortedRecords}. */
    public long abortedBytes() {
        TopicMessageList unfiltered = lists.findReadOnly(ListMatch.ALL);
        return unfiltered == null ? 0 : unfiltered.extras.abortedBytes();
    }

    TopicMessageList findOrOpenList(ListMatch match) {
        TopicMessageList list = lists.findForChange(match);
        return list == null ? lists.open(match, nextId++) : list;
    }

    /** Takes over the messages and the subscription of a work queue that becomes this topic. */
    public void takeOverWorkQueue(QueueHandover from, String name) {
        nextId = from.nextSubscriptionId();
        TopicMessageList list = openUnfilteredList();
        list.ready.inherit(from.ready());
        list.swapDelayed(from.delayed());
        add(new TopicSubscription(from.subscription().id(), new Options(name, list, null), parts))
                .takeOverWorkQueue(from);
    }

    /**
     * Hands the named subscription over to the work queue that this topic becomes. If there is no such subscription,
     * the work queue gets all messages of the unfiltered list. It gets no message that only other lists or
     * subscriptions have.
     */
    public QueueHandover handOverToWorkQueue(String name, long nextPosition, PendingReleases releases) {
        TopicSubscription survivor = find(name);
        if (survivor == null) {
            survivor = open(SubscriptionSpec.NONE.withName(name));
            survivor.seek(StartPosition.EARLIEST);
        }
        lists.beforeChange(survivor.list);
        return survivor.handOverToWorkQueue(nextPosition, nextId, releases);
    }

    /**
     * Opens a subscription that starts with the messages which an added partition has retained during its growth. Only
     * the unfiltered list has those messages, so a filter or selector is applied by selector scans. Without a growth or
     * without such messages, this is the same as {@link #open}.
     */
    TopicSubscription openAtGrowth(SubscriptionSpec spec) {
        TopicSubscription growth = find(DurablePage.GROWTH);
        if (growth == null || growth.list.messages() == 0) {
            return open(spec);
        }
        ListMatch match = ListMatch.of(spec);
        Options options = new Options(spec.name(), lists.beforeChange(growth.list), match.isAll() ? null : match);
        TopicSubscription opened = add(new TopicSubscription(nextId++, options, parts));
        opened.seek(StartPosition.EARLIEST);
        return opened;
    }

    /** Opens a subscription with a message list of its own, for MQTT. See {@link SessionMessageList}. */
    TopicSubscription openForSession(SubscriptionSpec spec) {
        TopicMessageList list = lists.openForSession(spec.filter(), nextId++);
        return add(new TopicSubscription(nextId++, new Options(spec.name(), list, null), parts));
    }

    /** Records the subscription's expiry time in {@link #expiries}. Must follow every change of that time. */
    void scheduleExpiry(TopicSubscription subscription) {
        expiries.set(subscription.id(), subscription.expiryMs());
    }

    /** Restarts the expiry of all unused subscriptions, when their soft-deleted queue is undeleted. */
    public void restartExpiries() {
        for (long id : expiries.dueBy(DueTimes.NEVER - 1, Integer.MAX_VALUE)) {
            TopicSubscription unused = byId.get(id);
            unused.restartExpiry();
            scheduleExpiry(unused);
        }
    }

    /**
     * Predicts how many messages the given definition's limits would drop, summed over all lists. Changes nothing.
     *
     * @param arriving further messages, which each list is assumed to get
     */
    public long predictOverflow(QueueDefinition definition, MessageLoad arriving) {
        return lists.readOnly().stream()
                .mapToLong(list -> ListLimits.predictOverflow(list, definition, arriving))
                .sum();
    }

    /** Returns when the next unused subscription expires, on the group's idle clock, or {@link DueTimes#NEVER}. */
    public long nextExpiryMs() {
        return expiries.nextMs();
    }

    /**
     * Emits an effect with the lag of an unused subscription that the caller removes next, so that the leader counts
     * those messages as dropped and tells the tenant. Emits nothing if the lag is 0, or for a stream or state queue,
     * which loses no messages with a subscription.
     *
     * @param clientId empty unless the subscription ends with a session
     */
    public void reportExpiry(long id, String clientId) {
        TopicSubscription expired = byId.get(id);
        QueueDefinition topic = parts.topicTotals().definition();
        if (topic.form() == GroupForm.TOPIC) {
            parts.context()
                    .emitEndedUnused(
                            topic.name(),
                            expired.name,
                            clientId,
                            expired.stats().lag());
        }
    }

    /**
     * Deletes the subscriptions that were unused for too long, as far as the budget allows. They are not soft-deleted,
     * so their unsettled messages, and those that only they had not read, are lost.
     *
     * @param onRemoved receives the message list of each removed subscription, and must trim it
     */
    public void expire(WorkBudget budget, Consumer<TopicMessageList> onRemoved) {
        for (long id : expiries.dueBy(parts.context().idleClock().nowMs(), WorkBudget.MAX_VISITS)) {
            if (!budget.visit()) {
                return;
            }
            TopicSubscription expired = byId.get(id);
            reportExpiry(id, "");
            remove(expired);
            onRemoved.accept(expired.list);
        }
    }

    /**
     * Ensures that a subscription exists, with or without consumers and regardless of quotas. That is for those which
     * the topic's options declare, and for {@link DurablePage#GROWTH}. It becomes durable, and loses its owner and its
     * expiry. Only {@link SubscriptionMatches} changes the filter and the selector of an existing subscription.
     */
    public void declare(String name, String filter) {
        String where = parts.topicTotals()
                .definition()
                .options()
                .get(QueueOption.SELECTORS)
                .entries()
                .getOrDefault(name, "");
        TopicSubscription existing = find(name);
        TopicSubscription declared =
                existing == null ? open(new SubscriptionSpec(name, filter, true).withWhere(where)) : existing;
        declared.markDeclared();
        floors().update(declared);
        SubscriptionMode mode = SubscriptionModes.declared(parts.topicTotals().definition(), name);
        if (mode != SubscriptionMode.DEFAULT) {
            SubscriptionModes.set(declared, mode);
        }
        if (existing != null) {
            scheduleExpiry(existing);
        }
    }

    /**
     * Opens the subscription that continues a soft-deleted one.
     *
     * @param formerId the id that it had before, or 0 to assign a new id
     */
    TopicSubscription reopen(long formerId, Options options) {
        return add(new TopicSubscription(formerId == 0 ? nextId++ : formerId, options, parts));
    }

    /**
     * Opens a subscription without any checks. In a topic, it reads the list of its filter and selector. In a stream,
     * it reads the unfiltered list, and selector scans apply its filter and selector.
     */
    TopicSubscription open(SubscriptionSpec spec) {
        ListMatch match = ListMatch.of(spec);
        boolean needsScans = parts.topicTotals().definition().isStream() && !match.isAll();
        TopicMessageList list = needsScans ? openUnfilteredList() : findOrOpenList(match);
        return add(new TopicSubscription(nextId++, new Options(spec.name(), list, needsScans ? match : null), parts));
    }

    /**
     * Copies the durable subscriptions of another queue without their messages, for a change of the queue type to or
     * from {@code state}. Always skips subscriptions with a selector, which a state queue cannot have. In a state
     * queue, also skips those beyond its maximum number.
     */
    public void copyDurablesFrom(TopicSubscriptions from) {
        for (TopicSubscription old : from.all()) {
            if (old.isDurable()
                    && old.match().selector().isAll()
                    && (parts.stateCursors() == null || weightedCount() < StateCursors.MAX)) {
                TopicSubscription copy =
                        open(new SubscriptionSpec(old.name, old.match().filter(), true));
                copy.copySettings(old);
                count(copy, -1);
                copy.formerMatches = old.formerMatches;
                count(copy, 1);
                scheduleExpiry(copy);
                floors().update(copy);
            }
        }
    }

    private TopicSubscription add(TopicSubscription subscription) {
        byId.put(subscription.id(), subscription);
        if (subscription.list.session != null) {
            subscription.list.session.subscription = subscription;
        }
        scheduleExpiry(subscription);
        if (!subscription.name.isEmpty()) {
            byName.put(subscription.name, subscription);
        }
        count(subscription, 1);
        floors().update(subscription);
        return subscription;
    }

    /** Adds the subscription's weight and heap to the sums, or subtracts them if {@code sign} is -1. */
    void count(TopicSubscription subscription, int sign) {
        parts.context().ledger().addSubscriptions(parts.context().quotaCount(sign * subscription.weight()));
        totalWeight += sign * subscription.weight();
        dormantHeapBytes += sign * subscription.heapBytes();
    }

    /** Removes a subscription with its cursor and its unsettled messages. The caller must trim its message list. */
    public void remove(TopicSubscription subscription) {
        subscription.close();
        floors().release(subscription);
        if (offsetAcks != null) {
            offsetAcks.removed(subscription);
        }
        expiries.set(subscription.id(), DueTimes.NEVER);
        dueTimes.set(subscription.id(), DueTimes.NEVER);
        byId.remove(subscription.id());
        byName.remove(subscription.name);
        dispatchQueue.remove(subscription);
        lists.beforeChange(subscription.list).idleSubscriptions.remove(subscription);
        if (subscription.list.session != null) {
            subscription.list.session.close();
        }
        count(subscription, -1);
    }

    /**
     * Removes the active subscriptions of a topic that ends, and subtracts all subscriptions from the tenant's count.
     * Dormant ones have no unsettled messages to release, and stay in this object, which must not be used afterwards.
     */
    public void removeAll() {
        active().forEach(this::remove);
        parts.context().ledger().addSubscriptions(parts.context().quotaCount(-totalWeight));
    }

    /**
     * Queues an active subscription for a dispatch, after its consumers, their credit or its messages have changed.
     * Of a dormant one, it only updates the {@linkplain RetentionFloors floor}.
     */
    public void scheduleDispatch(TopicSubscription subscription) {
        floors().update(subscription);
        if (!subscription.isDormant()) {
            lists.beforeChange(subscription.list).idleSubscriptions.remove(subscription);
            subscription.subscription().awaitDispatch();
            enqueue(subscription);
        }
    }

    private void enqueue(TopicSubscription subscription) {
        dueTimes.set(subscription.id(), DueTimes.NEVER);
        dispatchQueue.add(subscription);
    }

    /**
     * Decides after a dispatch what the subscription waits for next: another dispatch, a tick, or new messages. Starts
     * its expiry if its last user has left. It {@linkplain TopicSubscription#becomeDormantIfUnused may become dormant}.
     */
    public void afterDispatch(TopicSubscription subscription) {
        floors().update(subscription);
        if (offsetAcks != null) {
            offsetAcks.afterDispatch(subscription);
        }
        if (subscription.beginExpiry()) {
            scheduleExpiry(subscription);
        }
        if (subscription.subscription().dispatcher().isPending()) {
            enqueue(subscription);
            return;
        }
        dueTimes.set(subscription.id(), subscription.subscription().nextDueMs());
        if (subscription.subscription().dispatcher().hasDemand()) {
            lists.beforeChange(subscription.list).idleSubscriptions.add(subscription);
        } else {
            subscription.becomeDormantIfUnused();
        }
    }

    /** Queues the idle subscriptions of a list for a dispatch, after the list has received messages. */
    public void wakeIdleSubscriptions(TopicMessageList list) {
        while (!list.idleSubscriptions.isEmpty()) {
            enqueue(list.idleSubscriptions.removeFirst());
        }
    }

    public boolean hasPendingDispatch() {
        return !dispatchQueue.isEmpty();
    }

    /** Removes the first subscription from the dispatch queue, and returns it. */
    public TopicSubscription pollPendingDispatch() {
        TopicSubscription next = dispatchQueue.removeFirst();
        byId.beforeChange(next.id());
        return next;
    }

    /** Returns the cursors that read a list. Scans all subscriptions, unless the list belongs to an MQTT session. */
    public List<ListCursor> cursorsOf(TopicMessageList list) {
        if (list.session != null) {
            TopicSubscription only = list.session.subscription;
            return only == null ? List.of() : List.of(byId.get(only.id()).listCursor());
        }
        return byId.all().stream()
                .filter(subscription -> subscription.list == list)
                .map(TopicSubscription::listCursor)
                .toList();
    }

    /** Returns the runs of all subscriptions that are checked out or wait for redelivery. */
    public List<Run> unsettledRuns() {
        List<Run> runs = new ArrayList<>();
        for (TopicSubscription subscription : active()) {
            subscription.subscription().forEachRun(runs::add);
        }
        return runs;
    }

    public void verify() {
        floors().verify();
        for (TopicSubscription each : byId.all()) {
            Check.same(each.expiryMs(), expiries.dueMs(each.id()), "expiry of a subscription");
            boolean listed = parts.activeIds().contains(each.id())
                    || dispatchQueue.contains(each)
                    || dueTimes.dueMs(each.id()) != DueTimes.NEVER;
            Check.that(listed != each.isDormant(), "a dormant subscription has work, or an active one is not listed");
        }
        for (TopicSubscription subscription : active()) {
            boolean queued = dispatchQueue.contains(subscription);
            subscription.subscription().verify(Run.NEVER, !queued);
            Check.that(
                    queued
                            || subscription.list.idleSubscriptions.contains(subscription)
                            || !subscription.subscription().dispatcher().hasDemand(),
                    "a subscription with consumers is never served");
            long dueMs = queued ? DueTimes.NEVER : subscription.subscription().nextDueMs();
            dueTimes.verify(subscription.id(), dueMs, parts.context().nowMs());
        }
    }

    public void write(StateWriter out) {
        out.varint(nextId);
        byId.write(out, TopicSubscriptionCodec::write);
        writeIds(dispatchQueue, out);
        lists.writeEach(out, (list, to) -> writeIds(list.idleSubscriptions, to));
    }

    private static void writeIds(Collection<TopicSubscription> subscriptions, StateWriter out) {
        out.varint(subscriptions.size());
        subscriptions.forEach(subscription -> out.varint(subscription.id()));
    }

    /** Reads the subscriptions from a snapshot. The message lists must have been read before. */
    public void read(StateReader in) {
        nextId = in.varint();
        for (int left = in.count(); left > 0; left--) {
            add(TopicSubscriptionCodec.read(in, lists, parts));
        }
        active().forEach(subscription ->
                dueTimes.set(subscription.id(), subscription.subscription().nextDueMs()));
        readIds(in, dispatchQueue);
        dispatchQueue.forEach(subscription -> dueTimes.set(subscription.id(), DueTimes.NEVER));
        lists.readEach(in, list -> readIds(in, list.idleSubscriptions));
    }

    private void readIds(StateReader in, Collection<TopicSubscription> into) {
        for (int left = in.count(); left > 0; left--) {
            into.add(byId.get(in.varint()));
        }
    }
}
