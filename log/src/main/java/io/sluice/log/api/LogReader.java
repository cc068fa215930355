package io.sluice.log.api;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads applied log entries again, by index. Message bodies stay in the entries that published them, so deliveries read
 * them through this interface. Safe for any thread.
 */
public interface LogReader {
    /**
     * Returns the entry if it is among the newest entries, which are cached in memory, or else null. Never blocks. The
     * buffer is read-only, and its position is 0.
     */
    @Nullable
    ByteBuffer cached(long index);

    /**
     * Reads the entry from the cache or the disk, and checks its CRC32C. May block, so it must not be called on an
     * event loop.
     *
     * @return the entry, or null if the log does not have it
     * @throws IOException if the entry cannot be read; {@link DamagedLogException} if it is corrupt
     */
    @Nullable
    ByteBuffer read(long index) throws IOException;
}
