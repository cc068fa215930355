package io.sluice.log.segment;

/**
 * An immutable description of one segment file of a log, for callers outside the store.
 *
 * @param name the name of the segment's file, which is unique in its log
 * @param generation the random number of this use of the file, which is the same in all its copies and links
 * @param firstIndex the index of the segment's first entry
 * @param lastIndex the index of its last entry; below {@code firstIndex} if it is empty
 * @param sizeBytes the size of the file
 * @param usedBytes the bytes before the newest record, which in a finished segment is the closing record (the seal)
 */
public record SegmentInfo(
        String name, long generation, long firstIndex, long lastIndex, long sizeBytes, long usedBytes) {
    static SegmentInfo of(Segment segment) {
        OffsetIndex offsets = segment.offsets();
        return new SegmentInfo(
                segment.name(),
                segment.header.generation(),
                offsets.first(),
                offsets.last(),
                segment.header.sizeBytes(),
                segment.content.usedBytes);
    }

    /** Returns a description of the same segment that is limited to the entries up to an index. */
    public SegmentInfo upTo(long index) {
        return new SegmentInfo(name, generation, firstIndex, Math.min(lastIndex, index), sizeBytes, usedBytes);
    }
}
