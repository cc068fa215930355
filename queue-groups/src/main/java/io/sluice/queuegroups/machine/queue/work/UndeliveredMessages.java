package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.LaneChooser;
import io.sluice.queuegroups.machine.queue.messages.QueueHandover;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.ReadyRuns;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.RunMerge;
import io.sluice.queuegroups.machine.store.Ttl;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one {@code WorkQueue} that were never delivered: the ready ones, in a list or in lanes, and the
 * delayed ones. The queue's subscription takes its fresh messages from {@link #ready}.
 *
 * <p>A message gets its position when it becomes ready. So a delayed message gets a higher position than all messages
 * that are ready when its delay ends. Where this class drops an expired message, the message goes to the queue's
 * dead-letter exchange if there is one.
 */
public final class UndeliveredMessages {
    private final GroupContext context;
    private final QueueTotals totals;
    private final DelayedRuns delayed;
    private RunDeque list;
    /** Has the ready messages instead of {@link #list} if the queue has lanes; otherwise null. */
    private @Nullable LaneSource lanes;

    private long nextPosition = 1;

    /** Whether ready runs of format version 1 may be left, whose stored expiry is wrong since the TTL has changed. */
    private boolean converting;
    /** Null unless the ready messages are being sorted into lanes by a header. */
    private @Nullable HeaderSorting headerSorting;

    public UndeliveredMessages(GroupContext context, QueueTotals totals) {
        this(context, totals, new RunDeque(), new DelayedRuns());
        updateLanes();
    }

    private UndeliveredMessages(GroupContext context, QueueTotals totals, RunDeque list, DelayedRuns delayed) {
        this.context = context;
        this.totals = totals;
        this.list = list;
        this.delayed = delayed;
    }

    /** Takes over the unread messages of a topic that becomes a work queue, and adds them to the sums of its totals. */
    public UndeliveredMessages(GroupContext context, QueueHandover from) {
        this(context, from.totals(), from.ready(), from.delayed());
        nextPosition = from.nextPosition();
        converting = ttl().formerMs() != Ttl.UNCHANGED;
        totals.adjustSums(list.messages() + delayed.messages(), list.bytes() + delayed.bytes());
    }

    /**
     * Passes all messages to the topic that replaces this queue, and subtracts them from the sums of the totals. This
     * object must not be used afterwards.
     */
    public QueueHandover handOver(Subscription subscription, long nextSubscriptionId) {
        RunDeque all = RunMerge.byPosition(ready());
        if (lanes != null) {
            lanes.close();
        }
        totals.adjustSums(-all.messages() - delayed.messages(), -all.bytes() - delayed.bytes());
        return new QueueHandover(totals, subscription, all, delayed, nextPosition, nextSubscriptionId);
    }

    public ReadyRuns ready() {
        return lanes == null ? list : lanes;
    }

    /**
     * Returns the list of ready messages under the id 0, or else the lanes of priorities. The lanes of fairness keys
     * are too many: the leader would read the same log entries again for each of them.
     */
    public Map<Long, Pageable> pageable() {
        if (lanes == null) {
            return Collections.singletonMap(0L, list);
        }
        boolean pagesLanes = context.shard().has(FormatFeature.CONSOLIDATED_LANES)
                && totals.definition().options().get(QueueOption.FAIR_BY).isEmpty();
        return pagesLanes ? lanes.pageable() : Collections.emptyMap();
    }

    /** Returns the lanes, or null if the queue has none. */
    public @Nullable LaneSource lanes() {
        return lanes;
    }

    /**
     * Creates, updates or removes the lanes after each definition. If lanes were switched off while they have messages,
     * they stay until {@link #closeIdleLanes} or a later definition finds them empty.
     */
    public void updateLanes() {
        QueueDefinition definition = totals.definition();
        if (definition.needsLanes() && lanes != null) {
            lanes.redefine(definition.laneAgeMs(), definition.priorityLevels());
        } else if (definition.needsLanes()) {
            lanes = new LaneSource(context.ledger(), definition.laneAgeMs(), definition.priorityLevels(), list);
            lanes.sortBy(this::inLane);
            list = new RunDeque();
        } else if (lanes != null && lanes.isEmpty()) {
            lanes.close();
            lanes = null;
        } else if (lanes != null && context.shard().has(FormatFeature.LIVE_OPTIONS)) {
            lanes.redefine(LaneSource.BY_POSITION, definition.priorityLevels());
        }
    }

    /**
     * Removes lanes that were switched off and have become empty since, because a list takes less heap. Returns
     * whether it removed them.
     */
    public boolean closeIdleLanes() {
        boolean idle = lanes != null
                && lanes.isEmpty()
                && !totals.definition().needsLanes()
                && context.shard().has(FormatFeature.INDEX_PAGES);
        if (idle) {
            updateLanes();
        }
        return idle;
    }

    private Run inLane(Run run) {
        return totals.definition().assignLane(run);
    }

    /** Returns the ready run with the lowest position, whatever its lane, or null if none is ready. */
    public @Nullable Run first() {
        Run oldest = null;
        for (RunDeque each : ready().lists()) {
            Run first = each.first();
            oldest = oldest == null || first != null && first.position() < oldest.position() ? first : oldest;
        }
        return oldest;
    }

    public DelayedRuns delayed() {
        return delayed;
    }

    /**
     * Pins and counts newly published messages, and adds them as ready or as delayed ones. It checks no limit.
     *
     * @param delayMs see {@code NewRun.delayMs}
     */
    public void publish(Run run, long delayMs) {
        totals.publish(run);
        addReadyOrDelayed(run, delayMs);
    }

    private void addReadyOrDelayed(Run run, long delayMs) {
        if (delayed.mustDelay(delayMs, totals.definition().delayMs())) {
            delayed.add(
                    context.nowMs(),
                    delayMs,
                    totals.definition().delayMs(),
                    run,
                    context.shard().version());
        } else {
            addReady(run);
        }
    }

    /**
     * Adds already pinned messages that come from another queue of the group. They lose their own TTL, and this queue's
     * TTL starts for them. The queue's delay applies to them, except in format version 1.
     */
    public void adopt(Run run) {
        totals.acceptMovedIn(run);
        Run entering = totals.definition().prepareMovedIn(run, context.shard());
        addReadyOrDelayed(entering, entering.isOfVersion1() ? 0 : DelayedRuns.QUEUE_DELAY);
    }

    /** As {@link #adopt}, for redriven messages. They lose their dead-letter origin. */
    public void adoptRedriven(Run run) {
        adopt(run.withoutOrigin());
    }

    void addReady(Run run) {
        ready().add(assignPositions(run));
    }

    /** Assigns the next positions to the messages. */
    Run assignPositions(Run run) {
        nextPosition += run.count();
        return run.atPosition(nextPosition - run.count());
    }

    /**
     * Processes at most one delayed run. If that run is due, it becomes ready, or is dropped if it expired during its
     * delay. Repeat the call while the delayed runs are due.
     */
    public void promoteDue() {
        Run run = delayed.pollDue(context.nowMs(), ttl(), context.shard().version());
        if (run != null && ttl().expiredInDelay(run, context.nowMs())) {
            totals.drop(run, DropReason.EXPIRED);
        } else if (run != null) {
            addReady(run);
        }
    }

    /** Removes all ready and delayed messages, without counting them as dropped. Ticks release them in steps. */
    public void releaseLater(PendingReleases releases) {
        totals.removeWithoutRelease(ready().messages() + delayed.messages(), ready().bytes() + delayed.bytes());
        ready().drainTo(releases::releaseLater);
        delayed.drainTo(releases::releaseLater);
    }

    private Ttl ttl() {
        return totals.definition().ttl();
    }

    /**
     * Applies a new definition to the messages that the queue already has: adjusts their delay, starts a conversion of
     * their expiry, and starts or ends a sorting into lanes if needed. It must follow {@link #updateLanes}.
     */
    public void applyDefinition(QueueDefinition before) {
        QueueDefinition definition = totals.definition();
        converting |= before.ttl().formerMs() != ttl().formerMs();
        delayed.redefine(context.nowMs(), definition.delayMs());
        if (lanes != null && context.shard().has(FormatFeature.PAUSED_WORK)) {
            lanes.liftSortingLimit();
            if (!definition.needsLanes()) {
                lanes.endSorting();
            }
        }
        String fairBy = definition.options().get(QueueOption.FAIR_BY);
        if (!fairBy.equals(before.options().get(QueueOption.FAIR_BY))) {
            endHeaderSorting();
            if (lanes != null
                    && !lanes.isEmpty()
                    && context.shard().has(FormatFeature.BACKLOG_SORTING)
                    && (LaneChooser.isByHeader(fairBy) || !fairBy.isEmpty() && definition.mayOmitKeys())) {
                headerSorting = new HeaderSorting(context, lanes, definition.controlIndex(), nextPosition);
            }
        }
        if (lanes != null
                && context.shard().has(FormatFeature.LIVE_OPTIONS)
                && headerSorting == null
                && definition.needsResorting(before)) {
            lanes.sortAgain();
        }
    }

    private void endHeaderSorting() {
        headerSorting = null;
        if (lanes != null) {
            lanes.awaitLanes(false);
        }
    }

    /** Continues to sort the ready messages into the lanes of the present definition. */
    public void sort(WorkBudget budget) {
        if (headerSorting != null
                && headerSorting.nextDueMs() <= context.nowMs()
                && budget.take(1)
                && !headerSorting.requestLanes(totals.definition())) {
            endHeaderSorting();
        }
        if (lanes != null && lanes.canSort()) {
            lanes.sort(budget);
        }
    }

    /** Applies the leader's response to a {@link HeaderSorting}. Ignores it if none is running. */
    public void sort(SortLanesCommand response) {
        if (headerSorting != null) {
            headerSorting.applyResponse(response);
        }
    }

    /** Returns how many ready messages are not in their lanes yet. */
    public long unsortedMessages() {
        if (headerSorting != null) {
            return headerSorting.unsortedMessages();
        }
        return lanes == null ? 0 : lanes.unsortedMessages();
    }

    /** Drops expired ready messages and converts runs of format version 1, within the budget. */
    public void sweep(WorkBudget budget) {
        long nowMs = context.nowMs();
        Ttl ttl = ttl();
        boolean completed = ready().rewrite(
                        chunk -> chunk.firstExpiryMs(ttl) <= nowMs || converting && chunk.hasVersion1(),
                        run -> ttl.expired(run, nowMs) || ttl.converts(run),
                        (run, replacement) -> {
                            if (ttl.expired(run, nowMs)) {
                                totals.drop(run, DropReason.EXPIRED);
                            } else {
                                replacement.accept(ttl.convert(run));
                            }
                        },
                        budget);
        converting &= !completed;
    }

    /** Returns the earliest time at which {@link #sweep} may have work. */
    public long nextSweepMs() {
        return converting ? context.nowMs() : ready().firstExpiryMs(ttl());
    }

    /** Returns the earliest time at which {@link #sort(WorkBudget)} may have work. */
    long nextSortMs() {
        if (lanes != null && lanes.canSort()) {
            return context.nowMs();
        }
        return headerSorting == null ? Run.NEVER : headerSorting.nextDueMs();
    }

    QueueTotals totals() {
        return totals;
    }

    /** Returns whether ready messages are consolidated. */
    boolean hasPagedRuns() {
        return lanes == null ? list.hasPagedRuns() : lanes.hasPagedRuns();
    }

    public long nextPosition() {
        return nextPosition;
    }

    public void verify() {
        for (RunDeque each : ready().lists()) {
            long[] position = new long[1];
            each.forEach(run -> {
                Check.that(run.position() >= position[0], "positions of ready messages overlap");
                position[0] = run.endPosition();
            });
            Check.that(position[0] <= nextPosition, "a ready message lies beyond the next position");
        }
    }

    public long heapBytes() {
        long bytes = RunDeque.heapBytes(ready().lists()) + delayed.heapBytes();
        // The heap for decoding is counted in advance, because only a publish can be refused, and a delivery cannot.
        for (RunDeque each : ready().lists()) {
            bytes += each.decodingBytes();
        }
        return bytes;
    }

    public void write(StateWriter out) {
        out.varint(nextPosition);
        out.bool(lanes != null);
        ready().write(out);
        delayed.write(out);
        if (out.has(FormatFeature.LIVE_OPTIONS)) {
            out.bool(converting);
        }
        if (out.has(FormatFeature.BACKLOG_SORTING) && lanes != null) {
            out.bool(headerSorting != null);
            if (headerSorting != null) {
                headerSorting.write(out);
            }
        }
    }

    public static UndeliveredMessages read(StateReader in, GroupContext context, QueueTotals totals) {
        long nextPosition = in.varint();
        LaneSource lanes = in.bool()
                ? LaneSource.read(in, context.ledger(), totals.definition().priorityLevels())
                : null;
        RunDeque list = lanes == null ? RunDeque.read(in, context.ledger().pages()) : new RunDeque();
        UndeliveredMessages undelivered = new UndeliveredMessages(context, totals, list, DelayedRuns.read(in));
        undelivered.nextPosition = nextPosition;
        undelivered.lanes = lanes;
        if (lanes != null) {
            lanes.sortBy(undelivered::inLane);
        }
        undelivered.converting = in.has(FormatFeature.LIVE_OPTIONS) && in.bool();
        if (in.has(FormatFeature.BACKLOG_SORTING) && lanes != null && in.bool()) {
            undelivered.headerSorting = HeaderSorting.read(in, context, lanes);
        }
        undelivered.ready().lists().forEach(each -> each.forEach(LocationVisit.OF_MESSAGES, totals::addStored));
        undelivered.delayed.deques().forEach(bucket -> bucket.forEach(totals::addStored));
        return undelivered;
    }
}
