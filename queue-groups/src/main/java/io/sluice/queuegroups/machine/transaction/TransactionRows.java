package io.sluice.queuegroups.machine.transaction;

import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.IdleClock;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IdleProducers;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores one {@link TransactionRow} for each transactional id of a home group, for its {@link TransactionCoordinator}.
 * It indexes the rows by name, timeout and expiry, and limits their number. A row is <em>finished</em> if it has
 * neither an open transaction nor waiting markers; only such a row expires or is evicted.
 */
final class TransactionRows implements IdleProducers {
    static final int MAX_COUNT = 20_000;

    private static final int TYPICAL_ROW_BYTES = 700;

    /** More than a leader evicts at once. */
    private static final int MAX_OFFERED_COUNT = 1_000;

    /**
     * A full table evicts only rows whose transactions ended at least this long ago. A lack of heap may be brief, so
     * the minimum is then {@link TransactionStep#MAX_TIMEOUT_MS} instead.
     */
    private static final long MIN_EVICTION_AGE_MS = 60_000;

    private final GroupContext context;
    private final IdleClock clock;
    private final StateMap<TransactionRow> byId = new StateMap<>();
    private final TreeMap<String, Long> byName = new TreeMap<>();

    /** The times at which the open transactions time out. */
    private final DueTimes timeouts = new DueTimes();

    /**
     * The last uses of the finished rows that had at most one transaction in their epoch. The other finished rows
     * are in {@link #usedOften}, and an eviction takes from the larger of the two. Flink takes a new id for each
     * transaction, and would otherwise evict the ids of quiet producers first.
     */
    private final DueTimes usedOnce = new DueTimes();

    private final DueTimes usedOften = new DueTimes();
    private final TreeSet<TransactionPage.Cursor> unfinished = new TreeSet<>(
            Comparator.comparingLong(TransactionPage.Cursor::beganMs).thenComparingLong(TransactionPage.Cursor::rowId));
    private long lastId;
    private long heapBytes;

    /** The evictions since this count was last taken. It is not replicated state. */
    private long evictedCount;

    TransactionRows(GroupContext context) {
        this.context = context;
        this.clock = context.idleClock();
    }

    /** Returns the row of a transactional id, or null if the id is unknown or has expired. */
    @Nullable
    TransactionRow find(String name) {
        return byId.find(byName.getOrDefault(name, 0L));
    }

    TransactionRow get(long id) {
        return byId.get(id);
    }

    Collection<TransactionRow> all() {
        return byId.all();
    }

    /**
     * Returns the row after the cursor, or null at the end.
     *
     * @param onlyUnfinished true for the unfinished rows, the oldest transaction first; false for all rows by ascending
     *     id
     */
    @Nullable
    TransactionRow after(TransactionPage.Cursor cursor, boolean onlyUnfinished) {
        if (!onlyUnfinished) {
            return byId.after(cursor.rowId());
        }
        TransactionPage.Cursor next = unfinished.higher(cursor);
        return next == null ? null : get(next.rowId());
    }

    int unfinishedCount() {
        return unfinished.size();
    }

    int count() {
        return byId.size();
    }

    int openCount() {
        return timeouts.size();
    }

    /**
     * Creates a row, for which the caller must call {@link #changed}. If the table is full or heap is lacking, it first
     * evicts the oldest row of {@link #usedOnce} or {@link #usedOften}, whichever has more. Returns null if that row is
     * not old enough, or there is none.
     *
     * @param lacksHeap whether the tenant is over its heap limit, so that the new row must replace another one
     */
    @Nullable
    TransactionRow create(String name, boolean lacksHeap) {
        if ((lacksHeap || byId.size() >= MAX_COUNT)
                && !evictFirst(
                        usedOnce.size() >= usedOften.size() ? usedOnce : usedOften,
                        lacksHeap ? TransactionStep.MAX_TIMEOUT_MS : MIN_EVICTION_AGE_MS)) {
            return null;
        }
        return add(new TransactionRow(++lastId, name));
    }

    private TransactionRow add(TransactionRow row) {
        byId.put(row.id, row);
        byName.put(row.name, row.id);
        return row;
    }

    /** Updates the indexes and the heap sum after a row has changed. Clears the partitions of a finished row. */
    void changed(TransactionRow row) {
        unfinished.remove(row.unfinishedKey);
        row.unfinishedKey = row.isUnfinished() ? row.cursor() : TransactionPage.Cursor.NONE;
        if (row.isUnfinished()) {
            unfinished.add(row.unfinishedKey);
        } else {
            row.partitions.clear();
        }
        heapBytes -= row.countedBytes;
        row.countedBytes = row.heapBytes();
        heapBytes += row.countedBytes;
        long usedMs = row.isUnfinished() ? DueTimes.NEVER : row.phaseStartMs;
        timeouts.set(row.id, row.isOpen() ? row.deadlineMs() : DueTimes.NEVER);
        usedOnce.set(row.id, row.number <= 1 ? usedMs : DueTimes.NEVER);
        usedOften.set(row.id, row.number > 1 ? usedMs : DueTimes.NEVER);
    }

    /**
     * Offers only the rows of {@link #usedOnce}. The others are likely to belong to producers that still run. It offers
     * none while the idle clock is stopped, because their uses then have no fixed machine time.
     */
    @Override
    public LongStream useTimesMs() {
        return LongStream.of(usedOnce.dueBy(clock.nowMs(), MAX_OFFERED_COUNT).toLongArray())
                .limit(idleCount())
                .map(id -> clock.machineMs(usedOnce.dueMs(id)));
    }

    @Override
    public int bytesEach() {
        return TYPICAL_ROW_BYTES;
    }

    @Override
    public int idleCount() {
        return clock.isStopped() ? 0 : usedOnce.size();
    }

    @Override
    public long oldestUseMs() {
        return idleCount() == 0 ? DueTimes.NEVER : clock.machineMs(usedOnce.nextMs());
    }

    @Override
    public boolean evictLongestIdle() {
        return idleCount() > 0 && evictFirst(usedOnce, 0);
    }

    private boolean evictFirst(DueTimes uses, long idleMs) {
        boolean evicted = removeFirst(uses, idleMs);
        evictedCount += evicted ? 1 : 0;
        return evicted;
    }

    long takeEvictedCount() {
        long taken = evictedCount;
        evictedCount = 0;
        return taken;
    }

    /** Removes the longest-idle row. Returns false if none has been idle for the given time. */
    private boolean removeFirst(DueTimes uses, long idleMs) {
        LongArrayList ids = uses.dueBy(clock.nowMs() - idleMs, 1);
        ids.forEach(id -> {
            TransactionRow row = Objects.requireNonNull(byId.remove(id));
            byName.remove(row.name);
            uses.set(id, DueTimes.NEVER);
            heapBytes -= row.countedBytes;
        });
        return !ids.isEmpty();
    }

    void expire(WorkBudget budget) {
        for (DueTimes uses : List.of(usedOnce, usedOften)) {
            while (uses.nextMs() <= clock.nowMs() - expiryMs() && budget.take(1)) {
                removeFirst(uses, expiryMs());
            }
        }
    }

    /** Returns the open transaction whose timeout passed longest ago, or null if none has timed out. */
    @Nullable
    TransactionRow firstTimedOut() {
        return timeouts.nextMs() <= clock.nowMs()
                ? get(timeouts.dueBy(clock.nowMs(), 1).getLong(0))
                : null;
    }

    long nextDueMs() {
        long usedMs = Math.min(usedOnce.nextMs(), usedOften.nextMs());
        return clock.dueMs(Math.min(timeouts.nextMs(), usedMs == DueTimes.NEVER ? usedMs : usedMs + expiryMs()));
    }

    private long expiryMs() {
        return context.limits().expiry().transactionalIdMs();
    }

    long heapBytes() {
        return heapBytes;
    }

    void verify(long markerCount) {
        Collection<TransactionRow> all = byId.readOnly();
        Check.same(all.stream().mapToLong(TransactionRow::heapBytes).sum(), heapBytes, "memory of transactional ids");
        Check.same(all.stream().mapToLong(row -> row.markerCount).sum(), markerCount, "markers of transactions");
        Check.same(all.stream().filter(TransactionRow::isOpen).count(), openCount(), "open transactions");
        Check.same(
                all.stream().filter(TransactionRow::isUnfinished).count(),
                unfinishedCount(),
                "unfinished transactions");
    }

    void write(StateWriter out) {
        out.varint(lastId);
        byId.write(out, TransactionRow::write);
    }

    void read(StateReader in) {
        lastId = in.varint();
        for (int left = in.count(); left > 0; left--) {
            changed(add(TransactionRow.read(in)));
        }
    }
}
