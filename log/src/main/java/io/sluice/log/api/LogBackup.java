package io.sluice.log.api;

import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * Preserves the files of a running log for a backup, on the log's leader. Safe for any thread.
 *
 * <p>The steps are {@link #prepare}, {@link #pause}, {@link #resume} and {@link #keep}. If several logs are paused at
 * the same time, their images are consistent with each other. A step throws {@link IOException} if the image would not
 * be valid.
 */
public interface LogBackup {
    /**
     * A snapshot, and the segments with its messages and with all later entries up to {@code lastIndex}.
     *
     * @param snapshotIndex 0 if there is no snapshot
     * @param fileBytes the size of each file, by its relative path
     */
    record Image(String cluster, long term, long snapshotIndex, long lastIndex, SortedMap<String, Long> fileBytes) {}

    /** Tries to take a snapshot, so that the image has few dead entries. */
    CompletionStage<Void> prepare();

    /**
     * Pauses the applying of entries for at most a second, and sets the end of the image to the last committed entry.
     * May block.
     */
    void pause() throws IOException;

    /** Ends the pause, and throws if it has timed out. Does not block. */
    void resume() throws IOException;

    /** Creates hard links to the image's files, replacing those of an earlier image. Blocks. */
    Image keep() throws IOException;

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
