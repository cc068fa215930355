package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A subscription's read position in a {@link MessageList}. Each subscription of a topic or stream has one, and takes
 * its fresh messages from it. It reads only stable messages; see {@link StableView}.
 *
 * <p>When the list drops messages, it does not update its cursors. So {@code position} may be before the head of the
 * list until the cursor next {@linkplain #catchUp catches up}.
 *
 * <p><em>Invariant:</em> between calls of {@link #seek} and {@link #putBack}, the cursor returns each message at most
 * once, and in order. A message that leaves the list unread counts as <em>missed</em>, unless it was unstable when an
 * edit removed it. Skipped messages do not count as missed.
 */
public final class ListCursor implements UnreadMessages {
    /** In a list with gaps, statistics count the messages of only so many ranges of acks ahead. */
    private static final int MAX_COUNTED_RANGES = 64;

    private final MessageList list;
    private final RunFinder finder;
    /** Receives each run that is taken, and acquires it in the storage before the list can release it. */
    private final Consumer<Run> onTake;
    /**
     * When the cursor was created. The cursor skips messages that were published earlier, which can reach the list
     * later because of a delay. 0 after {@link #seek} or {@link #putBack}.
     */
    private long sinceMs;

    /** The position of the first message that the cursor has not read. */
    private long position;
    /** How many of the messages ever added to the list this cursor has read, skipped or counted as missed. */
    private long passedCount;

    /** The missed messages that have been counted so far; {@link #missed()} adds those that were dropped since. */
    private long missed;

    /** The positions after the cursor that are acked already, so that it skips them; null if there are none. */
    private @Nullable PositionRanges acksAhead;

    private ListCursor(MessageList list, long sinceMs, long position, long passed, Consumer<Run> onTake) {
        this.list = list;
        this.finder = new RunFinder(list);
        this.onTake = onTake;
        this.sinceMs = sinceMs;
        this.position = position;
        this.passedCount = passed;
        list.addCursor(position);
    }

    /**
     * Creates a cursor that reads the messages that become stable from now on, and registers it in the list until
     * {@link #close}. It skips messages published before {@code nowMs}, unless the list has unstable messages now.
     *
     * @param onTake receives each run that is taken, and must acquire it in the storage
     */
    public ListCursor(MessageList list, long nowMs, Consumer<Run> onTake) {
        this(list, nowMs, list.end(), list.addedCount(), onTake);
        if (list.stable().end() < list.end()) {
            seek(list.stable().end());
        }
    }

    public long position() {
        return position;
    }

    /**
     * Returns the next unread stable messages, or null. First moves the cursor up to the head of the list, and past
     * messages that were published before {@link #sinceMs} or are acked.
     */
    @Override
    public @Nullable Run loadNext() {
        if (position < list.headPosition()) {
            catchUp();
        }
        Run run = nextStable();
        while (run != null && (run.publishedMs() < sinceMs || unackedCountIn(run) == 0)) {
            if (run.publishedMs() < sinceMs) {
                advancePast(run);
            } else {
                passAcked(Math.max(position, run.position()));
            }
            run = nextStable();
        }
        return run == null ? null : run.part(readCountIn(run), unackedCountIn(run));
    }

    /** Returns how many unread messages of the run precede its first acked one. */
    private int unackedCountIn(Run run) {
        long start = Math.max(position, run.position());
        return (int)
                (Math.min(run.endPosition(), acksAhead == null ? Long.MAX_VALUE : acksAhead.firstFrom(start)) - start);
    }

    /** Moves past the acked positions that begin at this one, if any. No unread message may precede it. */
    private void passAcked(long start) {
        long end = acksAhead == null ? start : acksAhead.firstMissingFrom(start);
        if (end > start) {
            passedCount = list.addedCount() - list.countFrom(end);
            moveTo(end);
        }
    }

    /**
     * Acks the unread messages from {@code start} to before {@code end}, and returns how many of them were not acked
     * yet. In a list with gaps, that number can be too high if the range overlaps an earlier one.
     */
    public long ackAhead(long start, long end) {
        long from = Math.max(start, Math.max(position, list.headPosition()));
        long to = Math.min(end, list.end());
        if (from >= to) {
            return 0;
        }
        acksAhead = acksAhead == null ? new PositionRanges() : acksAhead;
        long count = Math.min(acksAhead.add(from, to), list.countFrom(from) - list.countFrom(to));
        // The cursor must not stay before acked messages, since it holds back the retention of a stream.
        catchUp();
        var unused = loadNext();
        return count;
    }

    /** Returns whether {@link #ackAhead} would have to store a further range. */
    public boolean needsRangeFor(long start, long end) {
        return start > Math.max(position, list.headPosition())
                && start < list.end()
                && (acksAhead == null || !acksAhead.touches(start, end));
    }

    /** Returns the cursor's own set, which it changes and at last empties; null if it has no acks ahead. */
    public @Nullable PositionRanges acksAhead() {
        return acksAhead;
    }

    /** Gives a new cursor the acks ahead of its predecessor. */
    public void restoreAcksAhead(@Nullable PositionRanges ranges) {
        acksAhead = ranges;
        forgetAcksBefore(position);
    }

    private void forgetAcksBefore(long end) {
        if (acksAhead != null) {
            acksAhead.removeBefore(end);
            acksAhead = acksAhead.isEmpty() ? null : acksAhead;
        }
    }

    /** Returns how many of its {@link #messages} are acked. The result is never too high. */
    public long ackedAheadCount() {
        long head = list.headPosition();
        if (acksAhead == null || list.end() - head == list.messages()) {
            return acksAhead == null ? 0 : acksAhead.countFrom(head);
        }
        long count = 0;
        long start = acksAhead.firstFrom(head);
        for (int i = 0; i < MAX_COUNTED_RANGES && start != Long.MAX_VALUE; i++) {
            long end = acksAhead.firstMissingFrom(start);
            count += list.countFrom(start) - list.countFrom(end);
            start = acksAhead.firstFrom(end);
        }
        return count;
    }

    /**
     * Returns the run with the next stable message, or null if there is none. The run may begin before the cursor.
     * Changes no replicated state.
     */
    private @Nullable Run nextStable() {
        long target = Math.max(position, list.headPosition());
        return target < list.unstableFrom ? list.stable().stablePart(finder.at(target)) : null;
    }

    /**
     * Returns whether no stable message is unread, which can be true while {@link #messages} is positive. If it is
     * false, {@link #loadNext} may still skip all those messages and return null.
     */
    @Override
    public boolean isEmpty() {
        return messages() == 0 || list.unstableFrom < list.end() && nextStable() == null;
    }

    /** Moves the cursor up to the head of the list, and counts the unread messages that were dropped as missed. */
    void catchUp() {
        missed = missed();
        passedCount =
                position < list.headPosition() ? list.releasedCount() : Math.max(passedCount, list.releasedCount());
        moveTo(Math.max(position, list.headPosition()));
        passAcked(position);
    }

    /** Recomputes how many messages the cursor has passed, after messages were inserted anywhere in the list. */
    void recount() {
        passedCount = list.addedCount() - list.countFrom(position);
    }

    public long sinceMs() {
        return sinceMs;
    }

    /**
     * Returns all messages from the cursor on, including those that it would skip. The caller must release them later.
     * Those that no other cursor needs leave the list. The caller must then call {@link #close}.
     */
    public RunDeque takeUnread() {
        return BacklogTransfer.takeUnread(list, position);
    }

    /** Makes this new cursor continue a closed one, with that cursor's position, start time and missed count. */
    public void resume(long target, long formerSinceMs, long formerMissed) {
        seek(target);
        sinceMs = formerSinceMs;
        missed = formerMissed;
    }

    /** Returns how many messages of the run are before the cursor. */
    private int readCountIn(Run run) {
        return (int) Math.max(0, position - run.position());
    }

    @Override
    public Run take(int n) {
        Run first = loadNext();
        Run run = finder.at(position);
        if (first == null || run == null) {
            throw new IllegalStateException("nothing to take");
        }
        Run taken = run.part(readCountIn(run), Math.min(n, first.count()));
        onTake.accept(taken);
        advancePast(taken);
        return taken;
    }

    /** Moves the cursor past a run without taking it. The run must be a prefix of the result of {@link #loadNext}. */
    public void skip(Run run) {
        advancePast(run);
    }

    /** Visits the stable runs from a position on, as {@link StableView#visit} does. Changes no replicated state. */
    public void lookAhead(long from, Predicate<Run> visitor) {
        list.stable().visit(from, visitor);
    }

    /** Moves the cursor to the end of the run. */
    private void advancePast(Run run) {
        passedCount += run.endPosition() - Math.max(position, run.position());
        moveTo(run.endPosition());
        passAcked(position);
    }

    private void moveTo(long to) {
        list.moveCursor(position, to);
        position = to;
        forgetAcksBefore(to);
    }

    /** Returns the number of unread messages, including unstable ones and those that the cursor will skip. */
    @Override
    public long messages() {
        return list.addedCount() - Math.max(passedCount, list.releasedCount());
    }

    /** Estimates the bytes of the unread messages, assuming that all messages of the list have the same size. */
    @Override
    public long bytes() {
        return list.messages() == 0 ? 0 : (long) ((double) list.bytes() * messages() / list.messages());
    }

    /**
     * Returns the number of messages that were dropped, expired or compacted before this cursor read them, plus the
     * positions before the head that a {@link #seek} requested.
     */
    @Override
    public long missed() {
        return missed + Math.max(0, list.releasedCount() - passedCount);
    }

    @Override
    public long oldestMs() {
        Run next = finder.at(Math.max(position, list.headPosition()));
        return next == null ? Run.NEVER : next.publishedMs();
    }

    /**
     * Moves the cursor to the end of the list, past unstable messages too, and returns the number of skipped messages.
     */
    @Override
    public long skipAll() {
        long skipped = messages() - ackedAheadCount();
        missed = missed();
        passedCount = list.addedCount();
        moveTo(list.end());
        return skipped;
    }

    /**
     * Moves the cursor to a position, which must not be after the end. If the position is before the head, the cursor
     * moves to the head, and counts the positions in between as missed. From then on, the cursor skips no message
     * because of its publishing time or an earlier ack.
     */
    public void seek(long to) {
        forgetAcksBefore(Long.MAX_VALUE);
        long target = Math.max(to, list.headPosition());
        missed = missed() + target - to;
        passedCount = list.addedCount() - list.countFrom(target);
        sinceMs = 0;
        moveTo(target);
    }

    /**
     * Inserts runs before the head of the list, so that this cursor reads them next. The list must be trimmed and have
     * no other cursor. The positions of the runs must be lower than all positions in the list.
     */
    public void putBack(List<Run> runs) {
        missed = missed();
        list.removeCursor(position);
        list.prepend(runs);
        position = list.headPosition();
        passedCount = list.releasedCount();
        sinceMs = 0;
        list.addCursor(position);
    }

    /** Unregisters the cursor from its list, which then keeps no messages for it. */
    public void close() {
        list.removeCursor(position);
    }

    /**
     * Corrects the counts after messages were removed from the middle of the list.
     *
     * @param readCount how many of the removed messages were before the cursor
     * @param unreadCount how many of the removed messages count as missed
     */
    void adjustForRemoval(long readCount, long unreadCount) {
        passedCount -= readCount;
        missed += unreadCount;
    }

    public void write(StateWriter out) {
        out.i64(sinceMs);
        out.varint(position);
        out.varint(passedCount);
        out.varint(missed);
    }

    /** Reads a cursor from a snapshot, and registers it in the list. */
    public static ListCursor read(StateReader in, MessageList list, Consumer<Run> onTake) {
        ListCursor cursor = new ListCursor(list, in.i64(), in.varint(), in.varint(), onTake);
        cursor.missed = in.varint();
        return cursor;
    }
}
