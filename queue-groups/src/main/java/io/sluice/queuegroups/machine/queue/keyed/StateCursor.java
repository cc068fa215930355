package io.sluice.queuegroups.machine.queue.keyed;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.RowSet;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.StateRow;
import io.sluice.queuegroups.machine.store.StateTable;
import io.sluice.queuegroups.machine.store.Storage;
import io.sluice.queuegroups.machine.store.UnreadMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a state queue that one subscription has yet to receive. The cursor takes them round-robin, so a
 * frequently updated key cannot starve the others. It is also the subscription's {@link Storage}, which is how it
 * detects that a value is settled.
 *
 * <p>A new cursor must be <em>filled</em>: it scans the table in steps for the values that existed before it. After
 * a change of its filter, it is filled again with the values that only the new filter matches.
 *
 * <p><em>Invariants:</em> the subscription has at most one unsettled value of a key, whose row is then in
 * {@code taken}. A row with an unread value is in {@code blocked} while it is taken, and otherwise in {@code ready}.
 */
public final class StateCursor implements UnreadMessages, Storage {
    private static final int CHANGE_HEAP_BYTES = 100;

    public final long id;

    String filter;

    /** The filter before the latest change, or empty if it has never changed. */
    private String formerFilter = "";

    private final StateCursors cursors;
    private final StateTable table;
    private final RowSet ready = new RowSet();
    private final RowSet blocked = new RowSet();

    /** The rows with an unsettled value. It is derived from the subscription's runs, and is not in a snapshot. */
    private final RowSet taken = new RowSet();

    private final Storage storage;
    private Consumer<Run> takeListener = run -> {};

    /** {@link #fill} finds the values before this position. Later ones are announced when they are stored. */
    private long sincePosition;

    /** The next row that {@link #fill} visits, or {@link RowSet#NONE} if the cursor is filled. */
    private int fillRow;

    /** The row at which the round-robin search for a ready row continues. */
    private int nextRow;
    /** How many values were replaced or purged before the subscription was done with them. */
    private long missed;

    StateCursor(long id, String filter, StateCursors cursors) {
        this.id = id;
        this.filter = filter;
        this.cursors = cursors;
        this.table = cursors.table;
        this.storage = cursors.unsettled;
        this.sincePosition = table.nextPosition();
        this.fillRow = table.keyCount() == 0 ? RowSet.NONE : 0;
    }

    /** Sets the callback that receives each run that is taken. The callback must pin the run. */
    public void onTake(Consumer<Run> listener) {
        takeListener = listener;
    }

    /** Returns whether the cursor is not filled yet, so that it may find more rows although none is ready. */
    @Override
    public boolean isSearching() {
        return fillRow != RowSet.NONE;
    }

    /** Scans that many more rows for matching values that were stored before the cursor got its filter. */
    public void fill(int rowCount) {
        cursors.beforeChange(this);
        FilterIndex<String> wanted = new FilterIndex<>();
        wanted.put(filter, filter);
        if (hasChangedFilter()) {
            wanted.put(formerFilter, formerFilter);
        }
        List<String> found = new ArrayList<>(1);
        int end = Math.min(table.rowCapacity(), fillRow + rowCount);
        for (int number = fillRow; number < end; number++) {
            StateRow row = table.find(number);
            if (row != null && !row.isDeleted() && row.position() < sincePosition) {
                ByteBuffer key = row.key();
                found.clear();
                wanted.match(key, 0, key.limit(), found);
                if (!found.isEmpty() && !found.contains(formerFilter)) {
                    (taken.contains(number) ? blocked : ready).add(number);
                }
            }
        }
        fillRow = end == table.rowCapacity() ? RowSet.NONE : end;
    }

    /** Changes the filter, and starts a new fill. Completes an unfinished fill first. Unread rows stay unread. */
    void changeFilter(String newFilter) {
        if (isSearching()) {
            fill(table.rowCapacity());
        }
        formerFilter = filter;
        filter = newFilter;
        sincePosition = table.nextPosition();
        fillRow = table.keyCount() == 0 ? RowSet.NONE : 0;
    }

    boolean hasChangedFilter() {
        return !formerFilter.isEmpty();
    }

    /**
     * Marks the row as unread, because it has a new value. If it was unread already, the earlier value counts as missed
     * and the result is false. Otherwise returns whether the subscription must be dispatched: if the row is now its
     * only ready one, or is blocked.
     */
    public boolean announce(int row) {
        cursors.beforeChange(this);
        boolean isTaken = taken.contains(row);
        if (!(isTaken ? blocked : ready).add(row)) {
            countMissed();
            return false;
        }
        return isTaken || ready.size() == 1;
    }

    private void countMissed() {
        missed++;
        cursors.countOutdated();
    }

    /** Removes a purged row from the unread ones. If it was unread, its value counts as missed. */
    public void removePurged(int row) {
        cursors.beforeChange(this);
        if (ready.remove(row) || blocked.remove(row)) {
            missed++;
        }
    }

    /** Returns whether the subscription has yet to receive or to settle a value of the row. */
    boolean needs(int row) {
        return ready.contains(row) || taken.contains(row);
    }

    @Override
    public @Nullable Run loadNext() {
        if (ready.isEmpty()) {
            return null;
        }
        int row = ready.next(nextRow);
        return table.get(row == RowSet.NONE ? ready.next(0) : row).run();
    }

    /** Takes the one value that {@link #loadNext} returns, whatever {@code n} is. */
    @Override
    public Run take(int n) {
        cursors.beforeChange(this);
        Run run = Objects.requireNonNull(loadNext());
        ready.remove(StateRow.numberOf(run));
        nextRow = StateRow.numberOf(run) + 1;
        takeListener.accept(run);
        return run;
    }

    /** Returns whether no row is ready. Blocked rows may exist, which {@link #messages} counts. */
    @Override
    public boolean isEmpty() {
        return ready.isEmpty();
    }

    @Override
    public long messages() {
        return (long) ready.size() + blocked.size();
    }

    /** Estimates the bytes from the average size of all values. */
    @Override
    public long bytes() {
        return table.valueBytes() / Math.max(1, table.keyCount()) * messages();
    }

    @Override
    public long missed() {
        return missed;
    }

    /** Returns when the value that is taken next was published. Other unread values may be older. */
    @Override
    public long oldestMs() {
        Run next = loadNext();
        return next == null ? Run.NEVER : next.publishedMs();
    }

    /**
     * Marks all rows as read, and ends the scan for existing values. The result does not include those that the scan
     * had yet to find.
     */
    @Override
    public long skipAll() {
        cursors.beforeChange(this);
        long count = messages();
        fillRow = RowSet.NONE;
        cursors.markFilled(this);
        ready.clearAndVisitCommon(cursors.deleted, cursors::recheckIfDeleted);
        blocked.clearAndVisitCommon(cursors.deleted, cursors::recheckIfDeleted);
        return count;
    }

    @Override
    public void acquire(Run run) {
        storage.acquire(run);
        taken.add(StateRow.numberOf(run));
    }

    /** Also removes the row from {@link #taken}, so that a newer value of it becomes ready. */
    @Override
    public void release(Run run) {
        cursors.beforeChange(this);
        storage.release(run);
        int row = StateRow.numberOf(run);
        taken.remove(row);
        if (blocked.remove(row)) {
            ready.add(row);
        } else {
            cursors.recheckIfDeleted(row);
        }
    }

    @Override
    public void transfer(Run run) {
        storage.acquire(run);
        storage.transfer(run);
        release(run);
    }

    /** Returns whether the row has a newer value than this unsettled one, which then counts as missed. */
    @Override
    public boolean supersede(Run run) {
        boolean outdated = blocked.contains(StateRow.numberOf(run));
        if (outdated) {
            cursors.beforeChange(this);
            countMissed();
        }
        return outdated;
    }

    long heapBytes() {
        return ready.heapBytes()
                + blocked.heapBytes()
                + (hasChangedFilter() ? CHANGE_HEAP_BYTES + TextHeap.bytes(formerFilter) : 0);
    }

    void verify() {
        for (int row = ready.next(0); row != RowSet.NONE; row = ready.next(row + 1)) {
            Check.that(table.find(row) != null && !taken.contains(row), "a ready row is missing or taken");
        }
        for (int row = blocked.next(0); row != RowSet.NONE; row = blocked.next(row + 1)) {
            Check.that(table.find(row) != null && taken.contains(row), "a blocked row is missing or not taken");
        }
    }

    void write(StateWriter out) {
        out.varint(id);
        out.string(filter);
        out.varint(sincePosition);
        out.zigzag(fillRow);
        out.varint(nextRow);
        out.varint(missed);
        ready.write(out);
        blocked.write(out);
        if (out.has(FormatFeature.CHANGED_MATCHES)) {
            out.string(formerFilter);
        }
    }

    static StateCursor read(StateReader in, StateCursors cursors) {
        StateCursor cursor = new StateCursor(in.varint(), in.string(), cursors);
        cursor.sincePosition = in.varint();
        cursor.fillRow = (int) in.zigzag();
        cursor.nextRow = (int) in.varint();
        cursor.missed = in.varint();
        cursor.ready.read(in);
        cursor.blocked.read(in);
        cursor.formerFilter = in.has(FormatFeature.CHANGED_MATCHES) ? in.string() : "";
        return cursor;
    }
}
