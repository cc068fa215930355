package io.sluice.queuegroups.machine.queue.topic;

import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sums up one amount over the absent MQTT sessions of a topic, such as their heap. Finds the session that has been
 * absent longest among those with at least a given amount. All of it is derived state.
 *
 * <p>Sessions are grouped by the highest bit of their amount. So a search never visits the many sessions that have too
 * little, and most changes of an amount move no entry.
 */
final class AbsenceRanking {
    private static final int ENTRY_HEAP_BYTES = 80;
    private static final Comparator<Entry> BY_ABSENCE =
            Comparator.comparingLong(Entry::sinceMs).thenComparingLong(Entry::listId);

    private final TreeSet<Entry> entries =
            new TreeSet<>(Comparator.comparingLong(Entry::highestBit).thenComparing(BY_ABSENCE));
    private long sum;

    record Entry(long highestBit, long sinceMs, long listId) {}

    long sum() {
        return sum;
    }

    /** Replaces a session's amount. Its {@code sinceMs} may change only while the amount is 0. */
    void change(long listId, long sinceMs, long before, long now) {
        sum += now - before;
        if (Long.highestOneBit(before) != Long.highestOneBit(now)) {
            entries.remove(new Entry(Long.highestOneBit(before), sinceMs, listId));
            if (now > 0) {
                entries.add(new Entry(Long.highestOneBit(now), sinceMs, listId));
            }
        }
    }

    /**
     * Returns the session that has been absent longest among those with at least this amount, or null.
     *
     * @param minAmount a power of two
     */
    @Nullable
    Entry longestAbsent(long minAmount) {
        Entry longest = null;
        for (Entry each = firstFrom(minAmount); each != null; each = firstFrom(each.highestBit + 1)) {
            longest = longest == null || BY_ABSENCE.compare(each, longest) < 0 ? each : longest;
        }
        return longest;
    }

    private @Nullable Entry firstFrom(long highestBit) {
        return entries.ceiling(new Entry(highestBit, Long.MIN_VALUE, 0));
    }

    long heapBytes() {
        return (long) ENTRY_HEAP_BYTES * entries.size();
    }
}
