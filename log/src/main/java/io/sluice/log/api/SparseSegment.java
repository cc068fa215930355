package io.sluice.log.api;

/**
 * A segment file to which nothing more is appended, and the amount of live data in it as of the newest snapshot. If
 * little of a segment is live, the leader appends its live messages to the log again, so that the file can be reused.
 *
 * @param firstIndex the index of the segment's first entry
 * @param lastIndex the index of the segment's last entry
 * @param liveBytes the bytes of the segment's messages that the state still refers to; less if they are compressed
 * @param sizeBytes the size of the segment's file
 */
public record SparseSegment(long firstIndex, long lastIndex, long liveBytes, long sizeBytes) {
    public int livePercent() {
        return (int) (liveBytes * 100 / sizeBytes);
    }
}
