package io.sluice.log.raft;

import io.sluice.config.LogSettings;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a log's next snapshot is due. {@link Snapshots} reports each applied entry to it. A snapshot is normally
 * due after {@code log.snapshotLogBytes} of uncompressed entries. Three rules change that.
 *
 * <p><b>Earlier, to keep restarts short.</b> Startup replays the entries after the newest snapshot. Small entries and
 * expensive commands make that replay long before the byte limit is reached, so the number of entries and their apply
 * time have limits too. These limits double while the segment that is being written is not nearly full. They apply only
 * once the entries have taken ten times as long to apply as the newest snapshot took to write, so that a large state is
 * not written too often.
 *
 * <p><b>Later, for a lagging follower.</b> JRaft retains only the entries after the second newest snapshot. So the next
 * snapshot would truncate the entries of a follower that has not passed the newest snapshot, or is still receiving it.
 * That follower would have to start again, and might never catch up. The snapshot therefore waits until the follower is
 * past the newest one, or until {@code log.catchUpLogBytes} have been appended since. If the wait ends too early, the
 * follower still keeps the segments that it has received.
 *
 * <p><b>Later, to fill a segment.</b> A snapshot ends the segment that is being written, and the rest of that file
 * stays unused. Compressed entries fill few segments between two snapshots, so that rest would be a large share of the
 * disk. After such entries, the snapshot waits until the segment is nearly full, for at most half of
 * {@code log.snapshotLogBytes} more.
 *
 * <p>Safe for any thread.
 */
final class SnapshotRule {
    static final int MAX_REPLAY_ENTRIES = 100_000;
    static final long MAX_REPLAY_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int APPLY_PER_WRITE = 10;

    /**
     * With fewer entries than this, and fewer bytes than the next limit, a stopping node takes no snapshot. The replay
     * is short, and the snapshot would waste the rest of a segment.
     */
    static final int MIN_STOP_ENTRIES = 100;

    private static final int MIN_STOP_BYTES = 4 << 20;

    /** A postponed snapshot is reconsidered this many times within {@code log.snapshotLogBytes}. */
    private static final int PARTS = 8;

    private final long snapshotLogBytes;
    private final long catchUpLogBytes;
    private final LongSupplier lowestMissing;
    private final BooleanSupplier isSegmentNearlyFull;
    private boolean hasCompressedEntries;
    private long bytes;
    private long entryCount;
    private long applyNs;
    private long writeNs;
    /** While a snapshot is postponed, the bytes or entries at which the followers are checked again. */
    private long nextCheckBytes;

    private long nextCheckCount;

    /**
     * @param lowestMissing returns the first entry that a follower may still lack. JRaft also sends the term of the
     *     entry before it, so that entry is needed too
     */
    SnapshotRule(LogSettings settings, LongSupplier lowestMissing, BooleanSupplier isSegmentNearlyFull) {
        this.isSegmentNearlyFull = isSegmentNearlyFull;
        this.snapshotLogBytes = settings.snapshotLogBytes();
        this.catchUpLogBytes = Math.max(settings.catchUpLogBytes(), snapshotLogBytes);
        this.lowestMissing = lowestMissing;
    }

    /** Call it before {@link #isDueAfter} for an entry that is compressed. */
    synchronized void noteCompressedEntry() {
        hasCompressedEntries = true;
    }

    /**
     * Counts an applied entry.
     *
     * @param entryNs how long the entry took to apply
     * @param newestIndex the index of the newest snapshot
     * @return whether a snapshot should be taken now
     */
    synchronized boolean isDueAfter(int entryBytes, long entryNs, long newestIndex) {
        bytes += entryBytes;
        entryCount++;
        applyNs += entryNs;
        boolean hasBytes = bytes >= snapshotLogBytes && !waitsForSegment();
        if (!(hasBytes || replaysLong()) || (bytes < nextCheckBytes && entryCount < nextCheckCount)) {
            return false;
        }
        if (bytes < catchUpLogBytes && cutsOff(lowestMissing.getAsLong(), newestIndex)) {
            nextCheckBytes = Math.min(catchUpLogBytes, bytes + Math.max(1, snapshotLogBytes / PARTS));
            nextCheckCount = entryCount + MAX_REPLAY_ENTRIES / PARTS;
            return false;
        }
        taken();
        return true;
    }

    private boolean replaysLong() {
        int factor = isSegmentNearlyFull.getAsBoolean() ? 1 : 2;
        return (entryCount >= (long) factor * MAX_REPLAY_ENTRIES || applyNs >= factor * MAX_REPLAY_NS)
                && applyNs >= APPLY_PER_WRITE * writeNs;
    }

    /** Returns whether a node that stops should take a snapshot first. */
    synchronized boolean isDueAtStop() {
        return entryCount >= MIN_STOP_ENTRIES || bytes >= MIN_STOP_BYTES;
    }

    /** Records how long the newest snapshot took to write. */
    synchronized void written(long tookNs) {
        writeNs = tookNs;
    }

    private boolean waitsForSegment() {
        return hasCompressedEntries
                && bytes < snapshotLogBytes + snapshotLogBytes / 2
                && !isSegmentNearlyFull.getAsBoolean();
    }

    /** Returns whether the next snapshot would truncate entries that a follower needs to receive its missing entry. */
    static boolean cutsOff(long missingIndex, long newestIndex) {
        return newestIndex > 0 && missingIndex - 1 <= newestIndex;
    }

    /** Resets the counters, because a snapshot is being taken. */
    synchronized void taken() {
        bytes = 0;
        hasCompressedEntries = false;
        entryCount = 0;
        applyNs = 0;
        nextCheckBytes = 0;
        nextCheckCount = 0;
    }
}
