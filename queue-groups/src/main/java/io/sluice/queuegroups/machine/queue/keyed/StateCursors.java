package io.sluice.queuegroups.machine.queue.keyed;

import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.RowSet;
import io.sluice.queuegroups.machine.store.SharedRuns;
import io.sluice.queuegroups.machine.store.StateRow;
import io.sluice.queuegroups.machine.store.StateTable;
import io.sluice.queuegroups.machine.store.Storage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of a {@code StateQueue}'s subscriptions. It also tracks the deleted rows, which stay in the table until
 * every subscription that must receive the deletion has settled it.
 *
 * <p><em>Invariants:</em> a deleted row is needed by a cursor, or is in {@code unchecked}.
 */
public final class StateCursors {
    private static final int CURSOR_HEAP_BYTES = 500;

    /** The maximum number of cursors. It limits the cost of an update, which visits each cursor that matches. */
    public static final int MAX = 1_000;

    /** The maximum of message keys times subscriptions, which takes about 20 MB. */
    private static final long MAX_BITS = 100_000_000;

    final StateTable table;

    /** The values that subscriptions have taken and not yet settled. */
    public final SharedRuns unsettled;

    final RowSet deleted = new RowSet();

    /** The deleted rows that may no longer be needed. {@link #removeDeleted} checks them. */
    private final RowSet unchecked = new RowSet();

    private final StateMap<StateCursor> byId = new StateMap<>();
    private final Map<String, List<StateCursor>> byFilter = new TreeMap<>();
    private final FilterIndex<List<StateCursor>> index = new FilterIndex<>();
    private final TreeMap<Long, StateCursor> filling = new TreeMap<>();

    /** The cursors whose filter has changed, by id. They may need rows that their filter does not match. */
    private final TreeMap<Long, StateCursor> changed = new TreeMap<>();
    /** A buffer that {@link #matching} reuses. */
    private final List<List<StateCursor>> matches = new ArrayList<>();

    private long outdatedCount;

    public StateCursors(StateTable table, Storage storage) {
        this.table = table;
        this.unsettled = new SharedRuns(storage);
    }

    /** Returns how many subscriptions the queue may have, given its present number of message keys. */
    public long maxSubscriptions() {
        return Math.min(MAX, Math.max(1, MAX_BITS / Math.max(1, table.keyCount())));
    }

    /**
     * Returns the cursor of a subscription, and creates it if needed. A new one begins with the present value of each
     * key that matches the filter. An existing one keeps its filter.
     */
    public StateCursor open(long id, String filter) {
        StateCursor known = byId.find(id);
        return known == null ? add(new StateCursor(id, filter, this)) : known;
    }

    private StateCursor add(StateCursor cursor) {
        byId.put(cursor.id, cursor);
        addToIndexes(cursor);
        return cursor;
    }

    private void addToIndexes(StateCursor cursor) {
        List<StateCursor> sameFilter = byFilter.computeIfAbsent(cursor.filter, any -> new ArrayList<>(1));
        sameFilter.add(cursor);
        // A replica that has read a snapshot has the cursors in this order.
        sameFilter.sort(Comparator.comparingLong(each -> each.id));
        index.put(cursor.filter, sameFilter);
        if (cursor.isSearching()) {
            filling.put(cursor.id, cursor);
        }
        if (cursor.hasChangedFilter()) {
            changed.put(cursor.id, cursor);
        }
    }

    /** Gives a cursor another filter. It keeps its unread rows, and gets the values of the keys that are new to it. */
    public void changeFilter(long id, String filter) {
        StateCursor cursor = byId.get(id);
        if (!cursor.filter.equals(filter)) {
            removeFromIndexes(cursor);
            cursor.changeFilter(filter);
            addToIndexes(cursor);
        }
    }

    public void close(long id) {
        StateCursor cursor = byId.get(id);
        cursor.skipAll();
        byId.remove(id);
        removeFromIndexes(cursor);
    }

    private void removeFromIndexes(StateCursor cursor) {
        filling.remove(cursor.id);
        changed.remove(cursor.id);
        List<StateCursor> sameFilter = Objects.requireNonNull(byFilter.get(cursor.filter));
        sameFilter.remove(cursor);
        if (sameFilter.isEmpty()) {
            byFilter.remove(cursor.filter);
            index.put(cursor.filter, null);
        }
    }

    /** Must be called before each change of a cursor, so that a snapshot in progress captures its earlier state. */
    void beforeChange(StateCursor cursor) {
        byId.beforeChange(cursor.id);
    }

    /** Returns the cursors whose filter matches the row's message key. The caller must not change the list. */
    public List<StateCursor> matching(StateRow row) {
        return matching(row.key());
    }

    public List<StateCursor> matching(ByteBuffer key) {
        matches.clear();
        index.match(key, 0, key.limit(), matches);
        if (matches.size() == 1) {
            return matches.get(0);
        }
        List<StateCursor> all = new ArrayList<>();
        matches.forEach(all::addAll);
        return all;
    }

    /** Returns the cursors that may have the row as unread or taken. A cursor can be in the result twice. */
    public List<StateCursor> mayNeed(StateRow row) {
        if (changed.isEmpty()) {
            return matching(row);
        }
        List<StateCursor> all = new ArrayList<>(matching(row));
        all.addAll(changed.values());
        return all;
    }

    /** Updates the set of deleted rows. It must be called after each change of a row's message. */
    public void onRowUpdated(StateRow row) {
        if (row.isDeleted()) {
            deleted.add(row.number());
            unchecked.add(row.number());
        } else if (deleted.remove(row.number())) {
            unchecked.remove(row.number());
        }
    }

    /** Makes {@link #removeDeleted} check the row again if it is deleted. Called when one cursor no longer needs it. */
    void recheckIfDeleted(int row) {
        if (deleted.contains(row)) {
            unchecked.add(row);
        }
    }

    /** Removes deleted rows that no cursor needs, in about {@code maxSteps} steps. Returns the steps that it took. */
    public int removeDeleted(int maxSteps) {
        int steps = 0;
        while (steps < maxSteps && !unchecked.isEmpty()) {
            StateRow row = table.get(unchecked.next(0));
            unchecked.remove(row.number());
            steps += 1 + mayNeed(row).size();
            if (!isNeeded(row)) {
                deleted.remove(row.number());
                table.remove(row);
            }
        }
        return steps;
    }

    /** Returns whether any subscription has yet to receive or to settle a value of the row. */
    public boolean isNeeded(StateRow row) {
        return mayNeed(row).stream().anyMatch(cursor -> cursor.needs(row.number()));
    }

    /** Returns the oldest cursor that has not finished its initial scan ({@link StateCursor#fill}), or null. */
    public @Nullable StateCursor firstFilling() {
        return filling.isEmpty() ? null : filling.firstEntry().getValue();
    }

    public void markFilled(StateCursor cursor) {
        filling.remove(cursor.id);
    }

    /** Returns whether a cursor must be filled or a deleted row must be checked, which a dispatch does. */
    public boolean hasWork() {
        return !filling.isEmpty() || !unchecked.isEmpty();
    }

    void countOutdated() {
        outdatedCount++;
    }

    /** Returns how many values were replaced before a subscription was done with them, over all subscriptions. */
    public long outdatedCount() {
        return outdatedCount;
    }

    public StateHeap heap() {
        long rowBytes = byFilter.values().stream()
                .flatMap(List::stream)
                .mapToLong(StateCursor::heapBytes)
                .sum();
        return StateHeap.ofSubscriptions((long) CURSOR_HEAP_BYTES * byId.size() + index.heapBytes())
                .plus(StateHeap.ofBacklog(rowBytes));
    }

    public void verify(int subscriptionCount) {
        Check.same(subscriptionCount, byId.size(), "cursors of a state queue");
        byFilter.values().forEach(sameFilter -> sameFilter.forEach(StateCursor::verify));
        table.forEach(block -> true, row -> {
            Check.that(row.isDeleted() == deleted.contains(row.number()), "deleted rows are wrong");
            Check.that(!row.isDeleted() || unchecked.contains(row.number()) || isNeeded(row), "a deleted row stays");
        });
    }

    public void write(StateWriter out) {
        out.varint(outdatedCount);
        deleted.write(out);
        unchecked.write(out);
        byId.write(out, StateCursor::write);
    }

    public void read(StateReader in) {
        outdatedCount = in.varint();
        deleted.read(in);
        unchecked.read(in);
        for (int left = in.count(); left > 0; left--) {
            add(StateCursor.read(in, this));
        }
    }
}
