package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongList;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The positions of a queue's scheduled messages, sorted by due time and then by position. A sorted set of objects would
 * take three times the heap.
 *
 * <p><em>Invariants:</em> a block has pairs of a due time and a position, and is stored under its first pair. Each
 * block but the last has at least {@link #MIN_BLOCK_LONGS} values.
 */
final class DueOrder {
    private static final int MAX_BLOCK_LONGS = 128;
    private static final int MIN_BLOCK_LONGS = MAX_BLOCK_LONGS / 4;

    private final TreeMap<Key, long[]> blocks = new TreeMap<>();

    private record Key(long dueMs, long position) implements Comparable<Key> {
        static Key at(long[] block, int offset) {
            return new Key(block[offset], block[offset + 1]);
        }

        @Override
        public int compareTo(Key other) {
            return dueMs == other.dueMs ? Long.compare(position, other.position) : Long.compare(dueMs, other.dueMs);
        }
    }

    /** Returns the earliest due time, or {@link Run#NEVER} if there is none. */
    long firstDueMs() {
        return blocks.isEmpty() ? Run.NEVER : blocks.firstKey().dueMs;
    }

    /** Returns the position of the first message, which must exist. */
    long firstPosition() {
        return blocks.firstKey().position;
    }

    void add(long dueMs, long position) {
        Key key = new Key(dueMs, position);
        long[] block = blocks.isEmpty() ? new long[0] : takeBlockOf(key);
        int at = offsetAfter(block, key);
        long[] longer = Arrays.copyOf(block, block.length + 2);
        System.arraycopy(block, at, longer, at + 2, block.length - at);
        longer[at] = dueMs;
        longer[at + 1] = position;
        store(longer);
    }

    /** Removes a message, which must exist. */
    void remove(long dueMs, long position) {
        Key key = new Key(dueMs, position);
        long[] block = takeBlockOf(key);
        int end = offsetAfter(block, key);
        long[] shorter = Arrays.copyOf(block, block.length - 2);
        System.arraycopy(block, end, shorter, end - 2, block.length - end);
        Map.Entry<Key, long[]> next = shorter.length < MIN_BLOCK_LONGS ? blocks.higherEntry(key) : null;
        if (next != null) {
            long[] joined = Arrays.copyOf(shorter, shorter.length + next.getValue().length);
            System.arraycopy(next.getValue(), 0, joined, shorter.length, next.getValue().length);
            blocks.remove(next.getKey());
            store(joined);
        } else if (shorter.length > 0) {
            store(shorter);
        }
    }

    /** Returns the positions of up to {@code max} messages that follow this due time and position. */
    LongList after(long dueMs, long position, int max) {
        Key key = new Key(dueMs, position);
        LongList found = new LongArrayList();
        for (long[] block : (blocks.isEmpty() ? blocks : blocks.tailMap(blockOf(key))).values()) {
            for (int at = offsetAfter(block, key); at < block.length && found.size() < max; at += 2) {
                found.add(block[at + 1]);
            }
            if (found.size() == max) {
                break;
            }
        }
        return found;
    }

    void clear() {
        blocks.clear();
    }

    private long[] takeBlockOf(Key key) {
        return Objects.requireNonNull(blocks.remove(blockOf(key)));
    }

    /** Returns the key of the block into which this key belongs. There must be a block. */
    private Key blockOf(Key key) {
        Key floor = blocks.floorKey(key);
        return floor == null ? blocks.firstKey() : floor;
    }

    private static int offsetAfter(long[] block, Key key) {
        int at = 0;
        while (at < block.length && Key.at(block, at).compareTo(key) <= 0) {
            at += 2;
        }
        return at;
    }

    private void store(long[] block) {
        if (block.length > MAX_BLOCK_LONGS) {
            int half = block.length / 4 * 2;
            store(Arrays.copyOf(block, half));
            store(Arrays.copyOfRange(block, half, block.length));
        } else {
            blocks.put(Key.at(block, 0), block);
        }
    }
}
