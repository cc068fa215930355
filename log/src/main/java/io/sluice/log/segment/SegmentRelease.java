package io.sluice.log.segment;

import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Releases segments that nothing needs: sealed, dead, and below the range's start as it is on disk.
 *
 * <p>A file goes back to the pool when nothing else has a name for it, else only its name goes
 * ({@link SnapshotSegments} says why). *Confined to:* {@link #releaseOne} on the maintenance thread, the rest on any.
 */
final class SegmentRelease {
    private final FileLayer files;
    private final Path directory;
    private final SegmentList segments;
    private final IndexRange range;
    private final SegmentPool pool;
    private final SnapshotSegments shared;
    /** Sizes of files, by generation, that only a snapshot has left. */
    private final Map<Long, Integer> leftToSnapshots = new HashMap<>();

    private volatile long leftBytes;

    SegmentRelease(
            FileLayer files,
            Path directory,
            SegmentList segments,
            IndexRange range,
            SegmentPool pool,
            SnapshotSegments shared) {
        this.files = files;
        this.directory = directory;
        this.segments = segments;
        this.range = range;
        this.pool = pool;
        this.shared = shared;
    }

    /**
     * Releases the oldest segment that nothing needs, and returns whether there was one. Deleting
     * a file takes milliseconds, so the pool gets it outside the lock.
     */
    boolean releaseOne() throws IOException {
        range.save();
        Segment segment;
        boolean recyclable;
        synchronized (this) {
            segment = firstUnused(range.savedFirst());
            if (segment == null) {
                countLeft();
                return false;
            }
            recyclable = retire(segment);
        }
        if (recyclable) {
            pool.give(segment.path);
        }
        return true;
    }

    /** Returns whether its file may be written again. Otherwise only its name is deleted. */
    private boolean retire(Segment segment) throws IOException {
        shared.forceSnapshotNames();
        segment.retire();
        boolean linked = shared.areLinked(segment.header.generation());
        boolean shares = linked || segment.isInstalled() || shared.isInstalledToo(segment);
        segments.remove(segment);
        if (shares) {
            files.delete(segment.path);
            files.forceDirectory(directory);
        }
        if (linked) {
            leftToSnapshots.put(segment.header.generation(), segment.header.sizeBytes());
        }
        return !shares;
    }

    private void countLeft() throws IOException {
        long bytes = 0;
        for (Iterator<Map.Entry<Long, Integer>> left =
                        leftToSnapshots.entrySet().iterator();
                left.hasNext(); ) {
            Map.Entry<Long, Integer> file = left.next();
            if (shared.areLinked(file.getKey())) {
                bytes += file.getValue();
            } else {
                left.remove();
            }
        }
        leftBytes = bytes;
    }

    /** Takes over a snapshot's segments, with nothing released meanwhile. */
    synchronized void adopt(List<LinkedSegment> linked, Path folder) throws IOException {
        shared.adopt(linked, folder);
    }

    void markDead(Set<String> names) {
        segments.all().stream()
                .filter(segment -> names.contains(segment.name()))
                .forEach(segment -> segment.setDead(true));
    }

    /**
     * Segments that a snapshot's supersede are dead. Those that consensus discarded count within the bounds that the
     * snapshot gives them.
     */
    synchronized void keepOnly(List<LinkedSegment> linked, long index) {
        Map<Long, Long> lastByGeneration = new HashMap<>();
        linked.forEach(segment -> lastByGeneration.put(segment.generation(), segment.lastIndex()));
        for (Segment segment : segments.all()) {
            long last = segment.offsets().last();
            Long lastKept = lastByGeneration.get(segment.header.generation());
            if (!segment.isSealed() || last > index) {
                continue;
            }
            if (lastKept == null) {
                segment.setDead(true);
            } else if (last < range.first()) {
                segment.offsets().cut(lastKept);
            }
        }
    }

    /** Bytes of files that only snapshots have left, as of the last release. */
    long leftBytes() {
        return leftBytes;
    }

    /**
     * An empty segment may still say that something in an earlier one was cut off: it goes only when there is no
     * earlier one.
     */
    private @Nullable Segment firstUnused(long firstNeeded) {
        boolean earlierKept = false;
        for (Segment segment : segments.all()) {
            boolean empty = segment.offsets().isEmpty();
            boolean past = segment.isDead() && segment.offsets().last() < firstNeeded;
            if (segment.isInstalled()) {
                if (past) {
                    return segment;
                }
            } else if (segment.isSealed() && (empty ? !earlierKept : past)) {
                return segment;
            } else {
                earlierKept = true;
            }
        }
        return null;
    }
}
