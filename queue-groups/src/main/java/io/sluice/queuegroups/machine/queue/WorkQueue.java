package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.machine.context.ChangeTracker;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.work.ArchiveRestore;
import io.sluice.queuegroups.machine.queue.work.AvailableMessages;
import io.sluice.queuegroups.machine.queue.work.BackgroundWork;
import io.sluice.queuegroups.machine.queue.work.PositionPicker;
import io.sluice.queuegroups.machine.queue.work.Redrive;
import io.sluice.queuegroups.machine.queue.work.UndeliveredMessages;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.queue.work.WorkQueueAdmission;
import io.sluice.queuegroups.machine.queue.work.WorkQueueIntake;
import io.sluice.queuegroups.machine.queue.work.WorkQueueLimits;
import io.sluice.queuegroups.machine.queue.work.WorkQueueStats;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.PageReplacement;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Relocation;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Dispatcher;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of type {@code work}: competing consumers share its only subscription. {@link UndeliveredMessages} has the
 * messages that were never delivered, and the subscription has the unsettled ones. {@link WorkQueueLimits} enforces
 * {@code maxMessages} and {@code maxBytes}.
 *
 * <p><em>Invariants:</em> the totals count the messages that are ready, delayed, waiting for redelivery or checked out.
 * A publish never takes the queue over a limit, except in a queue that drops its oldest messages only after a dispatch.
 * Other changes can, such as a lower limit, a restore from an archive, or a requeue if only ready messages count.
 */
public final class WorkQueue implements Queue, WorkBacklog, RedriveTarget {
    private static final int HEAP_BYTES = 2_700;

    private final GroupContext context;
    private final QueueTotals totals;
    private final UndeliveredMessages undelivered;
    private final DeadLetters deadLetters;
    private final Subscription subscription;
    private final ChangeTracker.TrackedItem changeHandle;
    private final AvailableMessages available;
    private final WorkQueueLimits limits;
    private final WorkQueueIntake intake;
    private final Redrive redrive;
    private final BackgroundWork background;

    /**
     * The id for the next subscription, if the queue becomes a topic. It is above 1 if the queue was a topic before.
     */
    private long nextSubscriptionId = 1;

    /**
     * Takes over the totals, the messages and the subscription of a topic. That subscription then reads from this
     * queue.
     */
    WorkQueue(GroupContext context, QueueHandover from, DeadLetters deadLetters) {
        this(context, from.totals(), new UndeliveredMessages(context, from), deadLetters, from.subscription());
        nextSubscriptionId = from.nextSubscriptionId();
    }

    private WorkQueue(
            GroupContext context,
            QueueTotals totals,
            UndeliveredMessages undelivered,
            DeadLetters deadLetters,
            long id) {
        this(
                context,
                totals,
                undelivered,
                deadLetters,
                new Subscription(id, context, totals, undelivered.ready(), deadLetters));
    }

    private WorkQueue(
            GroupContext context,
            QueueTotals totals,
            UndeliveredMessages undelivered,
            DeadLetters deadLetters,
            Subscription subscription) {
        this.context = context;
        this.totals = totals;
        this.undelivered = undelivered;
        this.deadLetters = deadLetters;
        this.subscription = subscription;
        this.subscription.readFrom(undelivered.ready(), undelivered.lanes());
        this.changeHandle = new ChangeTracker.TrackedItem(context, definition().queueId());
        this.available = new AvailableMessages(undelivered, subscription);
        this.limits = new WorkQueueLimits(totals, available, subscription);
        this.redrive = new Redrive(context, totals, available, deadLetters);
        this.background = new BackgroundWork(context, undelivered, subscription, limits, redrive, deadLetters);
        this.intake = new WorkQueueIntake(context, totals, undelivered, subscription, limits, background);
        totals.onDeadLetter((run, reason) -> deadLetters.addToExchangeOutbox(definition(), run, reason));
    }

    private WorkQueue(GroupContext context, QueueTotals totals, DeadLetters deadLetters) {
        this(context, totals, new UndeliveredMessages(context, totals), deadLetters, Subscription.ONLY);
    }

    WorkQueue(GroupContext context, QueueDefinition definition, DeadLetters deadLetters) {
        this(context, new QueueTotals(context, definition), deadLetters);
    }

    @Override
    public void markChanged() {
        changeHandle.markChanged(definition().queueId());
    }

    @Override
    public QueueDefinition definition() {
        return totals.definition();
    }

    /**
     * From format version 3 on, a queue that is over its new limits also starts to drop or dead-letter messages, unless
     * its overflow policy is to reject. Ticks continue that.
     */
    @Override
    public void redefine(QueueDefinition definition) {
        boolean deadLetterQueueChanged =
                definition.deadLetterQueueId() != definition().deadLetterQueueId();
        QueueDefinition former = definition();
        totals.redefine(definition);
        LaneSource before = undelivered.lanes();
        undelivered.updateLanes();
        undelivered.applyDefinition(former);
        if (undelivered.lanes() != before) {
            subscription.readFrom(undelivered.ready(), undelivered.lanes());
        }
        subscription.applyDefinition(deadLetterQueueChanged);
        if (context.shard().has(FormatFeature.STEPWISE_SHRINKING)) {
            background.shrink(new WorkBudget(RunDeque.CHUNK_RUNS));
        }
    }

    /** Always returns a new topic, so the definition must be that of a topic or a stream. No subscription ends. */
    @Override
    public Queue convertTo(QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        redrive.endSelectorScan();
        TopicQueue topic = new TopicQueue(context, definition(), deadLetters);
        topic.inherit(
                undelivered.handOver(subscription, nextSubscriptionId), QueueHandover.subscriptionName(definition));
        return topic;
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return List.of(subscription);
    }

    @Override
    public @Nullable Subscription subscription(long id) {
        return id == subscription.id() ? subscription : null;
    }

    @Override
    public @Nullable Subscription join(SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        return WorkQueueAdmission.join(context, definition(), subscription, spec, refuse);
    }

    @Override
    public @Nullable Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        return spec.where().isEmpty()
                        || WorkQueueAdmission.admitsSelector(context, definition(), subscription, spec.where(), refuse)
                ? Queue.super.pullFrom(spec.withWhere(""), refuse)
                : null;
    }

    /** Does nothing, because every dispatch serves the only subscription. */
    @Override
    public void touch(Subscription changed) {}

    @Override
    public int offer(List<NewRun> newRuns, ByteBuffer entry) {
        return intake.offer(newRuns, entry);
    }

    @Override
    public void freeCapacityBeforeCheck(List<NewRun> newRuns) {
        intake.freeCapacityBeforeCheck(newRuns);
    }

    @Override
    public WorkBacklog backlog() {
        return this;
    }

    @Override
    public WorkQueueLimits limits() {
        return limits;
    }

    @Override
    public BackgroundWork backgroundWork() {
        return background;
    }

    /** Changes no state: expired messages still count, unless {@link #freeCapacityBeforeCheck} has removed them. */
    @Override
    public boolean tryFreeCapacityFor(List<NewRun> newRuns, ByteBuffer entry) {
        return limits.canTake(NewRun.messages(newRuns), NewRun.countedBytes(newRuns));
    }

    @Override
    public void adopt(Run run) {
        intake.adopt(run);
    }

    @Override
    public @Nullable RedriveTarget redriveTarget(long subscriptionId) {
        return subscriptionId == Subscription.ONLY || subscriptionId == subscription.id() ? this : null;
    }

    @Override
    public Subscription subscription() {
        return subscription;
    }

    @Override
    public String subscriptionName() {
        return "";
    }

    @Override
    public int fitting(Run run) {
        return context.shard().has(FormatFeature.ROOM_FOR_DELAYED)
                ? limits.fittingWithDelayed(run)
                : limits.fitting(run);
    }

    @Override
    public void acceptRedriven(Run run) {
        undelivered.adoptRedriven(run);
    }

    Redrive redrive() {
        return redrive;
    }

    @Override
    public void stopRedrive() {
        redrive.stop();
    }

    @Override
    public ArchiveRestore archiveRestore() {
        return new ArchiveRestore(context, totals, undelivered, subscription);
    }

    @Override
    public long redrive(RedriveCommand command) {
        return redrive.begin(command, undelivered.nextPosition());
    }

    @Override
    public long mergeInto(long toQueueId) {
        return redrive.beginMerge(toQueueId);
    }

    @Override
    public String mergeTarget() {
        return redrive.mergeTarget();
    }

    @Override
    public int discard(LongSortedSet positions) {
        return pick(positions, run -> {
            totals.drop(run, DropReason.DISCARDED);
            return true;
        });
    }

    @Override
    public int redriveSelected(LongSortedSet positions, long toQueueId) {
        return pick(positions, run -> redrive.sendIfFits(run, toQueueId));
    }

    /** Offers the taker each available message at these positions, and removes those for which it returns true. */
    private int pick(LongSortedSet positions, Predicate<Run> taker) {
        PositionPicker picker = new PositionPicker(positions, taker);
        available.rewrite(picker);
        return picker.taken();
    }

    @Override
    public void purge(PendingReleases releases) {
        long before = totals.messages();
        undelivered.releaseLater(releases);
        subscription.purge();
        totals.countDropped(before - totals.messages(), DropReason.PURGED);
    }

    /**
     * Delivers messages. If the queue drops only after a dispatch and no delivery is left to do, it then drops the
     * oldest messages that exceed its limits.
     */
    @Override
    public void dispatch() {
        subscription.dispatch(Dispatcher.MAX_STEPS);
        if (definition().dropsAfterDelivery()
                && !limits.hasCapacity(0, 0)
                && !subscription.dispatcher().isPending()) {
            background.shrink(new WorkBudget(Dispatcher.MAX_STEPS));
            subscription.dispatch(Dispatcher.MAX_STEPS);
        }
    }

    /**
     * Dispatches if only ready messages count towards the limits, and the new messages do not fit. Earlier messages of
     * the same routed publish then go to waiting consumers, which may free capacity for the new ones. Does nothing in a
     * queue that drops its oldest messages, since any amount fits there.
     */
    public void dispatchIfFull(List<NewRun> newRuns) {
        if (definition().limitsReadyOnly() && !limits.canTake(NewRun.messages(newRuns), NewRun.bytes(newRuns))) {
            dispatch();
        }
    }

    /** Returns false: after an unfinished dispatch the subscription is due, so a tick continues the work. */
    @Override
    public boolean needsDispatch() {
        return false;
    }

    @Override
    public void sort(SortLanesCommand response) {
        undelivered.sort(response);
    }

    @Override
    public void tick(WorkBudget budget) {
        background.tick(budget);
    }

    @Override
    public long nextDueMs() {
        return background.nextDueMs();
    }

    @Override
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        WorkBudget unlimited = new WorkBudget(Integer.MAX_VALUE);
        undelivered.ready().rewrite(wanted, wantedRun, rewriter, unlimited);
        for (RunDeque bucket : undelivered.delayed().deques()) {
            bucket.rewrite(wanted, wantedRun, rewriter, unlimited);
        }
        subscription.relocate(wantedRun, rewriter);
    }

    /** Returns none for the temporary default dead-letter queue, whose definition moves all messages in one command. */
    @Override
    public Map<Long, Pageable> pageable() {
        boolean staysInHeap = LocalQueueIds.isLocal(definition().queueId())
                && definition().name().equals(QueueOption.DEFAULT_DEAD_LETTER_QUEUE)
                && context.shard().has(FormatFeature.CONSOLIDATED_LANES);
        return staysInHeap ? Collections.emptyMap() : undelivered.pageable();
    }

    /** Ignores the id if the queue has no lanes, since it then has only one list. */
    @Override
    public void replaceByPage(long listId, PageReplacement paging) {
        Pageable list = pageable().get(undelivered.lanes() == null ? 0 : listId);
        if (list != null) {
            list.applyPage(paging);
        }
    }

    @Override
    public void relocateLane(int laneId, Relocation relocation) {
        LaneSource lanes = undelivered.lanes();
        if (lanes != null) {
            lanes.relocate(laneId, relocation);
        }
    }

    @Override
    public long interleavedRuns() {
        List<Pageable> lists = new ArrayList<>();
        undelivered.ready().lists().forEach(lists::add);
        return Pageable.interleavedRuns(lists);
    }

    @Override
    public int laneCount() {
        return undelivered.lanes() == null ? 0 : undelivered.lanes().laneCount();
    }

    @Override
    public StateHeap heap() {
        return StateHeap.ofQueues(HEAP_BYTES + (long) definition().options().heapBytes())
                .plus(StateHeap.ofBacklog(undelivered.heapBytes()))
                .plus(subscription.heap());
    }

    @Override
    public long storedMessages() {
        return totals.messages();
    }

    @Override
    public QueueTotals totals() {
        return totals;
    }

    @Override
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        undelivered.ready().drainTo(ordered);
        undelivered.delayed().drainTo(unordered);
    }

    @Override
    public void releaseAll(PendingReleases releases) {
        undelivered.releaseLater(releases);
        redrive.endSelectorScan();
        subscription.closeSilently();
    }

    @Override
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        subscription.forEachRun(visitor);
        undelivered.ready().lists().forEach(list -> list.forEach(wanted, visitor));
        for (RunDeque bucket : undelivered.delayed().deques()) {
            bucket.forEach(wanted, visitor);
        }
    }

    @Override
    public List<StoredMessage> peek(Peek.Part part, long after, int max) {
        return new PeekList(deadLetters, definition().ttl(), after, max).ofWorkQueue(part, undelivered, subscription);
    }

    @Override
    public QueueStats stats() {
        return WorkQueueStats.of(context, totals, undelivered, subscription);
    }

    @Override
    public QueueDetails details() {
        return WorkQueueStats.details(context, undelivered, stats(), redrive);
    }

    @Override
    public void verify() {
        long[] sums = new long[2];
        forEachRun(chunk -> true, run -> {
            sums[0] += run.count();
            sums[1] += run.bytes();
        });
        Check.same(sums[0], totals.messages(), "messages stored in a queue");
        Check.same(sums[1], totals.bytes(), "bytes stored in a queue");
        undelivered.verify();
        // If the queue was a topic, redriven dead letters may wait under later positions than its ready messages.
        Run first = undelivered.lanes() == null && nextSubscriptionId == 1 ? undelivered.first() : null;
        subscription.verify(first == null ? undelivered.nextPosition() : first.position(), true);
    }

    @Override
    public void write(StateWriter out) {
        totals.write(out);
        if (out.has(FormatFeature.FORM_CHANGES)) {
            out.varint(subscription.id());
            out.varint(nextSubscriptionId);
            out.bool(background.isShrinking());
        }
        if (out.has(FormatFeature.PAUSED_WORK)) {
            out.bool(background.isPaused());
        }
        undelivered.write(out);
        subscription.write(out);
        redrive.write(out);
    }

    static WorkQueue read(StateReader in, QueueDefinition definition, GroupContext context, DeadLetters deadLetters) {
        QueueTotals totals = new QueueTotals(context, definition);
        totals.read(in);
        long id = in.has(FormatFeature.FORM_CHANGES) ? in.varint() : Subscription.ONLY;
        long nextSubscriptionId = in.has(FormatFeature.FORM_CHANGES) ? in.varint() : 1;
        boolean shrinking = in.has(FormatFeature.STEPWISE_SHRINKING) && in.bool();
        boolean paused = in.has(FormatFeature.PAUSED_WORK) && in.bool();
        WorkQueue queue =
                new WorkQueue(context, totals, UndeliveredMessages.read(in, context, totals), deadLetters, id);
        queue.nextSubscriptionId = nextSubscriptionId;
        queue.background.restore(shrinking, paused);
        queue.subscription.read(in);
        queue.redrive.read(in);
        return queue;
    }
}
