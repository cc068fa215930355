package io.sluice.app.folder;

import io.sluice.tenantmanager.api.ClusterMap;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marks a data directory that was empty, until a start has opened all its logs.
 *
 * <p>A node creates its logs one after the other. Without the mark, a directory whose first start was interrupted would
 * look like a directory that has lost some of its logs.
 */
public final class FirstStart {
    private static final String MARK = "first-start";

    private FirstStart() {}

    /**
     * Marks the directory if it has no log. Call it before any log is opened.
     *
     * @return whether the directory is empty, or was empty before starts that did not open all its logs
     */
    public static boolean begin(Path data) throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(data, "{" + ClusterMap.CONTROL + ",shard-*}")) {
            if (!logs.iterator().hasNext()) {
                DurableFile.write(data.resolve(MARK), "This node has not created all its logs yet.\n");
            }
        }
        return Files.exists(data.resolve(MARK));
    }

    /** Removes the mark. Each log has now recorded by itself whether its copy is complete. */
    public static void end(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(MARK));
    }
}
