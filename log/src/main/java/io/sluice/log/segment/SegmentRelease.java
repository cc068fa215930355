package io.sluice.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes from a {@link SegmentStore} the segments that are no longer needed, and passes their files to
 * {@link ReleasedFiles} for reuse. A segment is released when it is <em>sealed</em> (nothing more is appended to it),
 * <em>dead</em> (no durable state refers to its messages), and below the durable start of the <em>Raft range</em> (the
 * entries that Raft still needs).
 *
 * <p><em>Confined to:</em> the maintenance thread for {@link #releaseSome}. Any thread may call the other methods.
 */
final class SegmentRelease {
    /**
     * The most segments that are released together. They share the fsyncs of their directory, each of which delays the
     * appends of all logs.
     */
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

    /** Adds those segments of a snapshot that the store lacks. The lock prevents any release meanwhile. */
    synchronized void adopt(List<LinkedSegment> linked, Path directory) throws IOException {
        shared.adopt(linked, directory);
    }

    void markDead(Set<String> names) {
        segments.all().stream()
                .filter(segment -> names.contains(segment.name()))
                .forEach(segment -> segment.setDead(true));
    }

    /**
     * Marks as dead the sealed segments up to the index that the snapshot does not link. A linked segment below the
     * Raft range is limited to the entries that the snapshot lists for it.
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
     * Returns the next batch of segments that can be released. An empty segment may still record a truncation of an
     * earlier segment. So it is released only when no earlier one exists, and not in the same batch, which a crash
     * could undo in part.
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
