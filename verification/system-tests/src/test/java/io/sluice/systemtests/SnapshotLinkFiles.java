package io.sluice.systemtests;

import io.sluice.log.spi.CrashFiles;
import io.sluice.log.spi.FileLayer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * {@link CrashFiles} for one start of a node, in which a snapshot's hard links end with the snapshot.
 *
 * <p>JRaft renames and deletes snapshot directories on the real disk, where an empty file stands for each link. A link
 * in memory would stay for ever, and its segment would never be reused. Safe for any thread.
 */
final class SnapshotLinkFiles implements FileLayer {
    private final CrashFiles files;
    private final FileLayer disk = FileLayer.disk();

    /** The current names of the files that a snapshot has linked. */
    private final Set<Path> linked = new HashSet<>();

    private int reusedCount;

    SnapshotLinkFiles(CrashFiles files) {
        this.files = files;
    }

    /** Returns how many files became new segments after a snapshot had linked them. */
    synchronized int reusedCount() {
        return reusedCount;
    }

    private static boolean isInSnapshots(Path path) {
        return path != null && (path.endsWith("snapshots") || isInSnapshots(path.getParent()));
    }

    @Override
    public synchronized void link(Path existing, Path link) throws IOException {
        if (!isInSnapshots(link)) {
            files.link(existing, link);
        } else if (files.isCrashed()) {
            throw new IOException("the power has failed");
        } else {
            Files.createFile(link);
            linked.add(existing);
        }
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
        if (linked.remove(from)) {
            if (to.toString().endsWith(".seg")) {
                reusedCount++;
            } else {
                linked.add(to);
            }
        }
    }

    @Override
    public boolean exists(Path file) {
        return (isInSnapshots(file) ? disk : files).exists(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return (isInSnapshots(directory) ? disk : files).list(directory);
    }

    @Override
    public LogFile open(Path file, boolean writable) throws IOException {
        return files.open(file, writable);
    }

    @Override
    public LogFile create(Path file) throws IOException {
        return files.create(file);
    }

    @Override
    public long sizeBytes(Path file) {
        return files.sizeBytes(file);
    }

    @Override
    public void createDirectories(Path directory) {
        files.createDirectories(directory);
    }

    @Override
    public int linkCount(Path file) throws IOException {
        return files.linkCount(file);
    }

    @Override
    public void truncate(Path file, long sizeBytes) throws IOException {
        files.truncate(file, sizeBytes);
    }

    @Override
    public void delete(Path file) throws IOException {
        files.delete(file);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        files.forceDirectory(directory);
    }

    @Override
    public long freeBytes(Path directory) {
        return files.freeBytes(directory);
    }

    @Override
    public Closeable lock(Path directory) {
        return files.lock(directory);
    }
}
