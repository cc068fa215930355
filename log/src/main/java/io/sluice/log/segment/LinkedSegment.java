package io.sluice.log.segment;

/**
 * A segment file that is hard-linked into a snapshot's directory, and the range of its valid entries. Other entries in
 * the file may never have been committed.
 *
 * @param generation the random number that identifies the segment, which is also its name in that directory
 * @param firstIndex the first valid entry
 * @param lastIndex the last valid entry, which is at most the snapshot's index
 */
public record LinkedSegment(long generation, long firstIndex, long lastIndex) {
    /** Returns the file's name in the snapshot's directory of segments. */
    public String fileName() {
        return fileName(generation);
    }

    static String fileName(long generation) {
        return String.format("%016x.seg", generation);
    }
}
