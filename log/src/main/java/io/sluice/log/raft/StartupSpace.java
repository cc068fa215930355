package io.sluice.log.raft;

import io.sluice.log.segment.SpareFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Frees space so that a node can start on a full disk. A node writes some small files before its logs are open, and
 * only open logs delete their spare files.
 */
public final class StartupSpace {
    /** Limits the freed space. Some file systems report it late, and a start must not use up the emergency space. */
    private static final int MAX_STEPS = 8;

    private StartupSpace() {}

    /** Deletes spare files or shrinks the emergency space if the disk is full. The data directory must be locked. */
    public static void make(Path folder) {
        File file = folder.toFile();
        // A file system that does not report its space has a total size of 0.
        make(folder, () -> file.getTotalSpace() == 0 ? Long.MAX_VALUE : file.getUsableSpace());
    }

    static void make(Path folder, LongSupplier freeBytes) {
        HeldSpace held = new HeldSpace(folder, 0, freeBytes, () -> deleteSpare(folder));
        for (int step = 0; step < MAX_STEPS; step++) {
            held.makeRoom();
        }
    }

    private static boolean deleteSpare(Path folder) {
        for (File log : list(folder.toFile())) {
            for (File file : list(new File(log, "segments"))) {
                if (file.getName().endsWith(SpareFiles.SUFFIX) && file.delete()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static File[] list(File folder) {
        File[] files = folder.listFiles();
        return files == null ? new File[0] : files;
    }
}
