package io.sluice.log.raft;

import io.sluice.log.segment.SpareFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** Lets a node start on a full disk: it writes small files before its logs are open and can give their spares up. */
public final class StartupSpace {
    /** Some file systems show freed space late, and the start must not give up all that is held. */
    private static final int MAX_STEPS = 8;

    private StartupSpace() {}

    /** Call it with the data folder locked. */
    public static void make(Path folder) {
        File file = folder.toFile();
        // A file system that does not tell has a size of 0.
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
