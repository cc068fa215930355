package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.ListEdits;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a stream is compacted, plans the next round of compaction for the leader's {@code Compactor}, and
 * applies the commands of that round (ADR 0171).
 *
 * <p>In a <em>round</em>, the leader reads the stream and logs DROP commands for messages that a newer one of the same
 * key has replaced. A <em>tombstone</em> is a message that deletes its key. The messages before {@code cleanEnd} are
 * the <em>clean part</em>. A {@link Mark} records when the clean part reached an offset, which gives the tombstones
 * before it their age.
 *
 * <p><em>Invariants:</em> no key has two messages in the clean part. Compaction removes a tombstone that is the last
 * message of its key only after it has been in the clean part for {@code tombstoneMs}.
 */
public final class Compaction {
    /** Younger messages are never compacted, so that a consumer which keeps up sees all of them. */
    public static final long MIN_LAG_MS = 10_000;

    static final int HEAP_BYTES = 700;

    private static final int MAX_MARKS = 16;
    /** Marks are merged so that about this many fall into one period of {@code tombstoneMs}. */
    private static final int MARKS_IN_RETENTION = 8;

    private static final int MAX_WINDOW_RUNS = 1_024;
    private static final int MAX_WINDOW_MESSAGES = 16_384;

    /**
     * A round is worth its reads if the clean part is at most this many times as large as the part that the round would
     * compact, in messages or in bytes.
     */
    private static final int BUSY_RATIO = 2;

    /**
     * Replaces {@link #BUSY_RATIO} if no uncompacted message is younger than {@link #MIN_LAG_MS}. It allows rounds
     * sooner, since publishing may have stopped because the tenant's quota is full.
     */
    private static final int QUIET_RATIO = 16;

    /** Rounds that are not worth their reads still run, but so rarely that they read this much on average. */
    private static final int IDLE_BYTES_PER_MS = 16;

    /** After a deferred round, the next one waits so long that rounds read at most this much on average. */
    private static final int DEFERRED_BYTES_PER_MS = 1_000;

    private static final long MIN_DEFERRAL_MS = 60_000;

    private final MessageList list;
    private final QueueTotals totals;

    /** Supplies the position from which on {@code keepUnacked} holds the messages. */
    private final LongSupplier floor;

    /**
     * The marks of the rounds that found tombstones which are not removed yet, the oldest first. Rounds that finish
     * close together share one mark.
     */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>(2);

    private long cleanEnd;
    /** The tombstones before this offset have been removed. */
    private long tombstonesRemovedEnd;

    /** When the last round finished, or 0 before the first. */
    private long lastRoundMs;
    /** Whether the last round left messages uncompacted because the tenant was short of heap. */
    private boolean deferred;
    /** The id of the latest round. Its next DROP must have the number {@link #nextStep}. */
    private long round;

    private int nextStep;

    /** Records that the messages before {@code end} have been in the clean part since {@code timeMs}. */
    private record Mark(long end, long timeMs) {}

    /**
     * The work of one round.
     *
     * @param controlIndex identifies the definition of the stream under which the round was planned
     * @param cleanEnd the offset at which the uncompacted messages begin
     * @param end the offset before which the round compacts; it equals {@code cleanEnd} if the round only removes
     *     tombstones
     * @param count the number of messages from {@code cleanEnd} to {@code end}
     * @param tombstoneEnd the tombstones before this offset may be removed
     */
    public record Plan(long controlIndex, long cleanEnd, long end, long count, long tombstoneEnd) {}

    Compaction(MessageList list, QueueTotals totals, LongSupplier floor) {
        this.floor = floor;
        this.list = list;
        this.totals = totals;
    }

    /** Returns the end of the clean part, or the head of the stream if that is later. */
    private long cleanEnd() {
        return Math.max(cleanEnd, list.headPosition());
    }

    private long option(QueueOption<Long> option) {
        return totals.definition().options().get(option);
    }

    /** Returns the minimum age at which a message is compacted. */
    long lagMs() {
        return Math.max(MIN_LAG_MS, option(QueueOption.COMPACTION_LAG_MS));
    }

    /** Returns whether a round can become due without any new message. */
    public boolean hasWork() {
        return cleanEnd() < list.end() || !marks.isEmpty() && tombstonesRemovedEnd < list.end() - 1;
    }

    /**
     * Returns the round that is due, or null. A round is due if messages are old enough or tombstones have expired, and
     * it is worth its reads or the last round was long ago. None is due for a while after a {@link #deferred} round. A
     * round ends before the records of unfinished Kafka transactions, and before those that {@code keepUnacked} holds.
     * Changes nothing.
     */
    public @Nullable Plan plan(long nowMs) {
        long sinceLastRoundMs = nowMs - lastRoundMs;
        if (deferred && sinceLastRoundMs < Math.max(MIN_DEFERRAL_MS, list.bytes() / DEFERRED_BYTES_PER_MS)) {
            return null;
        }
        long start = cleanEnd();
        long oldMs = nowMs - lagMs();
        Run last = start == list.end() ? null : new RunFinder(list).at(list.end() - 1);
        long lastMs = last == null ? 0 : MessageList.enteredMs(last);
        long end = last != null && lastMs <= oldMs || start == list.end()
                ? list.end()
                : Math.max(start, list.positionAt(oldMs + 1));
        end = Math.min(Math.min(end, list.stable().end()), Math.max(start, floor.getAsLong()));
        long uncompacted = list.countFrom(start);
        long count = uncompacted - list.countFrom(end);
        int ratio = nowMs - lastMs >= MIN_LAG_MS ? QUIET_RATIO : BUSY_RATIO;
        boolean worthwhile = count * ratio >= list.messages() - uncompacted
                || (list.bytesFrom(start) - list.bytesFrom(end)) * ratio >= list.bytes() - list.bytesFrom(start);
        long tombstoneEnd = Math.min(tombstoneEnd(nowMs), floor.getAsLong());
        boolean due = (end > start || tombstoneEnd > tombstonesRemovedEnd)
                && (worthwhile || sinceLastRoundMs >= list.bytes() / IDLE_BYTES_PER_MS);
        return due ? new Plan(totals.definition().controlIndex(), start, end, count, tombstoneEnd) : null;
    }

    /**
     * Returns an offset from which on no round, finished or not, has removed a message. It need not be the lowest such
     * offset. Changes nothing.
     */
    long intactFrom(long nowMs) {
        long reach = Math.max(cleanEnd, list.positionAt(nowMs - option(QueueOption.COMPACTION_LAG_MS) + 1));
        // A replaced message lies before an old message that is still there, or before an expired tombstone.
        long oldEnd =
                Math.min(list.positionAt(nowMs - MIN_LAG_MS + 1), list.stable().end());
        return Math.max(Math.min(reach, oldEnd), Math.max(tombstonesRemovedEnd, tombstoneEnd(nowMs)));
    }

    /**
     * Returns the offset before which tombstones may be removed; 0 if none is old enough, or while the stream's expiry
     * is paused. The last message always stays, so that consumers reach the end of the stream.
     */
    private long tombstoneEnd(long nowMs) {
        long end = 0;
        for (Mark mark : marks) {
            end = nowMs - mark.timeMs >= option(QueueOption.TOMBSTONE_MS) ? mark.end : end;
        }
        return totals.definition().ttl().pause().isPaused() ? 0 : Math.min(end, list.end() - 1);
    }

    /**
     * Returns the first runs from {@code start} to before {@code end}, about as many as one DROP should cover: the last
     * run may exceed the limit of messages. Changes nothing.
     */
    public List<Run> window(long start, long end) {
        List<Run> runs = new ArrayList<>();
        long[] count = {0};
        list.visit(start, run -> {
            long from = Math.max(start, run.position());
            long to = Math.min(end, run.endPosition());
            if (from < to) {
                runs.add(run.part((int) (from - run.position()), (int) (to - from)));
                count[0] += to - from;
            }
            return to < end && runs.size() < MAX_WINDOW_RUNS && count[0] < MAX_WINDOW_MESSAGES;
        });
        return runs;
    }

    /** Returns whether a DROP was planned under the present definition, and begins a round or continues the latest. */
    public boolean accepts(DropCommand.Step step) {
        return step.controlIndex() == totals.definition().controlIndex()
                && (step.number() == 0 || step.round() == round && step.number() == nextStep);
    }

    /**
     * Removes the messages that a DROP names, and finishes the round if the DROP has its result. Ignores a DROP that
     * this class does not {@linkplain #accepts accept}.
     *
     * @param cursors supplies all cursors of the stream; it is called only if the DROP covers offsets
     * @throws MalformedCommandException if the DROP reaches beyond the stream
     */
    void apply(DropCommand drop, long nowMs, Supplier<List<ListCursor>> cursors) {
        if (!accepts(drop.step())) {
            return;
        }
        DropCommand.Result result = drop.result();
        if (drop.end() > list.end()
                || result != null && (result.cleanEnd() > list.end() || result.sweptEnd() > cleanEnd)) {
            throw new MalformedCommandException("a DROP reaches beyond its stream");
        }
        round = drop.step().round();
        nextStep = drop.step().number() + 1;
        if (drop.start() < drop.end()) {
            ListEdits.remove(list, drop, cursors.get());
        }
        if (result != null) {
            finish(result, nowMs);
        }
    }

    private void finish(DropCommand.Result result, long nowMs) {
        tombstonesRemovedEnd = Math.max(tombstonesRemovedEnd, result.sweptEnd());
        marks.removeIf(mark -> mark.end <= tombstonesRemovedEnd);
        if (result.hasTombstones() && result.cleanEnd() > cleanEnd) {
            // The later of two marks replaces both. That only keeps tombstones longer.
            long periodMs = Math.max(1, option(QueueOption.TOMBSTONE_MS) / MARKS_IN_RETENTION);
            if (marks.size() == MAX_MARKS
                    || !marks.isEmpty() && marks.getLast().timeMs / periodMs == nowMs / periodMs) {
                marks.removeLast();
            }
            marks.addLast(new Mark(result.cleanEnd(), nowMs));
        }
        cleanEnd = Math.max(cleanEnd, result.cleanEnd());
        deferred = result.deferred();
        lastRoundMs = nowMs;
    }

    QueueDetails describe(QueueDetails details) {
        QueueDetails all = details.with("uncompacted", list.countFrom(cleanEnd()));
        return deferred && hasWork() ? all.with("compactionDeferred", 1) : all;
    }

    void verify() {
        long reached = tombstonesRemovedEnd;
        for (Mark mark : marks) {
            Check.that(mark.end > reached, "the marks of tombstones are out of order");
            reached = mark.end;
        }
        Check.that(reached <= cleanEnd && cleanEnd <= list.end(), "compaction is ahead of its stream");
    }

    void write(StateWriter out) {
        out.varint(cleanEnd);
        out.varint(tombstonesRemovedEnd);
        out.varint(lastRoundMs);
        out.bool(deferred);
        out.i64(round);
        out.i32(nextStep);
        out.varint(marks.size());
        for (Mark mark : marks) {
            out.varint(mark.end);
            out.varint(mark.timeMs);
        }
    }

    void read(StateReader in) {
        cleanEnd = in.varint();
        tombstonesRemovedEnd = in.varint();
        lastRoundMs = in.varint();
        deferred = in.bool();
        round = in.i64();
        nextStep = in.i32();
        for (int left = in.count(); left > 0; left--) {
            marks.addLast(new Mark(in.varint(), in.varint()));
        }
    }
}
