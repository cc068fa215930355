package io.sluice.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A read-ahead buffer through which a reader reads records from segment files. It contains a part of one segment at a
 * time. It also stores the offset after the last entry that was found, so that a read of the next entry needs no
 * search.
 *
 * <p>The buffered bytes may have been read before the requested entry was written. So a reader that finds invalid bytes
 * reloads them before it reports damage. <em>Confined to:</em> one reader at a time.
 */
final class ReadWindow {
    private final int maxBytes;
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private @Nullable Segment owner;
    private int base;
    private int forcedBytes;
    private long nextIndex = -1;
    private int nextOffset;

    /** @param maxBytes the size of one read. The buffer is allocated on first use, and is no larger than a segment */
    ReadWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the offset at which to start the search for an entry. This is {@code pointOffset}, which comes from the
     * segment's {@link OffsetIndex}, or a later offset if the previous read found the preceding entry.
     */
    int startOffset(Segment segment, long index, int pointOffset) {
        return owner == segment && nextIndex == index ? Math.max(pointOffset, nextOffset) : pointOffset;
    }

    /**
     * Drops the buffered bytes that were not fsynced when they were read. They may be valid records that were left over
     * from a crash, and that newer records have overwritten since.
     */
    void dropUnforced() {
        bytes.limit(Math.min(bytes.limit(), forcedBytes));
    }

    /** Records that the search for the entry {@code index} can start at {@code offset}. */
    void foundBefore(long index, int offset) {
        nextIndex = index;
        nextOffset = offset;
    }

    /** Returns whether the buffer was loaded at exactly this offset. Reloading it then helps only if it is stale. */
    boolean startsAt(Segment segment, int offset) {
        return owner == segment && base == offset;
    }

    boolean covers(Segment segment, int offset, int length) {
        return owner == segment && offset >= base && offset - base <= bytes.limit() - length;
    }

    void load(Segment segment, int offset) throws IOException {
        int neededBytes = Math.min(maxBytes, segment.header.sizeBytes());
        if (bytes.capacity() < neededBytes) {
            bytes = ByteBuffer.allocate(neededBytes);
        }
        bytes.clear();
        bytes.limit(Math.min(bytes.capacity(), segment.header.sizeBytes() - offset));
        if (owner != segment) {
            nextIndex = -1;
        }
        owner = null;
        forcedBytes = Math.max(0, segment.forcedOffset() - offset);
        segment.file().read(bytes, offset);
        bytes.flip();
        owner = segment;
        base = offset;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int position(int offset) {
        return offset - base;
    }
}
