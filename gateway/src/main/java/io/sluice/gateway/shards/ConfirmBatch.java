package io.sluice.gateway.shards;

import io.sluice.protocol.frame.Ranges;
import it.unimi.dsi.fastutil.longs.LongArrayList;

/**
 * Collects the sequence numbers that a shard has confirmed to one producer, as ascending ranges.
 * {@link InFlightPublishes} uses it to pass many confirms to the client in one call, at the end of an event loop
 * iteration.
 */
final class ConfirmBatch {
    private final LongArrayList bounds = new LongArrayList();

    /**
     * Adds a range.
     *
     * @param first must be above every sequence number that was added since the last {@link #take}
     */
    void add(long first, long last) {
        int size = bounds.size();
        if (size > 0 && bounds.getLong(size - 1) == first - 1) {
            bounds.set(size - 1, last);
        } else {
            bounds.add(first);
            bounds.add(last);
        }
    }

    /** Returns whether a range that begins at this sequence number may be added. */
    boolean takes(long first) {
        return bounds.isEmpty() || bounds.getLong(bounds.size() - 1) < first;
    }

    boolean isEmpty() {
        return bounds.isEmpty();
    }

    boolean isFull() {
        return bounds.size() == 2 * Ranges.MAX_COUNT;
    }

    /** Removes and returns all ranges. */
    Ranges take() {
        Ranges ranges = Ranges.ofBounds(bounds.toLongArray());
        bounds.clear();
        return ranges;
    }
}
