package io.sluice.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of one segment read ahead, and where the last entry found in them ended.
 *
 * <p>Its bytes may be older than the entry that is looked for (it was not yet written when they were read): a reader
 * that finds something invalid loads again at that place before it reports damage. *Confined to:* one reader at a time.
 */
final class ReadWindow {
    private final int maxBytes;
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private @Nullable Segment owner;
    private int base;
    private int forcedBytes;
    private long nextIndex = -1;
    private int nextOffset;

    /** @param maxBytes to read at once; takes no memory before it is used, and no more than a segment has */
    ReadWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Where to start looking for an entry: at a point before it, or later if the entry before it was found last. */
    int startOffset(Segment segment, long index, int pointOffset) {
        return owner == segment && nextIndex == index ? Math.max(pointOffset, nextOffset) : pointOffset;
    }

    /** What was not forced when it was read may be a torn tail with valid records, which later ones have replaced. */
    void dropUnforced() {
        bytes.limit(Math.min(bytes.limit(), forcedBytes));
    }

    void foundBefore(long index, int offset) {
        nextIndex = index;
        nextOffset = offset;
    }

    /** Whether the bytes start exactly here: then loading again would tell nothing new, unless they are from before. */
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
