package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.machine.context.ChangeTracker;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.keyed.StateCursors;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import io.sluice.queuegroups.machine.queue.topic.OffsetAcks;
import io.sluice.queuegroups.machine.queue.topic.PositionCounter;
import io.sluice.queuegroups.machine.queue.topic.RetainedMessages;
import io.sluice.queuegroups.machine.queue.topic.SoftDeletedSubscriptions;
import io.sluice.queuegroups.machine.queue.topic.StreamDetails;
import io.sluice.queuegroups.machine.queue.topic.StreamOverlap;
import io.sluice.queuegroups.machine.queue.topic.TopicMaintenance;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageLists;
import io.sluice.queuegroups.machine.queue.topic.TopicParts;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.queue.topic.TopicStats;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.PageReplacement;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.SharedRuns;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of type {@code topic}: each subscription receives every message that matches its filter. A {@code stream} is
 * a topic whose unfiltered message list stores messages until their retention ends.
 *
 * <p>The log contains each message once. The state refers to it once for each filter whose subscriptions have yet to
 * read it, and once for all subscriptions in which it is unsettled.
 *
 * <p>One command delivers only a limited number of runs. The remaining subscriptions wait, and the leader logs FAN_OUT
 * commands for them, which are charged to the tenant.
 *
 * <p>This class connects the parts: {@link TopicIntake} stores new messages, {@link TopicMaintenance} runs ticks, and
 * {@link TopicSubscriptionAdmin} performs operations on single subscriptions.
 */
public final class TopicQueue implements Queue {
    private static final int HEAP_BYTES = 2_500;

    /**
     * In a snapshot, this value in place of the next position announces the soft-deleted subscriptions, after which the
     * real position follows. Positions begin at 1, so it is unambiguous.
     */
    private static final long HAS_DELETED = 0;

    private final GroupContext context;
    private final QueueTotals totals;
    private final DeadLetters deadLetters;
    private final PositionCounter positions = new PositionCounter();
    private final SharedRuns sharedRuns;
    private final TopicMessageLists lists;
    private final StreamOverlap overlap;
    private final TopicSubscriptions subscriptions;
    private final SoftDeletedSubscriptions softDeleted;
    private final ChangeTracker.TrackedItem changeHandle;
    private final TopicIntake intake;
    /** This and {@link #sessions} are null unless the queue is an MQTT topic. */
    private final @Nullable RetainedMessages retainedMessages;

    private final @Nullable TopicSessions sessions;
    private final TopicMaintenance maintenance;
    private final TopicSubscriptionAdmin admin;

    TopicQueue(GroupContext context, QueueDefinition definition, DeadLetters deadLetters) {
        this(context, definition, deadLetters, null);
    }

    /**
     * Creates an empty topic.
     *
     * @param cursors null, unless this is the inner topic of a state queue. Its subscriptions then read from these
     *     cursors instead of from message lists
     */
    TopicQueue(
            GroupContext context, QueueDefinition definition, DeadLetters deadLetters, @Nullable StateCursors cursors) {
        this.context = context;
        this.totals = new QueueTotals(context, definition);
        this.deadLetters = deadLetters;
        this.retainedMessages = definition.isMqttTopic() ? new RetainedMessages(context, totals) : null;
        this.sharedRuns = cursors == null ? new SharedRuns(context.ledger()) : cursors.unsettled;
        this.lists = new TopicMessageLists(new TopicMessageList.Shared(context, totals, positions, this::cursorsOf));
        this.overlap = new StreamOverlap(context.ledger(), lists, sharedRuns);
        DueTimes due = new DueTimes();
        TopicParts parts = new TopicParts(context, totals, sharedRuns, deadLetters, cursors);
        this.subscriptions = new TopicSubscriptions(parts, lists, due);
        this.maintenance = new TopicMaintenance(context, lists, subscriptions, retainedMessages, due);
        this.softDeleted = new SoftDeletedSubscriptions(context, totals, lists, subscriptions, maintenance::trim);
        this.changeHandle = new ChangeTracker.TrackedItem(context, definition.queueId());
        this.intake = new TopicIntake(parts, positions, lists, subscriptions, retainedMessages, maintenance);
        this.sessions = retainedMessages == null
                ? null
                : new TopicSessions(context, lists, subscriptions, retainedMessages, positions, maintenance::trim);
        this.admin = new TopicSubscriptionAdmin(subscriptions, softDeleted, sessions, maintenance);
    }

    @Override
    public void markChanged() {
        changeHandle.markChanged(definition().queueId());
    }

    @Override
    public QueueDefinition definition() {
        return totals.definition();
    }

    /** Also creates or changes the subscriptions that the options declare, and the unfiltered list of a stream. */
    @Override
    public void redefine(QueueDefinition definition) {
        QueueDefinition before = definition();
        boolean deadLetterQueueChanged = definition.deadLetterQueueId() != before.deadLetterQueueId();
        totals.redefine(definition);
        if (context.shard().has(FormatFeature.LIVE_OPTIONS)) {
            lists.allForChange().forEach(TopicMessageList::applyDefinition);
            lists.allForChange().forEach(maintenance::noteDue);
        }
        for (TopicSubscription subscription : subscriptions.active()) {
            subscription.redefine(definition, deadLetterQueueChanged);
            subscriptions.scheduleDispatch(subscription);
        }
        if (definition.keepsUnacked() != before.keepsUnacked()) {
            subscriptions.all().forEach(subscriptions.floors()::update);
        }
        // Follows the new type, so that a stream keeps its messages. Precedes new subscriptions, since a backlog would
        // have to be copied if one of them shared its list.
        admin.matches().apply(before, definition);
        definition.options().get(QueueOption.SUBSCRIPTIONS).entries().forEach(subscriptions::declare);
        if (!definition.defaultSubscription().isEmpty()) {
            subscriptions.declare(definition.defaultSubscription(), "");
        }
        if (definition.isStream()) {
            subscriptions.openUnfilteredList();
        }
    }

    /** Returns the state of the compaction, or null unless the queue is a compacted stream. */
    public @Nullable Compaction compaction() {
        return definition().compacts()
                ? subscriptions.openUnfilteredList().extras.compaction()
                : null;
    }

    /** Returns null unless this is a stream with {@code evictAcked}. Changes nothing. */
    public @Nullable AckedRange ackedRange() {
        return definition().keepsUnacked() ? lists.ackedRange() : null;
    }

    /**
     * Applies a change to the message list of a stream, such as a removal of messages, and queues the list's idle
     * subscriptions for a dispatch. The caller must touch the queue.
     */
    public void changeStream(Consumer<TopicMessageList> change) {
        TopicMessageList list = lists.beforeChange(subscriptions.openUnfilteredList());
        change.accept(list);
        subscriptions.wakeIdleSubscriptions(list);
        maintenance.noteDue(list);
    }

    /** Returns whether a stream still has filtered message lists, for subscriptions from its time as a topic. */
    public boolean hasFilteredLists() {
        return lists.readOnly().size() > 1;
    }

    /** See {@link TopicMessageLists#needsSearch}. */
    public boolean needsSearch() {
        return lists.needsSearch();
    }

    /**
     * Takes over the messages and the subscription of a work queue. This topic must be new.
     *
     * @param name the name that the subscription gets
     */
    void inherit(QueueHandover from, String name) {
        positions.restore(from.nextPosition());
        subscriptions.takeOverWorkQueue(from, name);
    }

    /**
     * Returns this queue for a change between topic and stream. A work queue continues only the subscription that
     * {@link QueueHandover#subscriptionName} names, or else gets the messages of the unfiltered list. All other
     * subscriptions end, and their messages are lost.
     */
    @Override
    public Queue convertTo(QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        if (definition.form() != GroupForm.WORK) {
            return this;
        }
        String name = QueueHandover.subscriptionName(definition);
        QueueHandover handover = subscriptions.handOverToWorkQueue(name, positions.next(), releases);
        for (Subscription other : subscriptions()) {
            closing.accept(other);
            other.close(
                    "queue " + definition.name() + " became a work queue, and only subscription " + name + " stayed");
        }
        releaseAll(releases);
        return new WorkQueue(context, handover, deadLetters);
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return subscriptions.active().stream()
                .map(TopicSubscription::subscription)
                .toList();
    }

    @Override
    public QueueTotals totals() {
        return totals;
    }

    boolean hasSubscription(String subscription) {
        return subscriptions.find(subscription) != null;
    }

    @Override
    public boolean foundTooCostly() {
        return !lists.tooCostlyOffsets().isEmpty();
    }

    @Override
    public @Nullable RejectReason rejectReason(NewRun single, ByteBuffer entry, boolean mandatory) {
        if (lists.tooCostlyOffsets().contains(single.offset())) {
            return RejectReason.TOO_COSTLY;
        }
        // Later subscriptions receive a retained message, so it needs no subscription now.
        boolean needsRoute =
                mandatory && (retainedMessages == null || !RetainedMessages.isRetained(entry, single.offset()));
        return needsRoute && lists.route(List.of(single), entry).get(0).lists().isEmpty()
                ? RejectReason.NO_ROUTE
                : null;
    }

    private List<ListCursor> cursorsOf(TopicMessageList list) {
        return subscriptions.cursorsOf(list);
    }

    int subscriptionCount() {
        return subscriptions.weightedCount();
    }

    @Override
    public @Nullable Subscription subscription(long id) {
        TopicSubscription found = subscriptions.find(id);
        return found == null || found.isDormant() ? null : found.subscription();
    }

    /** A stream's subscription is a target too, but accepts nothing: {@link RedriveTarget#fitting} returns -1. */
    @Override
    public @Nullable RedriveTarget redriveTarget(long subscriptionId) {
        return subscriptions.find(subscriptionId);
    }

    @Override
    public @Nullable Subscription join(SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        TopicSubscription joined =
                sessions == null ? subscriptions.join(spec, keyName, refuse) : sessions.join(spec, keyName, refuse);
        return joined == null ? null : joined.subscription();
    }

    @Override
    public @Nullable Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        return subscriptions.pullFrom(spec, refuse);
    }

    /** Removes the subscription instead if it {@linkplain TopicSubscription#checkAbandoned is abandoned}. */
    @Override
    public void touch(Subscription subscription) {
        TopicSubscription touched = subscriptions.find(subscription.id());
        if (touched != null && touched.checkAbandoned()) {
            subscriptions.remove(touched);
            maintenance.trim(touched.list);
        } else if (touched != null) {
            subscriptions.scheduleDispatch(touched);
            if (sessions != null) {
                sessions.updateAbsence(touched);
            }
        }
    }

    @Override
    public NamedSubscriptions namedSubscriptions() {
        return admin;
    }

    @Override
    public List<NewRun> prepareRouting(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        return lists.select(newRuns, entry, budget);
    }

    TopicMessageLists lists() {
        return lists;
    }

    @Override
    public boolean tryFreeCapacityFor(List<NewRun> newRuns, ByteBuffer entry) {
        return intake.tryFreeCapacityFor(newRuns, entry);
    }

    @Override
    public int offer(List<NewRun> newRuns, ByteBuffer entry) {
        return intake.offer(newRuns, entry);
    }

    /**
     * Purges every subscription. Also drops the delayed messages, an MQTT topic's retained messages, and all messages
     * that a stream retains.
     */
    @Override
    public void purge(PendingReleases releases) {
        if (retainedMessages != null) {
            retainedMessages.clear(releases);
        }
        for (TopicMessageList list : lists.allForChange()) {
            totals.countDropped(list.delayedMessages(), DropReason.PURGED);
            list.releaseDelayedLater(releases);
        }
        for (TopicSubscription subscription : subscriptions.all()) {
            subscription.purge();
            subscriptions.scheduleDispatch(subscription);
        }
        if (definition().isStream()) {
            subscriptions.openUnfilteredList().releaseLater(releases);
        }
        List.copyOf(lists.allForChange()).forEach(maintenance::trim);
    }

    @Override
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        lists.drainTo(ordered, unordered);
    }

    @Override
    public void releaseAll(PendingReleases releases) {
        if (retainedMessages != null) {
            retainedMessages.clear(releases);
        }
        softDeleted.eraseAll(releases);
        subscriptions.removeAll();
        lists.allForChange().forEach(list -> list.releaseLater(releases));
        overlap.update();
    }

    @Override
    public boolean needsDispatch() {
        return subscriptions.hasPendingDispatch();
    }

    @Override
    public void dispatch() {
        lists.clearSelected();
        int left = context.shard().maxFanOutRuns();
        while (left > 0 && subscriptions.hasPendingDispatch()) {
            left -= Math.max(1, dispatchSubscription(subscriptions.pollPendingDispatch(), left));
        }
    }

    /** Dispatches one subscription, and returns how many runs it visited. */
    private int dispatchSubscription(TopicSubscription next, int max) {
        int steps = sessions == null ? next.subscription().dispatch(max) : sessions.dispatch(next, max);
        subscriptions.afterDispatch(next);
        maintenance.trim(next.list);
        admin.matches().leavePrivateListIfEmpty(next);
        return steps;
    }

    @Override
    public void tick(WorkBudget budget) {
        maintenance.tick(budget);
    }

    public TopicMaintenance maintenance() {
        return maintenance;
    }

    public TopicSubscriptions topicSubscriptions() {
        return subscriptions;
    }

    @Override
    public long nextDueMs() {
        return maintenance.nextDueMs();
    }

    @Override
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        lists.rewrite(wanted, wantedRun, rewriter);
        softDeleted.rewrite(wanted, wantedRun, rewriter);
        sharedRuns.rewrite(rewriter);
        if (retainedMessages != null) {
            retainedMessages.table().rewrite(wanted, wantedRun, rewriter);
        }
        RunDeque.Rewriter shared =
                context.shard().has(FormatFeature.SHARED_RELOCATION) ? sharedRuns::relocateWhole : sharedRuns::relocate;
        for (TopicSubscription subscription : subscriptions.active()) {
            subscription
                    .subscription()
                    .relocate(wantedRun, (run, out) -> shared.rewrite(run.withFailureRelocated(rewriter), out));
        }
    }

    @Override
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        forEachDeliverable(wanted, visitor);
        lists.forEachAborted(wanted, visitor);
        subscriptions.active().forEach(each -> each.subscription().forEachRun(run -> run.visitFailure(visitor)));
    }

    @Override
    public void forEachDeliverable(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        sharedRuns.forEach(visitor);
        if (retainedMessages != null) {
            retainedMessages.table().forEach(wanted, row -> visitor.accept(row.run()));
        }
        lists.forEachRun(wanted, visitor);
        softDeleted.forEachRun(wanted, visitor);
    }

    @Override
    public Map<Long, Pageable> pageable() {
        return lists.pageable();
    }

    @Override
    public void replaceByPage(long listId, PageReplacement paging) {
        lists.applyPage(listId, paging);
    }

    @Override
    public StateHeap heap() {
        long ownBytes = HEAP_BYTES + (long) definition().options().heapBytes();
        long retainedBytes = retainedMessages == null ? 0 : retainedMessages.heapBytes();
        return StateHeap.ofQueues(ownBytes)
                .plus(StateHeap.ofBacklog(retainedBytes))
                .plus(lists.heap())
                .plus(subscriptions.heap());
    }

    @Override
    public long storedMessages() {
        return sharedRuns.messages() + retainedCount() + lists.storedMessages();
    }

    @Override
    public long retainedCount() {
        return retainedMessages == null ? 0 : retainedMessages.table().keyCount();
    }

    @Override
    public List<StoredMessage> peek(Peek.Part part, long after, int max) {
        if (retainedMessages != null && part == Peek.Part.RETAINED) {
            return PeekList.ofTable(retainedMessages.table(), after, max);
        } else if (part == Peek.Part.NEWEST && definition().isStream()) {
            return PeekList.newestOf(
                    subscriptions.openUnfilteredList().ready.stable(),
                    deadLetters,
                    definition().ttl(),
                    after,
                    max);
        }
        return new PeekList(deadLetters, definition().ttl(), after, max)
                .ofTopic(part, lists.allForChange(), subscriptions());
    }

    @Override
    public QueueDetails addDetails(QueueDetails details) {
        if (retainedMessages != null) {
            return details.with("retained", retainedMessages.table().keyCount());
        }
        return definition().isStream()
                ? StreamDetails.describe(
                        subscriptions.openUnfilteredList(), details, lists.storedMessages(), sharedRuns)
                : details;
    }

    @Override
    public QueueStats stats() {
        return TopicStats.of(
                totals, context.nowMs(), sharedRuns.bytes() - lists.savedBytes(), lists.readOnly(), subscriptions());
    }

    @Override
    public QueueStats reportedStats() {
        return overlap.removeFrom(stats());
    }

    @Override
    public long overlapBytes() {
        return overlap.creditedBytes();
    }

    @Override
    public void updateOverlap() {
        overlap.update();
    }

    @Override
    public void verify() {
        overlap.verify();
        maintenance.verify();
        subscriptions.verify();
        if (retainedMessages != null) {
            retainedMessages.verify();
        }
        sharedRuns.verify(subscriptions.unsettledRuns());
        lists.verify();
        softDeleted.verify();
    }

    @Override
    public void write(StateWriter out) {
        totals.write(out);
        if (softDeleted.wasUsed()) {
            out.varint(HAS_DELETED);
            softDeleted.write(out);
        }
        out.varint(positions.next());
        lists.write(out);
        subscriptions.write(out);
        OffsetAcks.write(subscriptions, out);
        if (retainedMessages != null) {
            retainedMessages.table().write(out);
        }
    }

    static TopicQueue read(StateReader in, QueueDefinition definition, GroupContext context, DeadLetters deadLetters) {
        TopicQueue queue = new TopicQueue(context, definition, deadLetters);
        queue.read(in);
        return queue;
    }

    void read(StateReader in) {
        totals.read(in);
        long next = in.varint();
        if (next == HAS_DELETED) {
            softDeleted.read(in);
            next = in.varint();
        }
        positions.restore(next);
        lists.read(in);
        subscriptions.read(in);
        OffsetAcks.read(subscriptions, in);
        if (retainedMessages != null) {
            retainedMessages.read(in);
        }
        lists.allForChange().forEach(maintenance::noteDue);
        overlap.update();
    }
}
