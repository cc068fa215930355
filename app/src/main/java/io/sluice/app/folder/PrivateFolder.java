package io.sluice.app.folder;

import io.sluice.app.start.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps a node's data from the other users of the machine: its folder has mode 0700. */
public final class PrivateFolder {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    private static final Set<String> BEFORE_FIRST_START = Set.of("admin.token", ClusterSecret.FILE, "lost+found");

    private PrivateFolder() {}

    /**
     * Makes the folder, or closes an existing one to other users. Does nothing more where the file system has no modes.
     *
     * @throws StartRefused when the mode cannot be changed, or the folder is in use for something else
     */
    public static void make(Path path) throws IOException, StartRefused {
        Files.createDirectories(path);
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (view == null || OWNER_ONLY.containsAll(view.readAttributes().permissions())) {
            return;
        }
        String mode = PosixFilePermissions.toString(view.readAttributes().permissions());
        if (!isForNode(path)) {
            // It could be /tmp or a home folder.
            throw refused(path, mode, "it contains other files, so its mode was not changed: chmod 700 it");
        }
        try {
            view.setPermissions(OWNER_ONLY);
        } catch (IOException notOurs) {
            throw refused(path, mode, "its mode cannot be changed (" + notOurs.getMessage() + "): chown it");
        }
    }

    /** Whether a node had it before, or nothing is in it but what stands there before a node's first start. */
    private static boolean isForNode(Path path) throws IOException {
        if (Files.exists(path.resolve(DataFolder.IDENTITY))) {
            return true;
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.allMatch(file -> BEFORE_FIRST_START.contains(String.valueOf(file.getFileName())));
        }
    }

    private static StartRefused refused(Path path, String mode, String cause) {
        return new StartRefused("the data directory " + path.toAbsolutePath() + " has mode " + mode
                + ", so other users could read messages and secrets; " + cause
                + ", or give the node its own directory (--data)");
    }
}
