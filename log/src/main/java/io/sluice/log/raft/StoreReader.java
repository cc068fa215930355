package io.sluice.log.raft;

import io.sluice.log.api.LogReader;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads log entries from a segment store for the state machine and for deliveries. If an entry on disk is damaged, it
 * is repaired from another replica first.
 */
record StoreReader(SegmentStore store, RepairingReader repairs) implements LogReader {
    @Override
    public @Nullable ByteBuffer cached(long index) {
        LogRecord record = store.cached(index);
        return record == null ? null : view(record);
    }

    @Override
    public @Nullable ByteBuffer read(long index) throws IOException {
        LogRecord record = repairs.entry(store, () -> store.read(index));
        return record == null ? null : view(record);
    }

    private static ByteBuffer view(LogRecord record) {
        return record.body().slice().asReadOnlyBuffer();
    }
}
