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
 * {@link ReleasedFiles} for reuse. A segment is normally released when it is <em>sealed</em> (nothing more is appended
 * to it), <em>dead</em> (no durable state refers to its messages), and below the durable start of the <em>Raft
 * range</em> (the entries that Raft still needs).
 *
 * <p>There are two exceptions. A segment that was installed from a snapshot need not be sealed. An empty segment that
 * this store wrote need only be sealed and be the oldest of the segments that this store wrote.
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
     * Applies a snapshot's list of segments to the sealed segments whose last entry is at or below {@code index}. A
     * segment that is not in the list is marked as dead. A listed segment that lies below the Raft range no longer
     * serves the entries after the last index that the list gives for it.
     *
     * @param linked the segments that the snapshot refers to, and has hard links to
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
     * earlier segment. So it is released only when this store has no earlier segment of its own, not even in the same
     * batch: a crash could restore the earlier file alone, and with it the truncated entries.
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
