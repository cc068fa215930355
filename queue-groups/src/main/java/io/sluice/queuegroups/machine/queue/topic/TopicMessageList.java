package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.ListEdits;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.SessionMarks;
import io.sluice.queuegroups.machine.store.SharedRuns;
import io.sluice.queuegroups.machine.store.Ttl;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a topic that match one filter and selector. Each subscription reads one list through its own cursor,
 * usually the list of its own filter and selector. But the subscriptions of a stream read the unfiltered list, whatever
 * their filters, and an MQTT session has a list of its own. {@link TopicMessageLists} stores the lists.
 *
 * <p>A list has ready messages, in order of position, and delayed messages. In a topic, a message is released once all
 * cursors have passed it. The unfiltered list of a stream <em>retains</em> its messages instead, until the stream's age
 * or size limits, compaction, a truncation or a purge remove them. The topic's limits apply to each list separately,
 * and {@link ListCapacity} enforces them.
 */
public final class TopicMessageList {
    /** The maximum number of runs that one call of {@link #trim} releases. Ticks release the rest. */
    private static final int MAX_TRIM_RUNS = 1_000;

    /**
     * The list of an MQTT session seals a chunk after so few runs. There are many such lists, and a run takes ten times
     * the heap until it is sealed.
     */
    private static final int SESSION_CHUNK_RUNS = 16;

    /** The snapshot flag of {@link #shrinking}. The other bits of its byte belong to {@link StreamExtras}. */
    private static final int SHRINKING = 1;

    public final long id;
    final String filter;
    final ListMatch match;
    public final MessageList ready;
    public final StreamExtras extras;
    /**
     * The subscriptions whose consumers could have taken more messages after their last dispatch. They are dispatched
     * again when the list gets a message or a tick.
     */
    final ObjectLinkedOpenHashSet<TopicSubscription> idleSubscriptions = new ObjectLinkedOpenHashSet<>(2);

    /** Null unless the list belongs to one MQTT session, or to one subscription that sessions share. */
    final @Nullable SessionMessageList session;

    final GroupContext context;
    final QueueTotals totals;
    /** Returns the cursors that read a list. */
    final Function<TopicMessageList, List<ListCursor>> cursors;

    private final @Nullable SessionMessageLists sessions;

    private final PositionCounter positions;

    private DelayedRuns delayed;

    /** Whether ticks must still drop messages to bring the list within the limits of the latest definition. */
    private boolean shrinking;

    private TopicMessageList(
            long id,
            ListMatch match,
            Shared shared,
            MessageList ready,
            DelayedRuns delayed,
            @Nullable SessionMessageList session) {
        this.session = session;
        this.sessions = shared.sessions();
        this.id = id;
        this.filter = match.filter();
        this.match = session == null ? match : match.ofSession(id);
        this.context = shared.context();
        this.totals = shared.totals();
        this.positions = shared.positions();
        this.cursors = shared.cursors();
        this.ready = ready;
        this.delayed = delayed;
        this.extras = new StreamExtras(this);
        if (session != null) {
            ready.sealEvery(SESSION_CHUNK_RUNS);
        }
        extras.updateCompaction();
        extras.updateAckedRange();
    }

    TopicMessageList(long id, ListMatch match, Shared shared, @Nullable SessionMessageList session) {
        this(
                id,
                match,
                shared,
                new MessageList(
                        session == null ? shared.context().ledger() : session,
                        shared.positions().next()),
                new DelayedRuns(),
                session);
    }

    /**
     * The parts that all message lists of a topic share.
     *
     * @param totals the totals of the topic
     * @param cursors returns the cursors that read a list
     * @param sessions null unless it is an MQTT topic
     */
    public record Shared(
            GroupContext context,
            QueueTotals totals,
            PositionCounter positions,
            Function<TopicMessageList, List<ListCursor>> cursors,
            @Nullable SessionMessageLists sessions) {
        public Shared(
                GroupContext context,
                QueueTotals totals,
                PositionCounter positions,
                Function<TopicMessageList, List<ListCursor>> cursors) {
            this(
                    context,
                    totals,
                    positions,
                    cursors,
                    totals.definition().isMqttTopic() ? new SessionMessageLists(context, totals) : null);
        }
    }

    /** Returns whether the list belongs to an MQTT session whose client is not connected. */
    boolean isAbsent() {
        return session != null && session.isAbsent();
    }

    /** See {@link SessionMessageList#recount}. */
    void recountSession() {
        if (session != null) {
            session.recount(ready);
        }
    }

    boolean isShrinking() {
        return shrinking;
    }

    QueueDefinition definition() {
        return totals.definition();
    }

    /** Returns whether the queue's option {@code paused} stops deliveries. */
    public boolean isPaused() {
        return definition().paused();
    }

    /** Returns whether this is the unfiltered list of a stream, which keeps messages after they were read. */
    boolean retains() {
        return definition().isStream() && match.isAll();
    }

    /**
     * Returns whether new messages are added. A list that has lost its last subscription gets none, unless it
     * {@link #retains} messages.
     */
    boolean acceptsMessages() {
        return ready.hasCursors() || retains();
    }

    /** Returns whether the list has messages that can be released because all cursors have passed them. */
    boolean hasReleasableMessages() {
        return ready.canTrim() && !retains();
    }

    /**
     * Returns when a run expires. A message's own TTL, from an earlier queue type, cannot extend the retention of a
     * stream.
     */
    long expiryMs(Run run) {
        Ttl ttl = definition().ttl();
        return Math.min(
                ttl.expiryMs(run), definition().isStream() ? ttl.queueExpiryMs(MessageList.enteredMs(run)) : Run.NEVER);
    }

    /** Replaces the delayed messages without changing their storage references, and returns the previous ones. */
    public DelayedRuns swapDelayed(DelayedRuns others) {
        DelayedRuns before = delayed;
        delayed = others;
        return before;
    }

    /** Returns a copy of the delayed messages, with storage references of its own. */
    DelayedRuns cloneDelayed() {
        forEachDelayed(context.ledger()::acquire);
        return delayed.copy();
    }

    /** Returns the number of ready and delayed messages. */
    public long messages() {
        return ready.messages() + delayed.messages();
    }

    long bytes() {
        return ready.bytes() + delayed.bytes();
    }

    public long delayedMessages() {
        return delayed.messages();
    }

    /**
     * Frees capacity for so many new messages and bytes, which changes replicated state, and returns whether all of
     * them can then be published. See {@link ListCapacity#freeCapacityForRun}.
     */
    public boolean freeCapacityFor(long messages, long bytes) {
        return ListCapacity.freeCapacityFor(this, messages, bytes);
    }

    /** Returns whether these messages fit, or may fit once read messages are released. Changes no state. */
    public boolean hasRoomFor(long messages, long bytes) {
        return hasReleasableMessages() || ListCapacity.canAccept(this, messages, bytes);
    }

    /** Returns whether a ready message's own TTL may have ended. Replicas may differ in this, so only queries ask. */
    public boolean mayHaveExpired(long nowMs) {
        return ListEdits.mayHaveExpired(ready, definition().ttl(), nowMs);
    }

    /**
     * Adds new messages as ready or delayed ones, and drops the oldest ready ones where the limits demand it. The
     * messages must have their positions, and the caller must have checked with {@link ListCapacity} that they fit.
     *
     * @param delayMs the delay of the publish; a stream ignores it, and also the delay of its definition
     * @param oversized whether the run may exceed {@code maxBytes}; no message is then dropped for it
     */
    public void publish(Run run, long delayMs, boolean oversized) {
        if (definition().isStream()) {
            ready.add(run);
            ListCapacity.dropOverflow(this, new WorkBudget(2 * run.count() + 2));
            return;
        }
        if (session == null && !oversized) {
            ListCapacity.dropOldestFor(this, run);
        }
        if (delayed.mustDelay(delayMs, definition().delayMs())) {
            context.ledger().acquire(run);
            delayed.add(
                    context.nowMs(),
                    delayMs,
                    definition().delayMs(),
                    run,
                    context.shard().version());
        } else {
            ready.add(run);
        }
        if (session != null) {
            WorkBudget budget = new WorkBudget(2 * run.count() + SESSION_CHUNK_RUNS);
            ListCapacity.dropOverflow(this, budget);
            if (ListCapacity.dropsOldest(this) && definition().limitsAbsentSessions()) {
                ListCapacity.dropSessionExcess(this, session, budget);
            }
        }
    }

    /** Copies the delayed messages of the other lists. A message that is in several of them is copied once. */
    void copyDelayed(List<TopicMessageList> others) {
        SharedRuns distinct = new SharedRuns(context.ledger());
        others.forEach(other -> other.delayed.forEachWithDueTime(distinct::acquire));
        distinct.forEach(this::delayAgain);
    }

    /**
     * Adjusts the compaction and the delays to the topic's new definition, which its totals already have. If the list
     * now exceeds a limit and {@linkplain ListCapacity#dropsOldest drops its oldest messages}, ticks shrink it.
     */
    public void applyDefinition() {
        extras.ttlCheckMs = 0;
        extras.updateCompaction();
        extras.updateAckedRange();
        if (!definition().keepsUnacked()) {
            extras.removeGroupFloor();
        }
        delayed.redefine(context.nowMs(), definition().delayMs());
        shrinking = context.shard().has(FormatFeature.STEPWISE_SHRINKING) && ListCapacity.dropsOldest(this);
        shrinking &= ListCapacity.hasOverflow(this);
    }

    /**
     * Removes the messages of a stream before an offset, whether subscriptions have read them or not. Only those that a
     * subscription had not read count as dropped.
     *
     * @param offset may also be {@link TruncateCommand#END}, or {@link TruncateCommand#ABORTED}, which removes only the
     *     records of aborted Kafka transactions
     * @return the new head of the list, or {@link TruncateCommand#BEYOND_END} if the offset lies after its end
     */
    public long truncate(long offset, PendingReleases releases) {
        if (offset > ready.end()) {
            return TruncateCommand.BEYOND_END;
        }
        if (offset == TruncateCommand.ABORTED) {
            extras.releaseLater(releases);
            return ready.headPosition();
        }
        long unread = ready.unreadCount();
        releases.releaseLater(ready.takeBefore(offset == TruncateCommand.END ? ready.end() : Math.max(0, offset)));
        totals.countDropped(unread - ready.unreadCount(), DropReason.PURGED);
        return ready.headPosition();
    }

    /**
     * Releases the messages that all subscriptions have read, up to {@link #MAX_TRIM_RUNS} runs. Without subscriptions,
     * that is every ready message. If it releases any of an MQTT session, it updates
     * {@link SessionMessageList#lastReadMs}. Does nothing if the list {@link #retains} messages.
     */
    public void trim() {
        if (hasReleasableMessages()) {
            ready.trim(new WorkBudget(MAX_TRIM_RUNS));
            if (session != null) {
                session.lastReadMs = context.nowMs();
            }
        }
    }

    /**
     * Releases read messages, drops those that exceed a limit or have expired at the head, makes delayed messages
     * ready, and trims the aborted records, as far as the budget allows.
     */
    public void tick(WorkBudget budget) {
        if (hasReleasableMessages()) {
            ready.trim(budget);
        }
        if (shrinking) {
            ListCapacity.expireFor(this, /* messages= */ 0, /* bytes= */ 0, () -> budget.take(1));
        }
        ListCapacity.dropOverflow(this, budget);
        shrinking &= ListCapacity.hasOverflow(this);
        Run first = firstUnheld();
        while (first != null && expiryMs(first) <= context.nowMs() && budget.take(1)) {
            totals.countDropped(ready.drop(RetentionFloors.removableCount(this, first)), DropReason.EXPIRED);
            first = firstUnheld();
        }
        while (delayed.nextDueMs() <= context.nowMs() && budget.take(1)) {
            promoteDue();
        }
        extras.tick(budget);
    }

    /** Returns the oldest ready run, or null if there is none or a {@linkplain RetentionFloors floor} keeps it. */
    @Nullable
    Run firstUnheld() {
        Run first = ready.first();
        return first == null || first.position() >= extras.lowestFloor() ? null : first;
    }

    /** Assigns new positions in the topic to messages that do not come from a publish, such as redriven ones. */
    Run assignPositions(Run run) {
        return positions.assign(run);
    }

    /**
     * Moves at most one run whose delay has ended to the ready messages, under new positions. Drops the run instead if
     * it has expired.
     */
    private void promoteDue() {
        Run run = delayed.pollDue(
                context.nowMs(), totals.deliveryTtl(), context.shard().version());
        if (run != null && totals.deliveryTtl().expiredInDelay(run, context.nowMs())) {
            totals.countDropped(run.count(), DropReason.EXPIRED);
        } else if (run != null) {
            // Each list gives the run a different position, so the pool cannot share it. Lane 0 clears the mark of a
            // pooled run.
            ready.add(positions.assign(isPooled(run) ? run.inLane(0) : run));
        }
        if (run != null) {
            context.ledger().release(run);
        }
    }

    /**
     * Returns when the list needs a {@link #tick}. That is now if it has messages to release, or {@linkplain
     * ListCapacity#hasOverflow must drop some}.
     */
    public long nextDueMs() {
        Run first = firstUnheld();
        long expiryMs = first == null ? Run.NEVER : Math.min(expiryMs(first), ListCapacity.sessionOverflowMs(this));
        long dueMs = Math.min(expiryMs, Math.min(delayed.nextDueMs(), extras.nextDueMs()));
        return hasReleasableMessages() || ListCapacity.hasOverflow(this)
                ? context.nowMs()
                : Math.min(dueMs, SubscriptionTtl.nextDueMs(this));
    }

    /** Returns when the oldest ready message was published, or {@link Run#NEVER} if there is none. */
    long oldestMs() {
        Run first = ready.first();
        return first == null ? Run.NEVER : first.publishedMs();
    }

    /**
     * Returns whether the list can be removed: it {@linkplain #acceptsMessages accepts no messages}, and has no ready,
     * delayed or aborted ones left.
     */
    public boolean isRemovable() {
        return !acceptsMessages() && messages() == 0 && extras.abortedCount() == 0;
    }

    /** Removes the delayed messages, and passes them to {@code releases}. Does not count them as dropped. */
    public void releaseDelayedLater(PendingReleases releases) {
        delayed.drainTo(releases::releaseLater);
    }

    /** Removes all messages, and passes them to {@code releases}. Does not count them as dropped. */
    public void releaseLater(PendingReleases releases) {
        releaseDelayedLater(releases);
        extras.releaseLater(releases);
        // Pending releases do not update the pool of the sessions, so pooled runs are released here.
        while (session != null && session.hasPooled()) {
            ready.drop(Integer.MAX_VALUE);
        }
        if (context.shard().has(FormatFeature.STEPWISE_TOPIC_LINES)) {
            releases.releaseLater(ready.takeBefore(ready.end()));
        } else {
            ready.releaseLater(releases);
        }
    }

    private boolean isPooled(Run run) {
        return session != null && SessionMarks.isPooled(run);
    }

    /**
     * Updates the locations of runs after a relocation. The pool of the sessions must be rewritten first.
     *
     * @param wanted selects the chunks to search
     * @param wantedRun selects the runs to rewrite
     */
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        RunDeque.Rewriter ofSession = (run, replacement) -> {
            if (isPooled(run)) {
                Objects.requireNonNull(sessions).pool().relocateWhole(run, replacement);
            } else {
                rewriter.rewrite(run, replacement);
            }
        };
        ready.rewrite(wanted, wantedRun, session == null ? rewriter : ofSession);
        recountSession();
        extras.withAborted(aborted -> aborted.rewrite(wanted, wantedRun, rewriter));
        WorkBudget unlimited = new WorkBudget(Integer.MAX_VALUE);
        for (RunDeque bucket : delayed.deques()) {
            bucket.rewrite(wanted, wantedRun, rewriter, unlimited);
        }
    }

    /**
     * Visits the ready and delayed runs, except those in the pool of the sessions. Aborted records are not visited.
     *
     * @param wanted selects the chunks to decode
     */
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        ready.forEach(wanted, run -> {
            if (!isPooled(run)) {
                visitor.accept(run);
            }
        });
        for (RunDeque bucket : delayed.deques()) {
            bucket.forEach(wanted, visitor);
        }
    }

    long heapBytes() {
        return ready.heapBytes() + delayed.heapBytes() + extras.heapBytes();
    }

    /** Visits the delayed runs, each with its due time as {@link Run#readyMs}. */
    void forEachDelayedWithDueTime(Consumer<Run> visitor) {
        delayed.forEachWithDueTime(visitor);
    }

    /**
     * Delays a run from {@link #forEachDelayedWithDueTime} until its due time. The ledger must already count the run.
     */
    void delayAgain(Run run) {
        delayed.add(
                context.nowMs(),
                Math.max(0, run.readyMs() - context.nowMs()),
                run,
                context.shard().version());
    }

    public void forEachDelayed(Consumer<Run> visitor) {
        delayed.deques().forEach(bucket -> bucket.forEach(visitor));
    }

    public void verify(List<ListCursor> cursors) {
        ready.verify(cursors);
        extras.verify();
        long[] sums = {ready.messages(), ready.bytes()};
        forEachDelayed(run -> {
            sums[0] += run.count();
            sums[1] += run.bytes();
        });
        Check.same(sums[0], messages(), "messages of a message list");
        Check.same(sums[1], bytes(), "bytes of a message list");
    }

    void write(StateWriter out) {
        out.varint(id);
        match.write(out);
        if (sessions != null && out.has(FormatFeature.SESSION_LINES)) {
            out.bool(session != null);
        }
        if (session != null) {
            session.write(out);
        }
        ready.write(out);
        delayed.write(out);
        if (out.has(FormatFeature.STEPWISE_SHRINKING)) {
            out.u8((shrinking ? SHRINKING : 0) | extras.flags());
        }
        extras.write(out);
    }

    static TopicMessageList read(StateReader in, Shared shared) {
        long id = in.varint();
        ListMatch match = ListMatch.read(in);
        SessionMessageLists sessions = shared.sessions();
        SessionMessageList session = sessions != null && in.has(FormatFeature.SESSION_LINES) && in.bool()
                ? new SessionMessageList(id, sessions).read(in)
                : null;
        MessageList ready = MessageList.read(
                in,
                session == null ? shared.context().ledger() : session,
                shared.context().ledger().pages());
        DelayedRuns delayed = DelayedRuns.read(in);
        delayed.deques().forEach(bucket -> bucket.forEach(shared.context().ledger()::acquire));
        TopicMessageList list = new TopicMessageList(id, match, shared, ready, delayed, session);
        int flags = in.has(FormatFeature.STEPWISE_SHRINKING) ? in.u8() : 0;
        list.shrinking = (flags & SHRINKING) != 0;
        list.extras.read(in, flags);
        return list;
    }
}
