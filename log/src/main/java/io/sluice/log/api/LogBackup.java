package io.sluice.log.api;

import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * Takes a backup of one running Raft log, on the log's leader. The result is an <em>image</em>: a snapshot and the
 * segment files up to a fixed last entry. Hard links preserve those files while the caller copies them, and the log
 * continues meanwhile. Safe for any thread.
 *
 * <p>The caller runs {@link #prepare}, {@link #pause}, {@link #resume} and {@link #linkFiles}, then reads the files,
 * and ends with {@link #release}. If several logs are paused at the same time, their images are consistent with each
 * other. A method throws {@link IOException} if the image would not be valid, for example because the leader has
 * changed.
 */
public interface LogBackup {
    /**
     * A snapshot, and the segments with its messages and with all later entries up to {@code lastIndex}.
     *
     * @param snapshotIndex 0 if there is no snapshot
     * @param fileBytes the size of each file, by its relative path
     */
    record Image(String cluster, long term, long snapshotIndex, long lastIndex, SortedMap<String, Long> fileBytes) {}

    /** Tries to take a snapshot, so that the image contains few entries that are no longer needed. */
    CompletionStage<Void> prepare();

    /**
     * Pauses the applying of entries for at most a second, and sets the end of the image to the last committed entry.
     * May block.
     */
    void pause() throws IOException;

    /** Ends the pause, and throws if it has timed out. Does not block. */
    void resume() throws IOException;

    /** Creates hard links to the image's files, replacing those of an earlier image. Blocks. */
    Image linkFiles() throws IOException;

    /** Checks every record of a file, and returns its SHA-256 in hexadecimal. Blocks. */
    String checksum(String file) throws IOException;

    /**
     * Reads a part of a file, or returns an empty array at its end. Blocks, also to stay within
     * {@code log.snapshotBytesPerSecond}.
     */
    byte[] read(String file, long offsetBytes, int maxBytes) throws IOException;

    /** Deletes the links. Blocks. */
    void release() throws IOException;
}
