package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.Changes;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.keyed.StateCursors;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import io.sluice.queuegroups.machine.queue.topic.KeptSubscriptions;
import io.sluice.queuegroups.machine.queue.topic.Positions;
import io.sluice.queuegroups.machine.queue.topic.RetainedMessages;
import io.sluice.queuegroups.machine.queue.topic.StreamDetails;
import io.sluice.queuegroups.machine.queue.topic.TopicFigures;
import io.sluice.queuegroups.machine.queue.topic.TopicLine;
import io.sluice.queuegroups.machine.queue.topic.TopicLines;
import io.sluice.queuegroups.machine.queue.topic.TopicParts;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.LineReader;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.Paging;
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
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of form {@code topic}: each subscription gets every message that matches its filter. A {@code stream}
 * is a topic whose line of all messages keeps them until their retention ends.
 *
 * <p>The log has a message once. The state refers to it once for each filter that some subscription has still to read,
 * and once for all subscriptions that have it unsettled.
 *
 * <p>A command gives out some runs only. Then subscriptions wait for their turn, and the leader logs FAN_OUT commands,
 * which the tenant pays for.
 */
public final class TopicQueue implements Queue, NamedSubscriptions {
    private static final int HEAP_BYTES = 2_500;

    /** Stands before the next position in a snapshot. Positions begin at 1. */
    private static final long HAS_DELETED = 0;

    private final GroupContext context;
    private final QueueTotals totals;
    private final DeadLetters deadLetters;
    private final Positions positions = new Positions();
    private final SharedRuns shared;
    private final TopicLines lines;
    private final TopicSubscriptions subscriptions;
    private final KeptSubscriptions deleted;
    private final Changes.Place place;
    private final TopicIntake intake;
    private final @Nullable RetainedMessages retainedMessages;
    private final @Nullable TopicSessions sessions;
    /** Of lines and subscriptions. */
    private final DueTimes due = new DueTimes();

    TopicQueue(GroupContext context, QueueDefinition definition, DeadLetters deadLetters) {
        this(context, definition, deadLetters, null);
    }

    /** @param cursors from which its subscriptions read instead of from lines, if it is part of a state queue */
    TopicQueue(
            GroupContext context, QueueDefinition definition, DeadLetters deadLetters, @Nullable StateCursors cursors) {
        this.context = context;
        this.totals = new QueueTotals(context, definition);
        this.deadLetters = deadLetters;
        this.retainedMessages = definition.hasRetained() ? new RetainedMessages(context, totals) : null;
        this.shared = cursors == null ? new SharedRuns(context.ledger()) : cursors.leased;
        this.lines = new TopicLines(new TopicLine.Shared(context, totals, positions, this::readersOf));
        this.subscriptions =
                new TopicSubscriptions(new TopicParts(context, totals, shared, deadLetters, cursors), lines, due);
        this.deleted = new KeptSubscriptions(context, totals, lines, subscriptions, this::trim);
        this.place = new Changes.Place(context, definition.queueId());
        this.intake = new TopicIntake(totals, positions, lines, subscriptions, retainedMessages, this::noteDue);
        this.sessions = retainedMessages == null
                ? null
                : new TopicSessions(context, lines, subscriptions, retainedMessages, positions, this::trim);
    }

    @Override
    public @Nullable TopicSessions sessions() {
        return sessions;
    }

    @Override
    public void changed() {
        place.changed(definition().queueId());
    }

    @Override
    public QueueDefinition definition() {
        return totals.definition();
    }

    @Override
    public void redefine(QueueDefinition definition) {
        boolean otherWayOut = definition.deadLetterQueueId() != definition().deadLetterQueueId();
        totals.redefine(definition);
        if (context.shard().has(FormatFeature.LIVE_OPTIONS)) {
            lines.all().forEach(TopicLine::redefined);
            lines.all().forEach(this::noteDue);
        }
        for (TopicSubscription subscription : subscriptions.active()) {
            subscription.redefine(definition, otherWayOut);
            subscriptions.touch(subscription);
        }
        definition.options().get(QueueOption.SUBSCRIPTIONS).entries().forEach(subscriptions::declare);
        if (!definition.defaultSubscription().isEmpty()) {
            subscriptions.declare(definition.defaultSubscription(), "");
        }
        if (definition.isStream()) {
            subscriptions.wholeLine();
        }
    }

    /** Null unless it is a compacted stream. */
    public @Nullable Compaction compaction() {
        return definition().compacts() ? subscriptions.wholeLine().annex.compaction() : null;
    }

    /** Removes messages from the line of a stream. */
    public void changeStream(Consumer<TopicLine> change) {
        TopicLine line = lines.changing(subscriptions.wholeLine());
        change.accept(line);
        subscriptions.wake(line);
        noteDue(line);
    }

    /** Whether subscriptions from a stream's time as a topic have lines of their own. */
    public boolean hasFilteredLines() {
        return lines.view().size() > 1;
    }

    /** A new one takes over from a work queue. @param name for its subscription */
    void inherit(QueueHandover from, String name) {
        positions.restore(from.nextPosition());
        subscriptions.inherit(from, name);
    }

    @Override
    public Queue reform(QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        if (definition.form() != GroupForm.WORK) {
            return this;
        }
        String name = QueueHandover.name(definition);
        QueueHandover handover = subscriptions.handOver(name, positions.next(), releases);
        for (Subscription other : subscriptions()) {
            closing.accept(other);
            other.close(
                    "queue " + definition.name() + " became a work queue, and only subscription " + name + " stayed");
        }
        leave(releases);
        return new WorkQueue(context, handover, deadLetters);
    }

    @Override
    public void seek(String name, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        subscriptions.seek(name, to, refuse);
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return subscriptions.active().stream()
                .map(TopicSubscription::subscription)
                .toList();
    }

    /** A new one gets the durable subscriptions of its predecessor. */
    void copySubscriptions(TopicQueue from) {
        subscriptions.copy(from.subscriptions);
    }

    @Override
    public QueueTotals totals() {
        return totals;
    }

    @Override
    public long idOf(String name) {
        TopicSubscription found = subscriptions.find(name);
        return found == null ? -1 : found.id();
    }

    boolean has(String subscription) {
        return subscriptions.find(subscription) != null;
    }

    @Override
    public @Nullable String abandon(long id) {
        return Objects.requireNonNull(subscriptions.find(id)).abandon();
    }

    @Override
    public boolean foundUnwanted() {
        return !lines.tooCostly().isEmpty();
    }

    @Override
    public @Nullable Unwanted unwanted(NewRun single, ByteBuffer entry, boolean mandatory) {
        if (lines.tooCostly().contains(single.offset())) {
            return Unwanted.TOO_COSTLY;
        }
        // Later subscriptions get a retained message, so it needs none now.
        boolean needsRoute =
                mandatory && (retainedMessages == null || !RetainedMessages.isRetained(entry, single.offset()));
        return needsRoute && lines.route(List.of(single), entry).get(0).lines().isEmpty() ? Unwanted.NO_ROUTE : null;
    }

    private List<LineReader> readersOf(TopicLine line) {
        return subscriptions.readersOf(line);
    }

    @Override
    public int subscriptionCount() {
        return subscriptions.size();
    }

    @Override
    public @Nullable Subscription subscription(long id) {
        TopicSubscription found = subscriptions.find(id);
        return found == null || found.isDormant() ? null : found.subscription();
    }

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

    @Override
    public void touched(Subscription subscription) {
        TopicSubscription touched = subscriptions.find(subscription.id());
        if (touched != null && touched.isAbandoned()) {
            subscriptions.remove(touched);
            trim(touched.line);
        } else if (touched != null) {
            subscriptions.touch(touched);
            if (sessions != null) {
                sessions.touched(touched);
            }
        }
    }

    @Override
    public NamedSubscriptions named() {
        return this;
    }

    @Override
    public List<NewRun> select(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        return lines.select(newRuns, entry, budget);
    }

    @Override
    public boolean canTake(List<NewRun> newRuns, ByteBuffer entry) {
        return intake.canTake(newRuns, entry);
    }

    @Override
    public int offer(List<NewRun> newRuns, ByteBuffer entry) {
        return intake.offer(newRuns, entry);
    }

    /** After every change of a line: all replicas must know the same. */
    private void noteDue(TopicLine line) {
        due.set(line.id, line.nextDueMs());
    }

    @Override
    public void purge(PendingReleases releases) {
        if (retainedMessages != null) {
            retainedMessages.clear(releases);
        }
        for (TopicLine line : lines.all()) {
            totals.dropped(line.delayedMessages(), DropReason.PURGED);
            line.releaseDelayedLater(releases);
        }
        for (TopicSubscription subscription : subscriptions.all()) {
            subscription.purge();
            subscriptions.touch(subscription);
        }
        if (definition().isStream()) {
            subscriptions.wholeLine().releaseLater(releases);
        }
        List.copyOf(lines.all()).forEach(this::trim);
    }

    @Override
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        lines.drainTo(ordered, unordered);
    }

    @Override
    public void leave(PendingReleases releases) {
        if (retainedMessages != null) {
            retainedMessages.clear(releases);
        }
        deleted.eraseAll(releases);
        subscriptions.leave();
        lines.all().forEach(line -> line.releaseLater(releases));
    }

    @Override
    public boolean hasWaiting() {
        return subscriptions.anyWaiting();
    }

    @Override
    public void dispatch() {
        lines.forgetSelected();
        int left = context.shard().fanOut();
        while (left > 0 && subscriptions.anyWaiting()) {
            left -= Math.max(1, serve(subscriptions.nextWaiting(), left));
        }
    }

    /** Gives a subscription its turn. @return runs that it looked at */
    private int serve(TopicSubscription next, int most) {
        int steps = sessions == null ? next.subscription().dispatch(most) : sessions.serve(next, most);
        subscriptions.served(next);
        trim(next.line);
        return steps;
    }

    private void trim(TopicLine line) {
        lines.changing(line).trim();
        settle(line);
    }

    /** Notes when the line is due, or lets it go. */
    private void settle(TopicLine line) {
        if (line.isOver()) {
            lines.remove(line);
        }
        noteDue(line);
    }

    @Override
    public void tick(WorkBudget budget) {
        subscriptions.expire(budget, this::trim);
        if (retainedMessages != null) {
            retainedMessages.tick(budget);
        }
        for (long id : due.dueById(context.nowMs())) {
            TopicSubscription subscription = subscriptions.find(id);
            if (subscription == null) {
                tick(lines.get(id), budget);
            } else {
                subscription.subscription().sweep(budget);
                subscriptions.touch(subscription);
            }
        }
    }

    private void tick(TopicLine line, WorkBudget budget) {
        line.tick(budget);
        subscriptions.wake(line);
        settle(line);
    }

    @Override
    public TopicSubscriptions all() {
        return subscriptions;
    }

    @Override
    public KeptSubscriptions deleted() {
        return deleted;
    }

    @Override
    public long nextDueMs() {
        long dueMs = due.nextMs();
        return retainedMessages == null ? dueMs : Math.min(dueMs, retainedMessages.nextDueMs());
    }

    @Override
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        lines.rewrite(wanted, wantedRun, rewriter);
        deleted.rewrite(wanted, wantedRun, rewriter);
        shared.rewrite(rewriter);
        if (retainedMessages != null) {
            retainedMessages.table().rewrite(wanted, wantedRun, rewriter);
        }
        for (TopicSubscription subscription : subscriptions.active()) {
            subscription
                    .subscription()
                    .relocate(
                            wantedRun,
                            context.shard().has(FormatFeature.SHARED_RELOCATION) ? shared::placeWhole : shared::place);
        }
    }

    @Override
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        forEachDeliverable(wanted, visitor);
        lines.forEachAborted(wanted, visitor);
    }

    @Override
    public void forEachDeliverable(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        shared.forEach(visitor);
        if (retainedMessages != null) {
            retainedMessages.table().forEach(wanted, row -> visitor.accept(row.run()));
        }
        lines.forEachRun(wanted, visitor);
        deleted.forEachRun(wanted, visitor);
    }

    @Override
    public Map<Long, Pageable> pageable() {
        return lines.pageable();
    }

    @Override
    public void page(long lineId, Paging paging) {
        lines.page(lineId, paging);
    }

    @Override
    public StateHeap heap() {
        long ownBytes = HEAP_BYTES + (long) definition().options().heapBytes();
        long retainedBytes = retainedMessages == null ? 0 : retainedMessages.heapBytes();
        return StateHeap.ofQueues(ownBytes)
                .plus(StateHeap.ofBacklog(retainedBytes))
                .plus(lines.heap())
                .plus(subscriptions.heap());
    }

    @Override
    public long heldMessages() {
        return shared.messages() + retainedCount() + lines.heldMessages();
    }

    @Override
    public long retainedCount() {
        return retainedMessages == null ? 0 : retainedMessages.table().keyCount();
    }

    @Override
    public List<StoredMessage> peek(Peek.Part part, long after, int most) {
        if (retainedMessages != null && part == Peek.Part.RETAINED) {
            return PeekList.ofTable(retainedMessages.table(), after, most);
        }
        return new PeekList(deadLetters, definition().ttl(), after, most).ofTopic(part, lines.all(), subscriptions());
    }

    @Override
    public QueueDetails describe(QueueDetails details) {
        if (retainedMessages != null) {
            return details.with("retained", retainedMessages.table().keyCount());
        }
        return definition().isStream()
                ? StreamDetails.describe(subscriptions.wholeLine(), details, lines.heldMessages(), shared)
                : details;
    }

    @Override
    public QueueStats stats() {
        return TopicFigures.of(
                totals, context.nowMs(), shared.bytes() - lines.savedBytes(), lines.view(), subscriptions());
    }

    @Override
    public List<SubscriptionStats> subscriptions(String after, int most) {
        return subscriptions
                .after(after)
                .limit(most)
                .map(TopicSubscription::stats)
                .toList();
    }

    @Override
    public boolean purge(String name) {
        TopicSubscription purged = subscriptions.find(name);
        if (purged != null) {
            purged.purge();
            trim(purged.line);
            subscriptions.touch(purged);
        }
        return purged != null;
    }

    @Override
    public boolean pause(String name, boolean paused) {
        TopicSubscription found = subscriptions.find(name);
        if (found != null) {
            found.pause(paused);
            subscriptions.touch(found);
        }
        return found != null;
    }

    @Override
    public boolean delete(String name, Consumer<Subscription> closing) {
        TopicSubscription deleted = subscriptions.find(name);
        if (deleted != null) {
            closing.accept(deleted.subscription());
            deleted.subscription().close("subscription " + name + " was deleted");
            subscriptions.remove(deleted);
            trim(deleted.line);
        }
        return deleted != null;
    }

    @Override
    public void verify() {
        lines.all().forEach(line -> due.verify(line.id, line.nextDueMs(), context.nowMs()));
        subscriptions.verify();
        if (retainedMessages != null) {
            retainedMessages.verify();
        }
        shared.verify(subscriptions.held());
        lines.verify();
        deleted.verify();
    }

    @Override
    public void write(StateWriter out) {
        totals.write(out);
        if (deleted.wasUsed()) {
            out.varint(HAS_DELETED);
            deleted.write(out);
        }
        out.varint(positions.next());
        lines.write(out);
        subscriptions.write(out);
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
            deleted.read(in);
            next = in.varint();
        }
        positions.restore(next);
        lines.read(in);
        subscriptions.read(in);
        if (retainedMessages != null) {
            retainedMessages.read(in);
        }
        lines.all().forEach(this::noteDue);
    }
}
