package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.RunsByPosition;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled messages of one queue. They wait in {@link RunsByPosition}, with their due time as {@link Run#readyMs}.
 * One index finds a position by the hash of the id, and another sorts the positions by due time. The owner acquires and
 * releases the messages.
 *
 * <p><em>Invariants:</em> both indexes have exactly the waiting runs. They are derived state.
 */
public final class ScheduledMessages {
    /**
     * The index consists of {@code 1 << INDEX_BITS} hash tables, since growing one large table would block the machine.
     */
    private static final int INDEX_BITS = 6;

    private static final int TABLE_HEAP_BYTES = 250;
    /** Three longs in a table that is between 3/8 and 3/4 full while it grows, and two in the {@link DueOrder}. */
    private static final int ENTRY_HEAP_BYTES = 56 + 20;

    /** The work for a due message that is far from the previous one, so that another chunk must be rewritten. */
    private static final int CHUNK_UNITS = 4;

    private final Int2ObjectLinkedOpenHashMap<Long2LongLinkedOpenHashMap> byHash = new Int2ObjectLinkedOpenHashMap<>(2);
    private final DueOrder byDueTime = new DueOrder();
    private final RunsByPosition waiting;

    ScheduledMessages() {
        this(new RunsByPosition());
    }

    private ScheduledMessages(RunsByPosition waiting) {
        this.waiting = waiting;
    }

    public long count() {
        return waiting.messages();
    }

    long bytes() {
        return waiting.bytes();
    }

    long heapBytes() {
        return waiting.heapBytes() + ENTRY_HEAP_BYTES * count() + (long) TABLE_HEAP_BYTES * byHash.size();
    }

    long nextDueMs() {
        return byDueTime.firstDueMs();
    }

    private static int tableOf(long hash) {
        return (int) (hash >>> (Long.SIZE - INDEX_BITS));
    }

    /** Returns 0 if no message has this hash. */
    private long positionOf(long hash) {
        Long2LongLinkedOpenHashMap table = byHash.get(tableOf(hash));
        return table == null ? 0 : table.get(hash);
    }

    private void index(Run run) {
        long hash = DeferredRuns.hashIn(run);
        byHash.computeIfAbsent(tableOf(hash), any -> new Long2LongLinkedOpenHashMap(2))
                .put(hash, run.position());
        byDueTime.add(run.readyMs(), run.position());
    }

    private void removeHash(long hash) {
        Long2LongLinkedOpenHashMap table = byHash.get(tableOf(hash));
        table.remove(hash);
        if (table.isEmpty()) {
            byHash.remove(tableOf(hash));
        }
    }

    public boolean has(long hash) {
        return positionOf(hash) != 0;
    }

    /** Adds the message, and returns true, unless one with its id waits. A due time in the past means now. */
    boolean add(Run run, long dueMs, long nowMs) {
        if (has(DeferredRuns.hashIn(run))) {
            return false;
        }
        index(waiting.add(run.withTimes(Math.max(dueMs, nowMs), Run.NEVER)));
        return true;
    }

    /** Removes and returns the message with this hash, or returns null. */
    @Nullable
    Run remove(long hash) {
        long position = positionOf(hash);
        if (position == 0) {
            return null;
        }
        Run run = waiting.remove(LongList.of(position)).get(0);
        byDueTime.remove(run.readyMs(), position);
        removeHash(hash);
        return run;
    }

    /** Removes and returns the due messages in their order, as far as the budget allows. */
    List<Run> pollDue(long nowMs, WorkBudget budget) {
        LongList positions = new LongArrayList(0);
        long last = 0;
        while (nextDueMs() <= nowMs) {
            long position = byDueTime.firstPosition();
            if (!budget.take(Math.abs(position - last) < RunsByPosition.CHUNK_RUNS ? 1 : CHUNK_UNITS)) {
                break;
            }
            byDueTime.remove(nextDueMs(), position);
            positions.add(position);
            last = position;
        }
        List<Run> due = waiting.remove(positions);
        due.forEach(run -> removeHash(DeferredRuns.hashIn(run)));
        return due;
    }

    /** Returns up to {@code max} messages after the cursor, by their due times. */
    public List<WaitingMessage> page(Cursor after, int max) {
        return byDueTime
                .after(after.timeMs(), after.number(), max)
                .longStream()
                .mapToObj(waiting::get)
                .map(run -> new WaitingMessage(
                        run, /* checkCount= */ 0, /* parked= */ false, new Cursor(run.readyMs(), run.position())))
                .toList();
    }

    /** Passes each message to the visitor, in the order in which they were scheduled. */
    void forEachInOrder(Consumer<Run> visitor) {
        forEachRun(chunk -> true, visitor);
    }

    void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        waiting.forEach(wanted, visitor);
    }

    void rewrite(Predicate<Chunk> wanted, RunDeque.Rewriter rewriter) {
        waiting.rewrite(wanted, rewriter);
    }

    /** Removes all messages, which ticks then release. */
    void releaseLater(PendingReleases releases) {
        releases.releaseLater(waiting.takeAll());
        byHash.clear();
        byDueTime.clear();
    }

    void verify() {
        Check.same(count(), byHash.values().stream().mapToLong(Map::size).sum(), "indexed scheduled messages");
        Check.same(count(), byDueTime.after(0, 0, Integer.MAX_VALUE).size(), "sorted scheduled messages");
        long[] last = {0};
        forEachInOrder(run -> {
            Check.that(run.position() > last[0], "scheduled messages are out of order");
            Check.same(run.position(), positionOf(DeferredRuns.hashIn(run)), "position of a scheduled message");
            last[0] = run.position();
        });
    }

    void write(StateWriter out) {
        waiting.write(out);
    }

    static ScheduledMessages read(StateReader in) {
        ScheduledMessages scheduled = new ScheduledMessages(RunsByPosition.read(in));
        scheduled.forEachInOrder(scheduled::index);
        return scheduled;
    }
}
