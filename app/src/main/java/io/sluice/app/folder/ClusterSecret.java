package io.sluice.app.folder;

import io.sluice.app.start.StartRefused;
import io.sluice.config.TextFiles;
import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.api.ClusterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the secret that the nodes of a cluster share. */
public final class ClusterSecret {
    public static final String FILE = "cluster.secret";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSecret.class);
    /** A group may read it: so are secrets mounted in Kubernetes. */
    private static final Set<PosixFilePermission> TOO_OPEN = PosixFilePermissions.fromString("----w-rwx");

    private ClusterSecret() {}

    /**
     * Reads the file that is configured, else the one in the data folder. A node that is alone makes that one.
     *
     * @param configured path, or empty
     * @throws StartRefused when there is none, or it cannot be used
     */
    public static ClusterKeys read(String configured, Path data, boolean alone) throws IOException, StartRefused {
        Path file = configured.isEmpty() ? data.resolve(FILE) : Path.of(configured);
        if (alone && configured.isEmpty()) {
            StoredSecret.provide(file, "slc_");
        }
        if (!Files.exists(file)) {
            throw new StartRefused("the nodes of a cluster share a secret, but this node has none in "
                    + file.toAbsolutePath() + ": create the cluster secret once with `./sluice ca init`, and copy "
                    + FILE
                    + " to every node (cluster.secretKey names it)");
        }
        if (!isClosed(file, data)) {
            throw new StartRefused("the cluster secret in " + file.toAbsolutePath()
                    + " is open to other users of this machine: chmod 600 it, or mount it with mode 0440"
                    + " (defaultMode in Kubernetes, mode in Docker)");
        }
        try {
            return ClusterKeys.parse(TextFiles.read(file));
        } catch (IllegalArgumentException e) {
            throw new StartRefused(
                    "the cluster secret in " + file.toAbsolutePath() + " can't be used: " + e.getMessage());
        }
    }

    /** Whether the data folder holds the secret, or a copy that was left there. @param configured path, or empty */
    public static boolean isBesideData(String configured, Path data) throws IOException {
        if (configured.isEmpty() || Path.of(configured).toRealPath().startsWith(data.toRealPath())) {
            return true;
        }
        Path left = data.resolve(FILE);
        return Files.isRegularFile(left, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(left)
                && Files.mismatch(left, Path.of(configured)) < 0;
    }

    /** For a node that encrypts messages. @param configured path, or empty */
    public static void warnIfBesideData(String configured, Path data) throws IOException {
        if (isBesideData(configured, data)) {
            LOG.warn(AdminSettings.SECRET_BESIDE_DATA);
        }
    }

    /** The data folder is closed itself, and a backup of it may have lost the modes of its files. */
    private static boolean isClosed(Path file, Path data) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null
                || file.toAbsolutePath().startsWith(data.toAbsolutePath())
                || Collections.disjoint(view.readAttributes().permissions(), TOO_OPEN);
    }
}
