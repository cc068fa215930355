package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A set of positions, stored as ranges. A range includes its start, and excludes its end.
 *
 * <p><em>Invariants:</em> ranges are not empty, and neither overlap nor touch.
 */
public final class PositionRanges {
    private static final int EMPTY_HEAP_BYTES = 160;
    private static final int RANGE_HEAP_BYTES = 90;

    private final TreeMap<Long, Long> endByStart = new TreeMap<>();
    private long count;

    public boolean isEmpty() {
        return endByStart.isEmpty();
    }

    public int rangeCount() {
        return endByStart.size();
    }

    public long heapBytes() {
        return EMPTY_HEAP_BYTES + (long) RANGE_HEAP_BYTES * endByStart.size();
    }

    /** Adds a range, and returns how many of its positions are new. */
    public long add(long start, long end) {
        long before = count;
        Map.Entry<Long, Long> earlier = endByStart.floorEntry(start);
        long from = earlier != null && earlier.getValue() >= start ? earlier.getKey() : start;
        long to = end;
        SortedMap<Long, Long> joined = endByStart.subMap(from, true, end, true);
        for (Map.Entry<Long, Long> each : joined.entrySet()) {
            count -= each.getValue() - each.getKey();
            to = Math.max(to, each.getValue());
        }
        joined.clear();
        endByStart.put(from, to);
        count += to - from;
        return count - before;
    }

    /** Returns whether adding this range would need no further one. */
    public boolean touches(long start, long end) {
        Map.Entry<Long, Long> last = endByStart.floorEntry(end);
        return last != null && last.getValue() >= start;
    }

    /** Returns the lowest position from this one on that is in the set, or {@link Long#MAX_VALUE}. */
    public long firstFrom(long position) {
        Long next = firstMissingFrom(position) > position ? Long.valueOf(position) : endByStart.higherKey(position);
        return next == null ? Long.MAX_VALUE : next;
    }

    /** Returns the lowest position from this one on that is not in the set. */
    public long firstMissingFrom(long position) {
        Map.Entry<Long, Long> floor = endByStart.floorEntry(position);
        return floor == null ? position : Math.max(position, floor.getValue());
    }

    /** Returns how many positions of the set are not below this one. It visits the ranges below it. */
    long countFrom(long position) {
        long below = 0;
        for (Map.Entry<Long, Long> each : endByStart.headMap(position).entrySet()) {
            below += Math.min(position, each.getValue()) - each.getKey();
        }
        return count - below;
    }

    /** Removes the shortest range, or the lowest of several such. The set must not be empty. */
    public void removeShortest() {
        Map.Entry<Long, Long> shortest = Collections.min(
                endByStart.entrySet(), Comparator.comparingLong(each -> each.getValue() - each.getKey()));
        count -= shortest.getValue() - shortest.getKey();
        endByStart.remove(shortest.getKey());
    }

    public void removeBefore(long position) {
        while (!isEmpty() && endByStart.firstKey() < position) {
            Map.Entry<Long, Long> first = endByStart.pollFirstEntry();
            count -= Math.min(position, first.getValue()) - first.getKey();
            if (first.getValue() > position) {
                endByStart.put(position, first.getValue());
            }
        }
    }

    public void write(StateWriter out) {
        out.varint(endByStart.size());
        endByStart.forEach((start, end) -> {
            out.varint(start);
            out.varint(end - start);
        });
    }

    public static PositionRanges read(StateReader in) {
        PositionRanges ranges = new PositionRanges();
        for (int left = in.count(); left > 0; left--) {
            long start = in.varint();
            ranges.add(start, start + in.varint());
        }
        return ranges;
    }
}
