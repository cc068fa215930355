package io.sluice.log.api;

import java.util.List;

/**
 * The result of an offline check of one log's directory. The <em>Raft range</em> is the entries that Raft still needs.
 * Older entries stay on disk as long as they contain live messages.
 *
 * @param name the name of the log
 * @param segments the number of segment files
 * @param entries the number of intact entries in those files, including entries below the Raft range
 * @param firstIndex the first index of the Raft range
 * @param lastIndex the last index of the Raft range
 * @param snapshotIndex the index of the newest snapshot, or 0 if there is none
 * @param tornTailBytes the bytes at the end that the next start will truncate; they belong to a batch that was never
 *     confirmed
 * @param damage one line, with file and offset, for each piece of fsynced data that is missing or corrupt
 */
public record LogReport(
        String name,
        int segments,
        long entries,
        long firstIndex,
        long lastIndex,
        long snapshotIndex,
        long tornTailBytes,
        List<String> damage) {
    public boolean isSound() {
        return damage.isEmpty();
    }
}
