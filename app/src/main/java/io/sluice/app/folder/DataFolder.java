package io.sluice.app.folder;

import io.sluice.app.start.StartRefused;
import io.sluice.log.LogNodes;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.spi.KeyUseStore;
import io.sluice.tenantmanager.spi.OwnVersion;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The folder of everything a node keeps: locked while the node runs, bound to one node of one cluster, and closed to
 * other users.
 *
 * <p><em>Invariants:</em> one process at a time; the boot number grows with each start and is on disk before anything
 * uses it. It begins at the seconds since 2026, not at 1: the node may have had another folder, and shards take nothing
 * from a boot that another one follows. The folder's format is on disk before anything of that version can arrive, so
 * an older release refuses the folder in time.
 */
public final class DataFolder implements AutoCloseable, OwnVersion {
    public static final String IDENTITY = "node.properties";

    /** Stands in the folder that a migration or a restore writes to, until that is whole. */
    public static final String UNFINISHED = "migration-unfinished";

    private static final String DIVERGED = "diverged";
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private final Path path;
    private final FileChannel lockFile;
    private final FileLock lock;
    private final boolean isNew;
    private final int formerFormat;
    private volatile Identity identity;

    private record Identity(int format, String node, String cluster, int boot) {
        void write(Path folder) throws IOException {
            DurableFile.write(
                    folder.resolve(IDENTITY),
                    "format=%d%nnode=%s%ncluster=%s%nboot=%d%n".formatted(format, node, cluster, boot));
        }
    }

    /** @param foundFormat 0 for a new folder */
    private DataFolder(Path path, FileChannel lockFile, FileLock lock, int foundFormat, Identity identity) {
        this.isNew = foundFormat == 0;
        this.formerFormat = isNew ? identity.format() : foundFormat;
        this.path = path;
        this.lockFile = lockFile;
        this.lock = lock;
        this.identity = identity;
    }

    /**
     * Opens or makes the folder and counts the boot number up.
     *
     * @param heldVersion format version at which a folder stays that has no higher one; 0 for none
     * @throws StartRefused when another process holds it, it belongs to another node or cluster, or it is marked
     */
    public static DataFolder open(Path path, String nodeId, String cluster, int heldVersion) throws StartRefused {
        refuseUnfinished(path);
        try {
            requireReadable(path);
            PrivateFolder.make(path);
            refuseDiverged(path.resolve(DIVERGED));
            FileChannel lockFile =
                    FileChannel.open(path.resolve("node.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = tryLock(lockFile);
            if (lock == null) {
                lockFile.close();
                throw new StartRefused("another node runs on the data directory " + path.toAbsolutePath()
                        + "; stop that node, or give this node its own directory (--data)");
            }
            try {
                LogNodes.freeSpaceToStart(path);
                int found = Files.exists(path.resolve(IDENTITY)) ? readableFormat(path, readIdentity(path)) : 0;
                return new DataFolder(path, lockFile, lock, found, nextBoot(path, nodeId, cluster, heldVersion));
            } catch (IOException | StartRefused e) {
                lockFile.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StartRefused("the data directory " + path.toAbsolutePath() + " can't be used: " + reason(e));
        }
    }

    /** Gives a new folder its identity, without a start. */
    public static void create(Path path, String nodeId, String cluster, int format) throws IOException, StartRefused {
        if (!Files.exists(path)) {
            PrivateFolder.make(path);
        }
        nextBoot(path, nodeId, cluster, format);
    }

    /** Only reads. @throws StartRefused unless it is a usable data folder on which no node runs */
    public static String clusterOfStopped(Path path) throws IOException, StartRefused {
        if (!Files.exists(path.resolve(IDENTITY))) {
            throw new StartRefused(path + " has no " + IDENTITY + ": name the data directory of a node");
        }
        if (isInUse(path)) {
            throw new StartRefused("a node runs on " + path + ": stop it first");
        }
        requireReadable(path);
        refuseUnfinished(path);
        refuseDiverged(path.resolve(DIVERGED));
        return readIdentity(path).getProperty("cluster", "");
    }

    /** The migration of a cluster has its mark beside the folders of the nodes. */
    private static void refuseUnfinished(Path path) throws StartRefused {
        if (Files.exists(path.resolve(UNFINISHED))
                || Files.exists(path.toAbsolutePath().normalize().resolveSibling(UNFINISHED))) {
            throw new StartRefused("the data directory " + path.toAbsolutePath()
                    + " belongs to an unfinished restore or migration: wait for that command, or delete its"
                    + " new directory and run it again");
        }
    }

    private static void refuseDiverged(Path mark) throws IOException, StartRefused {
        if (Files.exists(mark)) {
            throw new StartRefused("this node was stopped at " + Files.readString(mark)
                    + ". Start it on an empty directory with --replace, or delete " + mark + " if its state is right");
        }
    }

    /** No node starts on this folder until the operator has decided. */
    public void markDiverged(String why) throws IOException {
        DurableFile.write(path.resolve(DIVERGED), why);
    }

    private static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "this user may not write there";
        }
        if (String.valueOf(failure.getMessage()).contains("No space left")) {
            return "its disk is full; free some space outside the directory, or enlarge the disk";
        }
        return failure instanceof FileAlreadyExistsException ? "it is a file" : failure.toString();
    }

    /** Whether a node runs on the folder now. */
    public static boolean isInUse(Path path) throws StartRefused {
        Path file = path.resolve("node.lock");
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel lockFile = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock lock = tryLock(lockFile)) {
            return lock == null;
        } catch (IOException e) {
            throw new StartRefused("cannot determine whether a node runs on " + path + ": " + e);
        }
    }

    private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            return null;
        }
    }

    private static Identity nextBoot(Path path, String nodeId, String cluster, int heldVersion)
            throws IOException, StartRefused {
        Properties found = readIdentity(path);
        int format = heldVersion == 0 ? FormatVersion.NEWEST : Math.min(heldVersion, FormatVersion.NEWEST);
        if (Files.exists(path.resolve(IDENTITY))) {
            format = Math.max(format, readableFormat(path, found));
            require(path, "node", nodeId, found, "set node.id to it, or give this node its own directory");
            require(path, "cluster", cluster, found, "set cluster.name to it, or use another directory");
        }
        String before = found.getProperty("boot");
        Identity identity =
                new Identity(format, nodeId, cluster, before == null ? firstBoot() : Integer.parseInt(before) + 1);
        identity.write(path);
        return identity;
    }

    private static Properties readIdentity(Path path) throws IOException {
        Properties identity = new Properties();
        if (Files.exists(path.resolve(IDENTITY))) {
            try (Reader reader = Files.newBufferedReader(path.resolve(IDENTITY))) {
                identity.load(reader);
            }
        }
        return identity;
    }

    /** Only reads. @throws StartRefused if the folder has a format that this release cannot open */
    static void requireReadable(Path path) throws IOException, StartRefused {
        if (Files.exists(path.resolve(IDENTITY))) {
            readableFormat(path, readIdentity(path));
        }
    }

    private static int readableFormat(Path path, Properties identity) throws IOException, StartRefused {
        String folder = "the data directory " + path.toAbsolutePath();
        String found = identity.getProperty("format", "");
        if (!found.matches("[1-9][0-9]{0,8}")) {
            throw new StartRefused(folder + " names no format in " + IDENTITY
                    + ", so that file is damaged. In a cluster, start this node on an empty directory with"
                    + " --replace. On a single node, restore a backup into a new directory"
                    + " (docs/operations/restore.md)");
        }
        int format = Integer.parseInt(found);
        if (format > FormatVersion.NEWEST) {
            throw new StartRefused(folder + " has format " + format + ", and this release reads formats up to "
                    + FormatVersion.NEWEST + ": start a newer release on it");
        }
        // Format 0 called itself 1 too.
        if (format == 1 && KnownShards.hasUncounted(path)) {
            throw new StartRefused(folder + " has format 0: convert it for this release with `./sluice migrate " + path
                    + " NEW --release DIR` (docs/operations/format-0.md)");
        }
        return format;
    }

    private static int firstBoot() {
        return (int) Math.max(1, Duration.between(EPOCH, Instant.now()).toSeconds());
    }

    private static void require(Path path, String key, String wanted, Properties identity, String remedy)
            throws StartRefused {
        String found = identity.getProperty(key, "");
        if (!found.equals(wanted)) {
            throw new StartRefused("the data directory " + path.toAbsolutePath() + " belongs to " + key + " \"" + found
                    + "\", not \"" + wanted + "\": " + remedy);
        }
    }

    public Path path() {
        return path;
    }

    public KeyUseStore keyUse() {
        return new KeyUseFile(path, boot(), isNew);
    }

    /** Higher than that of any start before, on a folder before this one too. */
    public int boot() {
        return identity.boot();
    }

    /** The format that the folder had before this start, or the one that a new folder began with. */
    public int formerFormat() {
        return formerFormat;
    }

    @Override
    public int allowed() {
        return identity.format();
    }

    @Override
    public synchronized void allow(int version) throws IOException {
        if (version > identity.format()) {
            Identity raised = new Identity(version, identity.node(), identity.cluster(), identity.boot());
            raised.write(path);
            identity = raised;
        }
    }

    @Override
    public void close() throws IOException {
        lock.release();
        lockFile.close();
    }
}
