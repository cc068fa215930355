package io.sluice.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;

/** Files of one secret each, which only their owner may read. */
public final class SecretFile {
    private static final int RANDOM_BYTES = 32;

    private SecretFile() {}

    /** Makes the secret that the nodes of a cluster share, unless the file is there. */
    public static void provideClusterSecret(Path file) throws IOException {
        provide(file, "slc_");
    }

    /** Makes a random secret unless the file is there. */
    static void provide(Path file, String prefix) throws IOException {
        if (!Files.exists(file)) {
            byte[] random = new byte[RANDOM_BYTES];
            new SecureRandom().nextBytes(random);
            write(file, prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(random) + "\n");
        }
    }

    /** Creates a directory and its missing parents for their owner alone, so that a node accepts each as its own. */
    static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, withMode(directory, "rwx------"));
    }

    private static FileAttribute<?>[] withMode(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Readable by its owner alone before anything is in it. */
    static void write(Path file, String text) throws IOException {
        Files.createFile(file, withMode(file, "rw-------"));
        Files.writeString(file, text, StandardOpenOption.WRITE);
    }
}
