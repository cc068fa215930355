package io.sluice.log.segment;

import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the files of <em>released</em> segments, which the log no longer needs, until they can be reused. A snapshot or
 * a backup may still have a hard link to such a file. Once its last other link and its last reader are gone, the file
 * goes to the {@link SegmentPool}.
 *
 * <p>Meanwhile the file is named {@code <generation>.released.tmp}, after the random number that identifies the
 * segment. Because this link remains, deleting a snapshot or a backup frees no disk blocks. Older versions of Sluice
 * delete files with that suffix when they start. {@link SnapshotSegments} explains why a file is never overwritten
 * while it is linked. Safe for any thread.
 */
final class ReleasedFiles {
    private static final String SUFFIX = ".released" + SegmentPool.TEMPORARY_SUFFIX;
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})" + Pattern.quote(SUFFIX));

    private final FileLayer files;
    private final Path directory;
    private final SegmentPool pool;
    private final SnapshotSegments shared;
    private final PoolOwner owner;
    private final Map<Long, Long> bytesByGeneration = new LinkedHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    ReleasedFiles(FileLayer files, Path directory, SegmentPool pool, SnapshotSegments shared, PoolOwner owner) {
        this.files = files;
        this.directory = directory;
        this.pool = pool;
        this.shared = shared;
        this.owner = owner;
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private Path path(long generation) {
        return directory.resolve(String.format("%016x%s", generation, SUFFIX));
    }

    /** Takes over the files found at start. */
    synchronized void adopt(List<String> names) throws IOException {
        for (String name : names) {
            Matcher released = NAME.matcher(name);
            if (released.matches()) {
                note(Long.parseUnsignedLong(released.group(1), 16));
            }
        }
        if (!bytesByGeneration.isEmpty()) {
            // The process may have been killed between a rename and its fsync.
            files.forceDirectory(directory);
        }
    }

    /**
     * Renames the files of closed segments, and keeps them. When this returns, a crash cannot restore the old names.
     */
    synchronized void add(List<Segment> retired) throws IOException {
        List<Long> renamed = new ArrayList<>();
        for (Segment segment : retired) {
            long generation = segment.header.generation();
            if (files.exists(path(generation))) {
                // The store had this file twice: as a segment that it wrote, and as one that came with a snapshot.
                files.delete(segment.path);
            } else if (segment.isInstalled() && !countsLinks(segment.path)) {
                // The replicas that one restore wrote share their files, and without link counts that cannot be
                // detected.
                pool.delete(segment.path);
            } else {
                files.rename(segment.path, path(generation));
                renamed.add(generation);
            }
        }
        files.forceDirectory(directory);
        for (long generation : renamed) {
            note(generation);
        }
    }

    private boolean countsLinks(Path file) throws IOException {
        Path second = file.resolveSibling(file.getFileName() + SegmentPool.TEMPORARY_SUFFIX);
        files.link(file, second);
        try {
            return files.linkCount(file) > 1;
        } finally {
            files.delete(second);
        }
    }

    private void note(long generation) throws IOException {
        long sizeBytes = files.sizeBytes(path(generation));
        bytesByGeneration.put(generation, sizeBytes);
        bytes.addAndGet(sizeBytes);
    }

    /**
     * Passes to the pool each file that no snapshot, backup or segment of the log links any more. If the file has a
     * link elsewhere, its name here is deleted instead.
     */
    synchronized void passOn() throws IOException {
        List<Long> unlinked = shared.unlinked(bytesByGeneration.keySet());
        if (unlinked.isEmpty()) {
            return;
        }
        owner.awaitSnapshotReads();
        shared.forceSnapshotNames();
        for (long generation : unlinked) {
            Path file = path(generation);
            // Remove the entry first, so that a failing file does not block the others forever.
            bytes.addAndGet(-bytesByGeneration.getOrDefault(generation, 0L));
            bytesByGeneration.remove(generation);
            if (!files.exists(file) || files.linkCount(file) > 1) {
                pool.delete(file);
            } else {
                pool.give(file);
            }
        }
    }

    long bytes() {
        return bytes.get();
    }
}
