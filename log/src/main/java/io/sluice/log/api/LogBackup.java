package io.sluice.log.api;

import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * Sets aside the files of a running log for a backup, at its leader. Safe for any thread.
 *
 * <p>The steps are {@link #prepare}, {@link #pause}, {@link #resume} and {@link #keep}. If several logs are paused at
 * the same time, their images fit together. A step throws {@link IOException} if the image would not be valid.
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

    /** Fixes the end of the image at the last committed entry. Nothing is applied for a second at most. May block. */
    void pause() throws IOException;

    /** Does not block. */
    void resume() throws IOException;

    /** Links the files, in place of those of an earlier image. Blocks. */
    Image keep() throws IOException;

    /** Checks every record of a file, and returns its SHA-256 in hexadecimal. Blocks. */
    String checksum(String file) throws IOException;

    /** Blocks, also to keep to {@code log.snapshotBytesPerSecond}. Empty at the end of the file. */
    byte[] read(String file, long offsetBytes, int maxBytes) throws IOException;

    /** Deletes the links. Blocks. */
    void release() throws IOException;
}
