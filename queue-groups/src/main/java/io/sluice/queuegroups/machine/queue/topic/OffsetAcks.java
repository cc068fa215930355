package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Problem;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Range;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PositionRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Acks the messages of one stream for a subscription, by offset or by {@linkplain MessageAlias alias} (ADR 0311). An
 * unsettled message is released at once. An unread one becomes an <em>ack ahead</em> of the subscription's cursor,
 * which skips it. A scheduled one becomes an ack ahead when it arrives.
 *
 * <p><em>Invariants:</em> {@link #ahead} has the acks ahead of each cursor that has any.
 */
public final class OffsetAcks {
    /** The maximum number of ranges ahead of one cursor. Only the arrivals of scheduled messages can exceed it. */
    static final int MAX_AHEAD_RANGES = 10_000;

    private static final int HEAP_BYTES = 600;

    /** Looking at this many unsettled runs counts as one touched run in the work of a command. */
    private static final int RUNS_PER_TOUCHED_RUN = 8;

    private final GroupContext context;
    private final TopicSubscriptions subscriptions;
    private final TopicMessageLists lists;
    private final StreamAliases aliases = new StreamAliases();

    /** By the id of the subscription, whose cursor shares the object. */
    private final TreeMap<Long, PositionRanges> ahead = new TreeMap<>();

    /** When a tick forgets the offsets of the aliases that all subscriptions have acked. */
    private long forgetMs = DueTimes.NEVER;

    /**
     * @param problems the bits of each {@link Problem}
     * @param settledCount how many of the messages were checked out, or waited for a redelivery
     */
    public record Result(long problems, long settledCount) {}

    OffsetAcks(GroupContext context, TopicSubscriptions subscriptions, TopicMessageLists lists) {
        this.context = context;
        this.subscriptions = subscriptions;
        this.lists = lists;
    }

    /** Applies the command to an active subscription. The caller must then touch that subscription. */
    public Result apply(long subscriptionId, AckOffsetsCommand command) {
        TopicSubscription subscription = subscriptions.get(subscriptionId);
        long end = subscriptions.openUnfilteredList().ready.end();
        List<Range> ranges = new ArrayList<>(command.ranges());
        long problems = ranges.removeIf(range -> range.end() > end) ? Problem.BEYOND_END.bit() : 0;
        if (problems != 0 && command.cumulative()) {
            return new Result(problems, 0);
        }
        long forgottenBelow = 0;
        for (long alias : command.aliases()) {
            long offset = aliases.offsetOf(alias);
            if (offset > 0) {
                ranges.add(new Range(offset, offset + 1));
            } else {
                forgottenBelow = Math.max(forgottenBelow, aliases.forgottenBelow(alias, context.nowMs()));
                problems |= ackEarly(subscription, alias);
            }
        }
        PositionRanges positions = new PositionRanges();
        ranges.forEach(range -> positions.add(range.first(), range.end()));
        context.shard().countTouchedRuns(ranges.size() + command.aliases().size());
        long settledCount = 0;
        if (positions.firstFrom(0) < subscription.listCursor().position()) {
            countScan(subscription);
            settledCount = subscription.subscription().ackPositions(positions);
        }
        problems |= ackUnread(subscription, positions);
        if (forgottenBelow > 0 && lowestUnacked(subscription) < forgottenBelow) {
            problems |= Problem.FORGOTTEN_ALIAS.bit();
        }
        return new Result(problems, settledCount);
    }

    /** Acks all messages before an offset, and returns their number. A dormant subscription stays dormant. */
    long ackBefore(TopicSubscription subscription, long end) {
        long settledCount = 0;
        if (!subscription.isDormant()) {
            PositionRanges positions = new PositionRanges();
            positions.add(1, end);
            countScan(subscription);
            settledCount = subscription.subscription().ackPositions(positions);
        }
        return settledCount + ackAhead(subscription, 1, end);
    }

    private long ackEarly(TopicSubscription subscription, long alias) {
        if (!aliases.needsEarly(alias, subscription.id(), context.nowMs())) {
            return 0;
        }
        long problem = aliases.isFull() ? Problem.TOO_MANY.bit() : obstacleToGrowth(subscription);
        if (problem == 0) {
            aliases.addEarly(alias, subscription.id(), context.nowMs());
        }
        return problem;
    }

    /** Returns the bit of the problem that prevents a further range ahead of the cursor, or 0. */
    private long obstacleToGrowth(TopicSubscription subscription) {
        PositionRanges ranges = ahead.get(subscription.id());
        if (ranges != null && ranges.rangeCount() >= MAX_AHEAD_RANGES) {
            return Problem.TOO_MANY.bit();
        }
        return context.shard().isOverLimit() ? Problem.NO_HEAP.bit() : 0;
    }

    /** An ack that needs no further range always succeeds, since it is how a tenant frees heap and storage. */
    private long ackUnread(TopicSubscription subscription, PositionRanges positions) {
        long problems = 0;
        long start = positions.firstFrom(0);
        while (start != Long.MAX_VALUE) {
            long end = positions.firstMissingFrom(start);
            long problem = subscription.listCursor().needsRangeFor(start, end) ? obstacleToGrowth(subscription) : 0;
            if (problem == 0) {
                ackAhead(subscription, start, end);
            }
            problems |= problem;
            start = positions.firstFrom(end);
        }
        return problems;
    }

    /** Returns how many unread messages it has acked. */
    private long ackAhead(TopicSubscription subscription, long start, long end) {
        lists.beforeChange(subscription.list);
        long count = subscription.listCursor().ackAhead(start, end);
        subscription.countLeft(count);
        track(subscription);
        return count;
    }

    /** Registers the acks ahead of the subscription's cursor, or unregisters them if none is left. */
    void track(TopicSubscription subscription) {
        PositionRanges ranges = subscription.listCursor().acksAhead();
        if (ranges == null) {
            ahead.remove(subscription.id());
        } else {
            ahead.put(subscription.id(), ranges);
        }
    }

    /** Records a new message of the stream that has an alias, and applies the acks that have waited for it. */
    public void arrived(long alias, long offset) {
        for (long id : aliases.arrived(alias, offset, context.nowMs())) {
            TopicSubscription subscription = subscriptions.find(id);
            if (subscription != null) {
                ackAhead(subscription, offset, offset + 1);
                subscriptions.floors().update(subscription);
            }
        }
        forgetSoon();
    }

    /** Must follow each dispatch of a subscription, which may have settled messages or passed its acks ahead. */
    void afterDispatch(TopicSubscription subscription) {
        track(subscription);
        forgetSoon();
    }

    /** Its early acks stay until their messages are due, since an undeleted subscription gets its id back. */
    void removed(TopicSubscription subscription) {
        ahead.remove(subscription.id());
        forgetSoon();
    }

    private void forgetSoon() {
        if (forgetMs == DueTimes.NEVER && aliases.hasOffsets()) {
            forgetMs = context.nowMs() + MessageAlias.STEP_MS;
        }
    }

    long nextDueMs() {
        return forgetMs;
    }

    void tick() {
        if (forgetMs <= context.nowMs()) {
            forgetMs = DueTimes.NEVER;
            long needed = Long.MAX_VALUE;
            for (TopicSubscription each : subscriptions.all()) {
                needed = Math.min(needed, lowestUnacked(each));
            }
            if (aliases.forgetBelow(needed, context.nowMs())) {
                forgetSoon();
            }
        }
    }

    private long lowestUnacked(TopicSubscription subscription) {
        countScan(subscription);
        return TopicSubscriptionStats.lowestUnackedOffset(subscription);
    }

    private void countScan(TopicSubscription subscription) {
        int runs = subscription.isDormant() ? 0 : subscription.subscription().unsettledRuns();
        context.shard().countTouchedRuns(runs / RUNS_PER_TOUCHED_RUN);
    }

    long heapBytes() {
        return HEAP_BYTES
                + aliases.heapBytes()
                + ahead.values().stream().mapToLong(PositionRanges::heapBytes).sum();
    }

    /** Writes the state of a topic, which may have none. */
    public static void write(TopicSubscriptions of, StateWriter out) {
        if (out.has(FormatFeature.ACKS_BY_OFFSET)) {
            out.bool(of.offsetAcks != null);
        }
        if (of.offsetAcks != null) {
            of.offsetAcks.write(out);
        }
    }

    /** Leaves out the ranges that a cursor has emptied since they were registered. */
    private void write(StateWriter out) {
        out.i64(forgetMs);
        aliases.write(out);
        out.varint(ahead.values().stream().filter(ranges -> !ranges.isEmpty()).count());
        ahead.forEach((id, ranges) -> {
            if (!ranges.isEmpty()) {
                out.varint(id);
                ranges.write(out);
            }
        });
    }

    /** Reads the state of a topic, whose subscriptions must have been read before. */
    public static void read(TopicSubscriptions of, StateReader in) {
        if (in.has(FormatFeature.ACKS_BY_OFFSET) && in.bool()) {
            of.offsetAcks().read(in);
        }
    }

    private void read(StateReader in) {
        forgetMs = in.i64();
        aliases.read(in);
        for (int left = in.count(); left > 0; left--) {
            TopicSubscription subscription = subscriptions.get(in.varint());
            subscription.listCursor().restoreAcksAhead(PositionRanges.read(in));
            track(subscription);
        }
    }
}
