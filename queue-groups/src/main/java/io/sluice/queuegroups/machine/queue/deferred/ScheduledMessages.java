package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.Ttl;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2LongMap;
import it.unimi.dsi.fastutil.longs.Long2LongMaps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled messages of one queue. They wait in {@link DelayedRuns}, as delayed messages do, and an index finds
 * each by the hash of its id. The owner acquires and releases the messages.
 *
 * <p><em>Invariants:</em> the index has exactly the waiting runs. It is derived state, and only queries iterate over
 * it.
 */
public final class ScheduledMessages {
    /**
     * The index consists of {@code 1 << INDEX_BITS} hash tables, since growing one large table would block the machine.
     */
    private static final int INDEX_BITS = 6;

    private static final int TABLE_HEAP_BYTES = 250;
    /** Three longs, in a table that is between 3/8 and 3/4 full while it grows. */
    private static final int ENTRY_HEAP_BYTES = 56;

    /** A value of the index, its <em>slot</em>, has the due time above this many low bits of the position. */
    private static final int POSITION_BITS = 20;

    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    /** So many bits of the hash follow those of the position in a cursor, which must have at most 18 digits. */
    private static final int CURSOR_HASH_BITS = 39;

    private static final Ttl NO_TTL = new Ttl(0, Ttl.UNCHANGED);
    private static final Comparator<Cursor> ORDER =
            Comparator.comparingLong(Cursor::timeMs).thenComparingLong(Cursor::number);

    private final Int2ObjectLinkedOpenHashMap<Long2LongLinkedOpenHashMap> index = new Int2ObjectLinkedOpenHashMap<>(2);
    private final DelayedRuns waiting;
    private long nextPosition;

    ScheduledMessages() {
        this(DelayedRuns.ordered(), 1);
    }

    private ScheduledMessages(DelayedRuns waiting, long nextPosition) {
        this.waiting = waiting;
        this.nextPosition = nextPosition;
    }

    public long count() {
        return waiting.messages();
    }

    long bytes() {
        return waiting.bytes();
    }

    long heapBytes() {
        return waiting.heapBytes() + ENTRY_HEAP_BYTES * count() + (long) TABLE_HEAP_BYTES * index.size();
    }

    long nextDueMs() {
        return waiting.nextDueMs();
    }

    private static int tableOf(long hash) {
        return (int) (hash >>> (Long.SIZE - INDEX_BITS));
    }

    /** Returns 0 if no message has this hash. */
    private long slotOf(long hash) {
        Long2LongLinkedOpenHashMap table = index.get(tableOf(hash));
        return table == null ? 0 : table.get(hash);
    }

    private void index(Run run) {
        long hash = DeferredRuns.hashIn(run);
        index.computeIfAbsent(tableOf(hash), any -> new Long2LongLinkedOpenHashMap(2))
                .put(hash, run.readyMs() << POSITION_BITS | (run.position() & POSITION_MASK));
    }

    private @Nullable Run unindexed(@Nullable Run run) {
        if (run != null) {
            long hash = DeferredRuns.hashIn(run);
            Long2LongLinkedOpenHashMap table = index.get(tableOf(hash));
            table.remove(hash);
            if (table.isEmpty()) {
                index.remove(tableOf(hash));
            }
        }
        return run;
    }

    /** Adds the message, and returns true, unless one with its id waits. A due time in the past means now. */
    boolean add(Run run, long dueMs, long nowMs) {
        if (slotOf(DeferredRuns.hashIn(run)) != 0) {
            return false;
        }
        Run numbered = run.atPosition(nextPosition++).withTimes(Math.max(dueMs, nowMs), Run.NEVER);
        waiting.add(nowMs, numbered.readyMs() - nowMs, numbered);
        index(numbered);
        return true;
    }

    /** Removes and returns the message with this hash, or returns null. */
    @Nullable
    Run remove(long hash) {
        long slot = slotOf(hash);
        return slot == 0 ? null : unindexed(waiting.remove(slot >>> POSITION_BITS, mayContain(slot), has(hash)));
    }

    private static Predicate<Chunk> mayContain(long slot) {
        return chunk -> ((slot - chunk.startPosition()) & POSITION_MASK) < chunk.endPosition() - chunk.startPosition();
    }

    private static Predicate<Run> has(long hash) {
        return run -> DeferredRuns.hashIn(run) == hash;
    }

    /** Takes one step, as {@link DelayedRuns#pollDue} does. */
    @Nullable
    Run pollDue(long nowMs) {
        return unindexed(waiting.pollDue(nowMs, NO_TTL));
    }

    /** Returns up to {@code max} messages after the cursor, by their due times. It scans the whole index. */
    public List<WaitingMessage> page(Cursor after, int max) {
        TreeMap<Cursor, Long> hashes = new TreeMap<>(ORDER);
        long lastSlot = Long.MAX_VALUE;
        for (Long2LongLinkedOpenHashMap table : index.values()) {
            for (Long2LongMap.Entry entry : Long2LongMaps.fastIterable(table)) {
                long slot = entry.getLongValue();
                if (slot <= lastSlot && ORDER.compare(cursorOf(entry.getLongKey(), slot), after) > 0) {
                    hashes.put(cursorOf(entry.getLongKey(), slot), entry.getLongKey());
                    if (hashes.size() > max) {
                        lastSlot = slotOf(hashes.pollLastEntry().getValue());
                    }
                }
            }
        }
        List<WaitingMessage> page = new ArrayList<>(hashes.size());
        hashes.forEach((cursor, hash) -> page.add(new WaitingMessage(get(hash), 0, false, cursor)));
        return page;
    }

    private Run get(long hash) {
        long slot = slotOf(hash);
        return Objects.requireNonNull(waiting.find(slot >>> POSITION_BITS, mayContain(slot), has(hash)));
    }

    private static Cursor cursorOf(long hash, long slot) {
        return new Cursor(
                slot >>> POSITION_BITS,
                (slot & POSITION_MASK) << CURSOR_HASH_BITS | hash >>> (Long.SIZE - CURSOR_HASH_BITS));
    }

    /** Passes each message to the visitor, those with the same due time in their order. */
    void forEachInOrder(Consumer<Run> visitor) {
        waiting.forEachInOrder(visitor);
    }

    void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        waiting.deques().forEach(bucket -> bucket.forEach(wanted, visitor));
    }

    void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        WorkBudget unlimited = new WorkBudget(Integer.MAX_VALUE);
        waiting.deques().forEach(bucket -> bucket.rewrite(wanted, wantedRun, rewriter, unlimited));
    }

    /** Removes all messages, which ticks then release. */
    void releaseLater(PendingReleases releases) {
        waiting.drainTo(releases::releaseLater);
        index.clear();
    }

    void verify() {
        Check.same(count(), index.values().stream().mapToLong(Map::size).sum(), "indexed scheduled messages");
        forEachInOrder(run -> Check.same(
                run.readyMs(), slotOf(DeferredRuns.hashIn(run)) >>> POSITION_BITS, "due time of a scheduled message"));
    }

    void write(StateWriter out) {
        waiting.write(out);
        out.varint(nextPosition);
    }

    static ScheduledMessages read(StateReader in) {
        ScheduledMessages scheduled = new ScheduledMessages(DelayedRuns.readOrdered(in), in.varint());
        scheduled.forEachInOrder(scheduled::index);
        return scheduled;
    }
}
