package io.sluice.log.segment;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches a log's newest entries in memory, so that replication and deliveries seldom read the disk. It is limited in
 * bytes and in number, and keeps the appended buffers without copying them. A compressed entry counts with both its
 * stored and its uncompressed size, because the state machine keeps the uncompressed copy for as long as the entry is
 * cached.
 *
 * <p><em>Confined to:</em> one writer. Any thread may call {@link #get} without a lock, because the record in each slot
 * carries its own index.
 */
final class TailCache {
    private static final int SLOTS = 1 << 15;

    private final AtomicReferenceArray<@Nullable LogRecord> slots = new AtomicReferenceArray<>(SLOTS);
    private final long maxBytes;
    private final ToIntFunction<ByteBuffer> plainBytes;
    private long bytes;
    private long first = 1;
    private long next = 1;

    TailCache(long maxBytes, ToIntFunction<ByteBuffer> plainBytes) {
        this.plainBytes = plainBytes;
        this.maxBytes = maxBytes;
    }

    @Nullable
    LogRecord get(long index) {
        LogRecord record = slots.get(slot(index));
        return record != null && record.index() == index ? record : null;
    }

    void add(LogRecord record) {
        cut(record.index() - 1);
        if (next != record.index()) {
            while (first < next) {
                dropFirst();
            }
            first = record.index();
            next = record.index();
        }
        bytes += size(record);
        while (first < next && (bytes > maxBytes || next - first >= SLOTS)) {
            dropFirst();
        }
        slots.set(slot(record.index()), record);
        next++;
    }

    /** Removes the entries above an index. */
    void cut(long lastKept) {
        while (next > first && next - 1 > lastKept) {
            drop(--next);
        }
    }

    private void dropFirst() {
        drop(first++);
    }

    private void drop(long index) {
        LogRecord record = slots.getAndSet(slot(index), null);
        bytes -= record == null ? 0 : size(record);
    }

    private long size(LogRecord record) {
        ByteBuffer body = record.body();
        int plain = record.type() == RecordType.DATA ? plainBytes.applyAsInt(body) : 0;
        return 64L + body.remaining() + (plain > body.remaining() ? plain : 0);
    }

    private static int slot(long index) {
        return (int) (index & (SLOTS - 1));
    }
}
