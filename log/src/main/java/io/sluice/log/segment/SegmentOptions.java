package io.sluice.log.segment;

import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;

/**
 * The sizes and limits of a {@link SegmentStore}.
 *
 * @param segmentBytes the size of a segment file
 * @param spareSegments the number of spare files that are kept even if the load does not need them
 * @param tailCacheBytes the bytes of recent entries that are cached in memory
 * @param plainBytes returns the size of an entry after decompression
 */
public record SegmentOptions(
        int segmentBytes, int spareSegments, long tailCacheBytes, ToIntFunction<ByteBuffer> plainBytes) {
    static final int MIN_SEGMENT_BYTES = 16 * 1024;

    public SegmentOptions {
        if (segmentBytes < MIN_SEGMENT_BYTES) {
            throw new IllegalArgumentException("segmentBytes " + segmentBytes + " is below " + MIN_SEGMENT_BYTES);
        }
    }

    /** Creates the options of a log without compressed entries. */
    public SegmentOptions(int segmentBytes, int spareSegments, long tailCacheBytes) {
        this(segmentBytes, spareSegments, tailCacheBytes, ByteBuffer::remaining);
    }

    public SegmentOptions withPlainBytes(ToIntFunction<ByteBuffer> size) {
        return new SegmentOptions(segmentBytes, spareSegments, tailCacheBytes, size);
    }

    /** Returns the size of the largest body that is certain to fit into an empty segment. */
    public int maxBodyBytes() {
        return segmentBytes - SegmentHeader.BYTES - 4096;
    }
}
