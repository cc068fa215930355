package io.sluice.log.raft;

import io.sluice.log.api.LogReader;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Implements {@link LogReader} on a segment store, and repairs the damaged entries that it reads. */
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
