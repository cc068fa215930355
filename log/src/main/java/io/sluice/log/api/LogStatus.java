package io.sluice.log.api;

/**
 * The statistics of a log at one moment.
 *
 * @param firstIndex the first index that Raft still needs; older entries may stay on disk for their messages
 * @param lastIndex the last index that was written
 * @param appliedIndex the last index that was applied
 * @param snapshotIndex the index of the newest snapshot, or 0 if there is none
 * @param diskBytes the size of the log's segment files, including spare files
 * @param segmentCount the number of segment files in use
 * @param spareCount the number of spare files, which are unused segment files that are ready for reuse
 * @param freeDiskBytes the free bytes of the file system, plus the size of the spare files of all logs
 */
public record LogStatus(
        long firstIndex,
        long lastIndex,
        long appliedIndex,
        long snapshotIndex,
        long diskBytes,
        int segmentCount,
        int spareCount,
        long freeDiskBytes) {}
