package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fixed number of consecutive rows of a {@link StateTable}. A snapshot encodes a block in one step, and a search can
 * skip a block by its summary.
 */
final class StateBlock {
    static final int ROWS = 256;
    static final int HEAP_BYTES = 4 * ROWS + 192;

    private final @Nullable StateRow[] rows = new StateRow[ROWS];
    /** The cached result of {@link #summary()}; null until it is next needed. */
    private @Nullable Chunk summary;

    /** Returns the row with this number in the table, or null if the number is free. */
    @Nullable
    StateRow get(int number) {
        return rows[number % ROWS];
    }

    /** Stores or removes a row. Must also be called when a stored row changes, because it invalidates the summary. */
    void set(int number, @Nullable StateRow row) {
        rows[number % ROWS] = row;
        summary = null;
    }

    void forEach(Consumer<StateRow> visitor) {
        for (StateRow row : rows) {
            if (row != null) {
                visitor.accept(row);
            }
        }
    }

    /**
     * Returns a chunk without data that has the sums and log indexes of the block's messages, for use by chunk filters.
     * It has no positions or expiry times, so a filter by those cannot use it.
     */
    Chunk summary() {
        if (summary == null) {
            int count = 0;
            long bytes = 0;
            long minIndex = Long.MAX_VALUE;
            long maxIndex = 0;
            for (StateRow row : rows) {
                if (row != null) {
                    count++;
                    bytes += row.bytes();
                    minIndex = Math.min(minIndex, row.index());
                    maxIndex = Math.max(maxIndex, row.index());
                }
            }
            summary = new Chunk(
                    new byte[0],
                    /* crc= */ 0,
                    count,
                    count,
                    bytes,
                    /* overheadBytes= */ 0,
                    Run.NEVER,
                    Run.NEVER,
                    /* hasVersion1= */ false,
                    Math.min(minIndex, maxIndex),
                    maxIndex,
                    /* startPosition= */ 0,
                    /* endPosition= */ 0,
                    null);
        }
        return summary;
    }

    void write(StateWriter out) {
        out.varint(summary().runs());
        RunCodec codec = new RunCodec();
        forEach(row -> {
            out.bytes(row.key);
            out.bool(row.deleted);
            codec.write(row.run(), out);
        });
    }

    static void read(StateReader in, Consumer<StateRow> into) {
        RunCodec codec = new RunCodec();
        for (int left = in.count(); left > 0; left--) {
            StateRow row = new StateRow(in.bytes(in.count()));
            row.deleted = in.bool();
            Run message = codec.read(in);
            row.number = StateRow.numberOf(message);
            row.setMessage(message);
            into.accept(row);
        }
    }
}
