package io.sluice.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Releases segments that nothing needs: sealed, dead, and below the range's start as it is on disk.
 *
 * <p>Their files go to {@link ReleasedFiles}. *Confined to:* {@link #releaseSome} on the maintenance thread, the rest
 * on any.
 */
final class SegmentRelease {
    /** Segments that share the forces of their folder. Each such force delays the appends of all logs. */
    private static final int BATCH_COUNT = 64;

    private final SegmentList segments;
    private final IndexRange range;
    private final ReleasedFiles released;
    private final SnapshotSegments shared;

    SegmentRelease(SegmentList segments, IndexRange range, ReleasedFiles released, SnapshotSegments shared) {
        this.segments = segments;
        this.range = range;
        this.released = released;
        this.shared = shared;
    }

    /** Releases the oldest segments that nothing needs, and returns whether there were any. */
    boolean releaseSome() throws IOException {
        range.save();
        boolean any = retireSome();
        released.passOn();
        return any;
    }

    private synchronized boolean retireSome() throws IOException {
        List<Segment> batch = unused(range.savedFirst());
        if (batch.isEmpty()) {
            return false;
        }
        shared.forceSnapshotNames();
        for (Segment segment : batch) {
            segment.retire();
            segments.remove(segment);
        }
        released.add(batch);
        return true;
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

    /**
     * An empty segment may still say that something in an earlier one was cut off: it goes only when there is no
     * earlier one, not even after a crash in the same batch.
     */
    private List<Segment> unused(long firstNeeded) {
        List<Segment> unused = new ArrayList<>();
        boolean earlierOwn = false;
        for (Segment segment : segments.all()) {
            boolean empty = segment.offsets().isEmpty();
            boolean past = segment.isDead() && segment.offsets().last() < firstNeeded;
            if (segment.isInstalled() ? past : segment.isSealed() && (empty ? !earlierOwn : past)) {
                unused.add(segment);
            }
            if (unused.size() == BATCH_COUNT) {
                break;
            }
            earlierOwn |= !segment.isInstalled();
        }
        return unused;
    }
}
