package io.sluice.log.raft;

import io.sluice.log.segment.SpareFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Frees space so that a node can start on a full disk. It deletes unused segment files, or shrinks the ballast file of
 * {@link EmergencySpace}. Open logs do the same themselves, but a node must write some small files before its logs are
 * open.
 */
public final class StartupSpace {
    /** Limits the freed space. Some file systems report it late, and startup must not use up the emergency space. */
    private static final int MAX_STEPS = 8;

    private StartupSpace() {}

    /** Deletes spare files or shrinks the emergency space if the disk is full. The data directory must be locked. */
    public static void free(Path directory) {
        File file = directory.toFile();
        // A file system that does not report its space has a total size of 0.
        free(directory, () -> file.getTotalSpace() == 0 ? Long.MAX_VALUE : file.getUsableSpace());
    }

    static void free(Path directory, LongSupplier freeBytes) {
        EmergencySpace emergency = new EmergencySpace(directory, 0, freeBytes, () -> deleteSpare(directory));
        for (int step = 0; step < MAX_STEPS; step++) {
            emergency.freeSpaceIfFull();
        }
    }

    private static boolean deleteSpare(Path directory) {
        for (File log : list(directory.toFile())) {
            for (File file : list(new File(log, "segments"))) {
                if (file.getName().endsWith(SpareFiles.SUFFIX) && file.delete()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static File[] list(File directory) {
        File[] files = directory.listFiles();
        return files == null ? new File[0] : files;
    }
}
