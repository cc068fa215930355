package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import it.unimi.dsi.fastutil.longs.Long2IntAVLTreeMap;
import it.unimi.dsi.fastutil.longs.Long2IntSortedMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The messages that several subscriptions read in the same order. The list stores each message once, however many
 * subscriptions read it.
 *
 * <p>Each subscription has a {@link ListCursor}, whose position is that of its first unread message. The list only
 * counts the cursors at each position. {@link #trim} releases the messages before the slowest cursor, in steps.
 * Positions ascend, but may have gaps. {@link ListEdits} decides which messages to remove from the middle of a list,
 * and {@link BacklogTransfer} merges a backlog into a list. The list itself replaces the runs and updates its counts.
 *
 * <p><em>Invariants:</em> the list has a reference in its storage to exactly the messages from {@code headPosition} on.
 * No cursor is counted before the head: if messages were dropped before a cursor read them, the cursor is counted at
 * the head, even if its own position is still lower. Only the first chunk may begin before the head, and only if it is
 * not paged.
 */
public final class MessageList implements Pageable {
    /** The usual size of a run in a small chunk. */
    private static final int SEALED_RUN_BYTES = 8;

    private final Storage storage;
    private final ListRuns stored = new ListRuns();
    /** The number of cursors at each position. */
    private final Long2IntAVLTreeMap cursorCounts = new Long2IntAVLTreeMap();

    private final RunFinder headFinder = new RunFinder(this);
    private long headPosition;
    private long end;
    private long addedCount;
    private long releasedCount;
    private long bytes;
    private int editCount;

    /**
     * Cursors read nothing from this position on; {@link Long#MAX_VALUE} if all messages are stable. It is derived from
     * the unfinished Kafka transactions, so no snapshot has it.
     */
    long unstableFrom = Long.MAX_VALUE;

    /** Creates an empty list whose first message will have at least the given position. */
    public MessageList(Storage storage, long position) {
        this.storage = storage;
        this.headPosition = position;
        this.end = position;
    }

    /** Sets the number of runs in a chunk. Small chunks suit random lookups, which then decode fewer runs. */
    public void sealEvery(int runs) {
        stored.chunkRuns = runs;
    }

    /** Returns the number of messages in the list. */
    public long messages() {
        return addedCount - releasedCount;
    }

    /** Returns the bytes of the messages in the list. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of messages that were ever added, without those that were removed from the middle. */
    long addedCount() {
        return addedCount;
    }

    /** Returns the number of messages that have ever left the list at its head. */
    long releasedCount() {
        return releasedCount;
    }

    /** Returns the position before which all messages have left the list. It may be in a gap, or equal to the end. */
    @Override
    public long headPosition() {
        return headPosition;
    }

    /**
     * Returns the end position: all messages are before it, and new ones get it or a higher one. It never decreases, so
     * a gap precedes it if the last messages were removed. A new list ends at the position for which it was created.
     */
    public long end() {
        return end;
    }

    public StableView stable() {
        return new StableView(this);
    }

    @Override
    public long stableEnd() {
        return stable().end();
    }

    @Override
    public Collection<Chunk> chunks() {
        return stored.chunks();
    }

    @Override
    public Collection<Run> tail() {
        return stored.tail;
    }

    /** Also ignores the page if the head of the list has moved past its start. */
    @Override
    public void applyPage(PageReplacement pageReplacement) {
        if (pageReplacement.start() >= headPosition) {
            editCount++;
            stored.applyPage(pageReplacement);
            stored.removeUpTo(headPosition);
        }
    }

    /**
     * Returns a counter that changes whenever stored runs are replaced, so that each {@link RunFinder} discards its
     * decoded runs.
     */
    int editCount() {
        return editCount;
    }

    ListRuns runs() {
        return stored;
    }

    Storage storage() {
        return storage;
    }

    public boolean hasCursors() {
        return !cursorCounts.isEmpty();
    }

    public boolean hasSeveralCursors() {
        return cursorCounts.size() > 1 || hasCursors() && cursorCounts.get(slowestPosition()) > 1;
    }

    /** Appends a run, and acquires its messages in the storage. The run must begin at or after the end. */
    public void add(Run run) {
        acquire(run);
        end = run.endPosition();
        stored.add(run);
    }

    /** Acquires the run in the storage and counts its messages. The caller must put the run into {@link #stored}. */
    private void acquire(Run run) {
        storage.acquire(run);
        addedCount += run.count();
        bytes += run.bytes();
        stored.lowerMinExpiry(run.expiryMs());
    }

    /** {@linkplain #replaceRuns Replaces} the runs of a chunk that is not paged. What remains is again one chunk. */
    void editChunk(Chunk chunk, RunDeque.Rewriter rewriter) {
        stored.remove(chunk);
        List<Run> remaining = replaceRuns(chunk.runList(), rewriter);
        if (!remaining.isEmpty()) {
            stored.put(Chunk.seal(remaining));
        }
    }

    /** {@linkplain #replaceRuns Replaces} the runs of the tail. What remains stays in the tail. */
    void editTail(RunDeque.Rewriter rewriter) {
        stored.replaceTail(replaceRuns(stored.tail, rewriter));
    }

    /**
     * {@linkplain #replaceRuns Replaces} the runs {@linkplain ListRuns#takeAround in and around} the positions from
     * {@code from} to before {@code to}. What remains is sealed into chunks of about equal size.
     */
    void editAround(long from, long to, RunDeque.Rewriter rewriter) {
        stored.seal(replaceRuns(stored.takeAround(from, to), rewriter));
    }

    /**
     * Applies the rewriter to these runs, without the messages before the head, and returns its output. Counts the
     * edit, and subtracts the messages that the rewriter leaves out, as if they had never been added. The rewriter must
     * release those messages in the storage, and its owner must then correct the cursors.
     */
    private List<Run> replaceRuns(Collection<Run> runs, RunDeque.Rewriter rewriter) {
        editCount++;
        List<Run> before = liveParts(runs);
        List<Run> after = rewritten(before, rewriter);
        for (Run run : before) {
            addedCount -= run.count();
            bytes -= run.bytes();
        }
        for (Run run : after) {
            addedCount += run.count();
            bytes += run.bytes();
        }
        return after;
    }

    /**
     * Inserts runs at positions that have no message in the list, and acquires them in the storage. Ignores messages
     * before the head. The list must have no cursors.
     *
     * @param inserted in the order of their positions
     */
    void insert(List<Run> inserted) {
        List<Run> all = liveParts(inserted);
        if (all.isEmpty()) {
            return;
        }
        editCount++;
        all.forEach(this::acquire);
        long insertedEnd = all.get(all.size() - 1).endPosition();
        all.addAll(liveParts(stored.takeAround(all.get(0).position(), insertedEnd)));
        all.sort(Comparator.comparingLong(Run::position));
        end = Math.max(end, insertedEnd);
        stored.seal(all);
    }

    /** Inserts runs before all messages of the list, and acquires them. The list must have no cursors. */
    void prepend(List<Run> runs) {
        editCount++;
        // The head moves back, so released messages must first be removed from the first chunk or the tail.
        Chunk oldest = stored.chunkAt(0);
        if (oldest == null) {
            stored.replaceTail(stored.tail.stream().map(this::livePart).toList());
        } else if (!oldest.isPaged()) {
            stored.put(Chunk.seal(liveParts(oldest.runList())));
        }
        runs.forEach(this::acquire);
        Chunk chunk = Chunk.seal(runs);
        stored.put(chunk);
        headPosition = chunk.startPosition();
        end = Math.max(end, chunk.endPosition());
    }

    /** Counts a cursor at the position, or at the head if the position is before it. */
    void addCursor(long position) {
        cursorCounts.addTo(Math.max(position, headPosition), 1);
    }

    void removeCursor(long position) {
        long effectivePosition = Math.max(position, headPosition);
        if (cursorCounts.addTo(effectivePosition, -1) == 1) {
            cursorCounts.remove(effectivePosition);
        }
    }

    void moveCursor(long from, long to) {
        addCursor(to);
        removeCursor(from);
    }

    /** Returns the position of the slowest cursor, or the end if there is no cursor. */
    private long slowestPosition() {
        return cursorCounts.isEmpty() ? end : cursorCounts.firstLongKey();
    }

    /** Returns whether the head is before the slowest cursor, or before the end if there is no cursor. */
    public boolean canTrim() {
        return headPosition < slowestPosition();
    }

    /** Releases the messages that all cursors have read, within the budget. Without cursors, that is every message. */
    public void trim(WorkBudget budget) {
        while (canTrim() && budget.take(1)) {
            releaseOldest(slowestPosition(), Integer.MAX_VALUE);
        }
    }

    /** Returns the oldest run without its released messages, or null if the list is empty. */
    public @Nullable Run first() {
        Run oldest = headFinder.at(headPosition);
        return oldest == null ? null : livePart(oldest);
    }

    /**
     * Releases at most {@code max} messages of the oldest run, even if a cursor has not read them. One call releases
     * either only messages that all cursors have read, or only unread ones. It may also release none, and only move the
     * head across a gap.
     *
     * @return the number of released messages that some cursor had not read; so 0 does not mean that the list is empty
     */
    public int drop(int max) {
        boolean unread = !canTrim();
        int count = releaseOldest(unread ? end : slowestPosition(), max);
        moveCursorsToHead();
        return unread ? count : 0;
    }

    /** Counts the cursors that are before the head at the head instead. */
    private void moveCursorsToHead() {
        while (!cursorCounts.isEmpty() && cursorCounts.firstLongKey() < headPosition) {
            cursorCounts.addTo(headPosition, cursorCounts.remove(cursorCounts.firstLongKey()));
        }
    }

    /**
     * Takes over runs that are already acquired in the storage, and that are before the end of this list. The list must
     * be empty and have no cursors.
     */
    public void inherit(RunDeque runs) {
        runs.forEachChunk(chunk -> {
            headPosition = Math.min(headPosition, chunk.startPosition());
            stored.put(chunk);
        });
        addedCount += runs.messages();
        bytes += runs.bytes();
    }

    /**
     * Removes and returns the messages before the position, which must not be after the end. Moves the head there, and
     * slower cursors miss those messages. The messages stay acquired in the storage, so the caller must release them.
     * Decodes at most two chunks.
     */
    public RunDeque takeBefore(long position) {
        RunDeque taken = stored.splitAndCopy(headPosition, position);
        headPosition = Math.max(headPosition, position);
        releasedCount += taken.messages();
        bytes -= taken.bytes();
        stored.removeUpTo(headPosition);
        moveCursorsToHead();
        return taken;
    }

    /** Returns whether exactly one cursor is at the position, and all others are further ahead. */
    boolean hasOnlySlowestCursorAt(long position) {
        return position == slowestPosition() && cursorCounts.get(position) == 1;
    }

    /** Returns the lowest cursor position that is greater than the given one, or the end if there is none. */
    long nextCursorAfter(long position) {
        Long2IntSortedMap ahead = cursorCounts.tailMap(position + 1);
        return ahead.isEmpty() ? end : ahead.firstLongKey();
    }

    /**
     * Takes all runs out, and stores the function's result instead, whose runs must already be acquired. Cursors keep
     * their positions, but the caller must have them {@linkplain ListCursor#recount recount}.
     */
    void rebuild(UnaryOperator<RunDeque> change) {
        Long2IntAVLTreeMap formerCursorCounts = cursorCounts.clone();
        long formerHead = headPosition;
        RunDeque own = takeBefore(end);
        releasedCount -= own.messages();
        addedCount = releasedCount;
        headPosition = formerHead;
        cursorCounts.clear();
        cursorCounts.putAll(formerCursorCounts);
        editCount++;
        inherit(change.apply(own));
    }

    /** Counts the messages from the position on. The position must not be before the head. */
    public long countFrom(long position) {
        return end - headPosition == messages() ? end - position : stored.countFrom(position);
    }

    /** Estimates the bytes of the messages from the position on. Decodes no chunk. */
    public long bytesFrom(long position) {
        return stored.bytesFrom(position);
    }

    /** Returns the bytes of the messages from the position on. It is an estimate if a paged chunk spans it. */
    public long decodedBytesFrom(long position) {
        return position <= headPosition ? bytes : stored.decodedBytesFrom(position);
    }

    /** Counts the messages that at least one cursor has not read. */
    public long unreadCount() {
        return countFrom(slowestPosition());
    }

    /**
     * Returns the position directly after the last message that {@linkplain #enteredMs entered} before the time, or the
     * head if there is no such message. So all messages from the result on entered at or after the time. The result may
     * be in a gap, at the end, or among the unstable messages.
     */
    public long positionAt(long timeMs) {
        return TimeSearch.positionAt(this, timeMs);
    }

    /** Returns when the messages entered their list and got their positions: when published, or after their delay. */
    public static long enteredMs(Run run) {
        return Math.max(run.publishedMs(), run.readyMs());
    }

    /**
     * Releases at most {@code max} messages of the first run that are before position {@code limit}, moves the head
     * past them, and returns their number. If no message is before {@code limit}, moves the head there and returns 0.
     */
    private int releaseOldest(long limit, int max) {
        Run oldest = headFinder.at(headPosition);
        if (oldest == null || oldest.position() >= limit) {
            headPosition = limit;
            return 0;
        }
        stored.loadAt(headPosition);
        Run rest = livePart(oldest);
        int count = (int) Math.min(Math.min(max, rest.count()), limit - rest.position());
        Run part = oldest.part(rest.ordinal() - oldest.ordinal(), count);
        storage.release(part);
        releasedCount += count;
        bytes -= part.bytes();
        headPosition = part.endPosition();
        stored.removeUpTo(headPosition);
        return count;
    }

    /** Returns the run without the messages before the head, which are already released. */
    private Run livePart(Run run) {
        int skipped = (int) Math.max(0, headPosition - run.position());
        return skipped == 0 ? run : run.part(skipped, run.count() - skipped);
    }

    /** Returns the chunk with the first message at or after the position, or null if no chunk has such a message. */
    @Nullable
    Chunk chunkAt(long position) {
        return stored.chunkAt(position);
    }

    /** Returns the first run of the tail that ends after the position, or null. */
    @Nullable
    Run findInTail(long position) {
        return stored.tail.find(position);
    }

    /**
     * Passes the runs from the position on to the visitor, until it returns false. The first run may begin before the
     * position, but not before the head.
     */
    public void visit(long position, Predicate<Run> visitor) {
        RunFinder finder = new RunFinder(this);
        Run run = finder.at(Math.max(position, headPosition));
        while (run != null && visitor.test(livePart(run))) {
            run = finder.at(run.endPosition());
        }
    }

    /** Passes the runs of the selected chunks and of the tail to the visitor, without released messages. */
    public void forEach(Predicate<Chunk> chunkFilter, Consumer<Run> visitor) {
        Consumer<Run> liveVisitor = run -> visitLivePart(run, visitor);
        for (Chunk chunk : chunks()) {
            chunk.forEach(chunkFilter, chunk.isPaged() ? visitor : liveVisitor);
        }
        tail().forEach(liveVisitor);
    }

    private void visitLivePart(Run run, Consumer<Run> visitor) {
        if (run.endPosition() > headPosition) {
            visitor.accept(livePart(run));
        }
    }

    /**
     * Rewrites all runs of the selected chunks, and those of the tail if one of them is selected. The replacements must
     * have the same positions. Runs before the head are left out of what is rewritten, which changes the snapshot even
     * if the rewriter changes nothing.
     */
    public void rewrite(Predicate<Chunk> chunkFilter, Predicate<Run> runFilter, RunDeque.Rewriter rewriter) {
        editCount++;
        for (Chunk chunk : chunks().stream().filter(chunkFilter).toList()) {
            if (chunk.isPaged()) {
                PagedRuns.of(chunk).rewrite(chunkFilter, rewriter, new WorkBudget(Integer.MAX_VALUE), stored::put);
            } else {
                stored.put(Chunk.seal(rewritten(chunk.runList(), rewriter)));
            }
        }
        if (tail().stream().anyMatch(runFilter)) {
            stored.replaceTail(rewritten(tail(), rewriter));
        }
    }

    /** Returns a mutable list of these runs without the messages before the head. */
    private List<Run> liveParts(Collection<Run> runs) {
        return rewritten(runs, (run, replacement) -> replacement.accept(run));
    }

    /** Applies the rewriter to these runs, without the messages before the head, and returns its output. */
    private List<Run> rewritten(Collection<Run> runs, RunDeque.Rewriter rewriter) {
        List<Run> result = new ArrayList<>(runs.size() + 1);
        runs.forEach(run -> visitLivePart(run, live -> rewriter.rewrite(live, result::add)));
        return result;
    }

    /**
     * Passes all messages to {@code releases}, which releases them in steps. The list must not be used afterwards. This
     * decodes every chunk and unpins no index page, so use {@link #takeBefore} for a list that may have paged chunks.
     */
    public void releaseLater(PendingReleases releases) {
        RunDeque runs = new RunDeque();
        forEach(chunk -> true, runs::add);
        releases.releaseLater(runs);
    }

    /**
     * Checks the sums of the list, and that exactly the given cursors are registered.
     *
     * @throws IllegalStateException if a check fails
     */
    public void verify(List<ListCursor> cursors) {
        long[] sums = new long[2];
        forEach(chunk -> true, run -> {
            sums[0] += run.count();
            sums[1] += run.bytes();
        });
        Check.that(
                chunks().stream().noneMatch(chunk -> chunk.isPaged() && chunk.startPosition() < headPosition),
                "a paged chunk begins before the head");
        Check.same(sums[0], messages(), "messages of a list");
        Check.same(sums[1], bytes, "bytes of a list");
        Long2IntAVLTreeMap expected = new Long2IntAVLTreeMap();
        cursors.forEach(cursor -> expected.addTo(Math.max(headPosition, cursor.position()), 1));
        Check.that(
                expected.equals(cursorCounts),
                "cursor counts of a list: " + cursorCounts + ", but its cursors are at " + expected);
    }

    /** Estimates the heap that the runs take. */
    public long heapBytes() {
        return stored.heapBytes();
    }

    /** Estimates the number of runs, if all chunks are full. Takes constant time, and is the same on all replicas. */
    public long nominalRuns() {
        return (long) chunks().size() * stored.chunkRuns + tail().size();
    }

    /** As {@link #nominalRuns}, for {@link #heapBytes}. */
    public long nominalHeapBytes() {
        return (long) RunDeque.RUN_HEAP_BYTES * (chunks().size() + tail().size())
                + (long) SEALED_RUN_BYTES * stored.chunkRuns * chunks().size();
    }

    public void write(StateWriter out) {
        out.varint(headPosition);
        out.varint(end);
        out.varint(addedCount);
        out.varint(releasedCount);
        stored.write(out);
    }

    /** Reads a list that never has paged chunks. */
    public static MessageList read(StateReader in, Storage storage) {
        return read(in, storage, null);
    }

    /**
     * Reads a list and acquires its messages. The list has no cursors yet; each registers itself when it is read.
     *
     * @param pages null if the list cannot have paged chunks
     */
    public static MessageList read(StateReader in, Storage storage, @Nullable IndexPages pages) {
        MessageList list = new MessageList(storage, in.varint());
        list.end = in.varint();
        list.addedCount = in.varint();
        list.releasedCount = in.varint();
        list.stored.read(in, pages);
        list.forEach(LocationVisit.OF_MESSAGES, run -> {
            list.bytes += run.bytes();
            storage.acquire(run);
        });
        return list;
    }
}
