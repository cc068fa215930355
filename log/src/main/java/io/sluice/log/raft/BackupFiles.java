package io.sluice.log.raft;

import io.sluice.log.segment.LinkedSegment;
import io.sluice.log.segment.SegmentInfo;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.segment.TrimmedSegments;
import io.sluice.log.spi.FileLayer;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.commons.io.FileUtils;

/**
 * Preserves one log's snapshot and segment files for {@link RaftBackup} by creating hard links to them, and reads the
 * files through those links. Safe for any thread.
 *
 * <p>The links are in {@code snapshots/backup}. The segment store reuses no file that is linked below
 * {@code snapshots}, so the content stays unchanged. A link is deleted only while no read or repair uses it.
 */
final class BackupFiles {
    private static final String SEGMENTS = PinnedSegments.DIRECTORY + "/";
    private static final int READ_BYTES = 64 << 10;

    private final Path log;
    private final Path directory;
    private final SegmentStore store;
    private final RepairingReader repairs;
    private final SnapshotRateLimiter throttle;
    private final Map<String, Link> links = new ConcurrentHashMap<>();

    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

    private record Link(Path path, long sizeBytes) {}

    /** Deletes the links that an earlier process left. */
    BackupFiles(Path log, SegmentStore store, RepairingReader repairs, SnapshotRateLimiter throttle)
            throws IOException {
        this.log = log;
        this.directory = log.resolve("snapshots").resolve("backup");
        this.store = store;
        this.repairs = repairs;
        this.throttle = throttle;
        release();
    }

    /** Links the snapshot and the segments up to {@code lastIndex}. Returns the size of each file by its name. */
    synchronized SortedMap<String, Long> link(long snapshotIndex, long lastIndex) throws IOException {
        release();
        Files.createDirectories(directory.resolve(SEGMENTS));
        Map<Long, LinkedSegment> wanted = new HashMap<>();
        if (snapshotIndex > 0) {
            linkSnapshot(SnapshotFiles.directory(log, snapshotIndex))
                    .forEach(each -> wanted.put(each.generation(), each));
        }
        for (SegmentInfo segment : store.upTo(lastIndex)) {
            if (segment.lastIndex() > snapshotIndex) {
                wanted.put(
                        segment.generation(),
                        new LinkedSegment(segment.generation(), segment.firstIndex(), segment.lastIndex()));
            }
        }
        long laterCount = wanted.values().stream()
                .mapToLong(each -> Math.max(0, each.lastIndex() - Math.max(snapshotIndex, each.firstIndex() - 1)))
                .sum();
        for (SegmentInfo segment : store.upTo(lastIndex)) {
            LinkedSegment linked = wanted.remove(segment.generation());
            if (linked != null) {
                Path path = directory.resolve(SEGMENTS + linked.fileName());
                store.link(segment.name(), path);
                links.put(SEGMENTS + TrimmedSegments.name(linked), new Link(path, TrimmedSegments.usedBytes(path)));
            }
        }
        if (!wanted.isEmpty() || laterCount != lastIndex - snapshotIndex) {
            throw new IOException("a newer snapshot has replaced the one for the backup");
        }
        SortedMap<String, Long> sizes = new TreeMap<>();
        links.forEach((name, link) -> sizes.put(name, link.sizeBytes()));
        return sizes;
    }

    /** Links the snapshot's state files, and returns the segments that the state refers to. */
    private List<LinkedSegment> linkSnapshot(Path snapshot) throws IOException {
        for (String file : SnapshotFiles.forceAll(snapshot.resolve(Snapshots.STATE_DIRECTORY))) {
            String name = Snapshots.STATE_DIRECTORY + "/" + file;
            Path path = directory.resolve(name);
            Files.createDirectories(path.getParent());
            Files.createLink(path, snapshot.resolve(name));
            links.put(name, new Link(path, Files.size(path)));
        }
        List<LinkedSegment> pinned = PinnedSegments.read(snapshot);
        if (pinned == null || links.isEmpty()) {
            throw new IOException(snapshot + " is being replaced");
        }
        return pinned;
    }

    String checksum(String name) throws IOException {
        use.readLock().lock();
        try {
            return checksum(name, find(name));
        } finally {
            use.readLock().unlock();
        }
    }

    private String checksum(String name, Link link) throws IOException {
        if (name.startsWith(SEGMENTS)) {
            repairs.reading(store, () -> {
                TrimmedSegments.verify(link.path());
                return true;
            });
        }
        try (InputStream in = Files.newInputStream(link.path())) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            byte[] bytes = new byte[READ_BYTES];
            for (long left = link.sizeBytes(); left > 0; left -= READ_BYTES) {
                digest.update(bytes, 0, in.readNBytes(bytes, 0, (int) Math.min(left, READ_BYTES)));
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    byte[] read(String name, long offsetBytes, int maxBytes) throws IOException {
        Link link = find(name);
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(maxBytes, link.sizeBytes() - offsetBytes)));
        throttle.await(bytes.remaining());
        use.readLock().lock();
        try (FileLayer.LogFile file = FileLayer.disk().open(link.path(), false)) {
            file.read(bytes, offsetBytes);
        } finally {
            use.readLock().unlock();
        }
        return bytes.array();
    }

    private Link find(String name) throws FileNotFoundException {
        Link link = links.get(name);
        if (link == null) {
            throw new FileNotFoundException("the backup has no file " + name);
        }
        return link;
    }

    synchronized void release() throws IOException {
        links.clear();
        use.writeLock().lock();
        try {
            FileUtils.deleteDirectory(directory.toFile());
        } finally {
            use.writeLock().unlock();
        }
    }
}
