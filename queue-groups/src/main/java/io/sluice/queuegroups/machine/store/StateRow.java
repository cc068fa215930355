package io.sluice.queuegroups.machine.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One key of a {@link StateTable}, with a reference to the key's newest message. Only the table changes a row.
 *
 * <p>Rows are equal and ordered by their keys. The order keeps a lookup logarithmic even if many keys have the same
 * hash.
 */
public final class StateRow implements Comparable<StateRow> {
    /**
     * The heap of a row without the bytes of its key. Includes the key's array header and the entry in the table's
     * index.
     */
    private static final int HEAP_BYTES = 144;

    final byte[] key;
    private final int hash;
    int number;
    boolean deleted;
    private long position;
    private long index;
    private int ordinal;
    private int bytes;
    private long publishedMs;
    private long expiryMs;

    StateRow(byte[] key) {
        this.key = key;
        this.hash = Arrays.hashCode(key);
    }

    /** Returns the row's number in the table. Another key may get this number after the row is removed. */
    public int number() {
        return number;
    }

    /** Returns the row number that is stored in a result of {@link #run}. */
    public static int numberOf(Run run) {
        return run.key() - 1;
    }

    public ByteBuffer key() {
        return ByteBuffer.wrap(key).asReadOnlyBuffer();
    }

    /** Returns whether the key has no value. The row stays until the table's cursors have read the deletion. */
    public boolean isDeleted() {
        return deleted;
    }

    /** Returns the position of the row's message. Each update of the table gets the next higher position. */
    public long position() {
        return position;
    }

    public int bytes() {
        return bytes;
    }

    long index() {
        return index;
    }

    long heapBytes() {
        return HEAP_BYTES + (long) key.length;
    }

    /**
     * Returns the row's message as a run. The key of the run is the row number plus one instead of a hash. So different
     * keys never collide, and never wait for each other.
     */
    public Run run() {
        return new Run(
                position,
                index,
                ordinal,
                /* count= */ 1,
                bytes,
                expiryMs,
                publishedMs,
                publishedMs,
                number + 1,
                /* inactiveKey= */ 0,
                /* lane= */ 0,
                LaneSource.MEDIUM_LANE,
                null,
                /* overheadEach= */ 0);
    }

    /** Makes the row refer to this message. */
    void setMessage(Run message) {
        position = message.position();
        index = message.index();
        ordinal = message.ordinal();
        bytes = (int) message.bytes();
        publishedMs = message.publishedMs();
        expiryMs = message.expiryMs();
    }

    @Override
    public int compareTo(StateRow other) {
        return Arrays.compare(key, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateRow row && Arrays.equals(key, row.key);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
