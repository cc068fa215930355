package io.sluice.app.offline;

import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.DurableFile;
import io.sluice.app.folder.PrivateFolder;
import io.sluice.app.start.StartRefused;
import io.sluice.format0.migrate.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The folder that an offline command fills: completely, or not at all.
 *
 * <p><em>Invariants:</em> {@link DataFolder#UNFINISHED} is the first thing that is made in it and the last that is
 * removed. While it is there, no node starts on that folder or on one in it.
 *
 * @param sources folders that must not change
 */
record NewFolder(Path path, List<Path> sources) {
    /** Fills the folder, and returns a text for people. */
    interface Filler {
        String fill(Path scratch) throws IOException, StartRefused;
    }

    String fill(Filler filler) throws IOException, StartRefused {
        check();
        PrivateFolder.make(path);
        Path scratch = Files.createDirectory(path.resolve(DataFolder.UNFINISHED));
        DurableFile.write(scratch.resolve("README"), "A command writes to the directory above, or was stopped.\n");
        String result;
        try {
            result = filler.fill(scratch);
        } catch (IOException | StartRefused | RuntimeException e) {
            discard(scratch, e);
            throw e;
        }
        Folders.delete(scratch);
        return result;
    }

    /** Says for people why a command failed. */
    static StartRefused refusal(Exception failure) {
        return new StartRefused(
                failure instanceof FileSystemException
                        ? "a file cannot be used (" + failure + "): check its permissions and the free disk space"
                        : String.valueOf(failure.getMessage()));
    }

    void check() throws IOException {
        Path existing = path.toAbsolutePath().normalize();
        while (!Files.exists(existing)) {
            existing = existing.resolve("..").normalize();
        }
        for (Path old : sources) {
            if (existing.toRealPath().startsWith(old.toRealPath())) {
                throw new IOException(
                        path + " is inside " + old + ", which must not change: name a directory beside it");
            }
        }
        if (Files.exists(path.resolve(DataFolder.UNFINISHED))) {
            throw new IOException(
                    path + " contains a restore or a migration that is running or was interrupted: if none is"
                            + " running, delete the directory and run the command again");
        }
        if (Files.isRegularFile(path) || !contents().isEmpty()) {
            throw new IOException(path + " is not empty: name a new or an empty directory");
        }
    }

    /** A mount point has {@code lost+found}. */
    private List<Path> contents() throws IOException {
        return Folders.list(path).stream()
                .filter(file -> !file.endsWith("lost+found"))
                .toList();
    }

    private void discard(Path scratch, Exception failure) {
        try {
            for (Path file : contents()) {
                if (!file.equals(scratch)) {
                    Folders.delete(file);
                }
            }
            Folders.delete(scratch);
        } catch (IOException | UncheckedIOException e) {
            failure.addSuppressed(e);
        }
    }
}
