package io.sluice.queuegroups.shard.compress;

import io.sluice.log.api.LogReader;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongArrayFIFOQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses the entries of one replica, for its machine and for all its readers.
 *
 * <p>It has two caches of plain entries. The leader keeps an applied entry for as long as the log's tail cache has it,
 * which counts the plain bytes too. Entries that readers have decompressed have a small cache of their own, so that
 * many small reads of one entry decompress it once.
 *
 * <p><em>Invariants:</em> {@link LogReader#cached} never decompresses, so no event loop does.
 *
 * <p>Safe for any thread, except for {@link #forApply}.
 */
public final class PlainEntries {
    /** The size limit of the readers' cache. An evicted entry is decompressed again when a reader needs it. */
    static final int MAX_READ_CACHE_BYTES = 4 << 20;

    private final Map<Long, ByteBuffer> applied = new ConcurrentHashMap<>();

    /** The keys of {@link #applied}, the oldest first. Only the apply thread uses it. */
    private final LongArrayFIFOQueue appliedIndexes = new LongArrayFIFOQueue();

    /** The least recently used entry comes first. Guarded by this object. */
    private final Long2ObjectLinkedOpenHashMap<ByteBuffer> readCache = new Long2ObjectLinkedOpenHashMap<>();

    /** Guarded by this object. */
    private long readCacheBytes;

    private volatile boolean hasReadCache;

    /**
     * Returns the plain form of a committed entry. Only the apply thread may call it.
     *
     * @param leaderLog the log if this replica leads, and otherwise null
     * @throws IllegalStateException if the entry cannot be decompressed
     */
    public ByteBuffer forApply(long index, ByteBuffer stored, @Nullable LogReader leaderLog) {
        while (!appliedIndexes.isEmpty() && !isInTailCache(appliedIndexes.firstLong(), leaderLog)) {
            applied.remove(appliedIndexes.dequeueLong());
        }
        if (!CompressedEntry.isCompressed(stored)) {
            return stored;
        }
        ByteBuffer plain;
        try {
            plain = decompress(index, stored);
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        if (isInTailCache(index, leaderLog)) {
            applied.put(index, plain.slice());
            appliedIndexes.enqueue(index);
        }
        return plain;
    }

    private static boolean isInTailCache(long index, @Nullable LogReader log) {
        return log != null && log.cached(index) != null;
    }

    private static ByteBuffer decompress(long index, ByteBuffer stored) throws IOException {
        try {
            return CompressedEntry.decompress(stored);
        } catch (IOException e) {
            throw new IOException("entry " + index + " cannot be decompressed: " + e.getMessage(), e);
        }
    }

    /** Returns a reader that has the plain form of each entry of the log. */
    public LogReader of(LogReader log) {
        return new LogReader() {
            @Override
            public @Nullable ByteBuffer cached(long index) {
                ByteBuffer stored = log.cached(index);
                return stored != null && !CompressedEntry.isCompressed(stored) ? stored : inMemory(index);
            }

            @Override
            public @Nullable ByteBuffer read(long index) throws IOException {
                ByteBuffer known = inMemory(index);
                if (known != null) {
                    return known;
                }
                ByteBuffer stored = log.read(index);
                return stored == null || !CompressedEntry.isCompressed(stored)
                        ? stored
                        : cache(index, decompress(index, stored));
            }
        };
    }

    private @Nullable ByteBuffer inMemory(long index) {
        ByteBuffer plain = applied.isEmpty() ? null : applied.get(index);
        if (plain == null && hasReadCache) {
            synchronized (this) {
                plain = readCache.getAndMoveToLast(index);
            }
        }
        return plain == null ? null : plain.slice();
    }

    private synchronized ByteBuffer cache(long index, ByteBuffer plain) {
        if (!readCache.containsKey(index)) {
            readCache.put(index, plain);
            readCacheBytes += plain.remaining();
            hasReadCache = true;
        }
        while (readCacheBytes > MAX_READ_CACHE_BYTES) {
            readCacheBytes -= readCache.removeFirst().remaining();
        }
        return plain.slice();
    }
}
