package io.sluice.log.raft;

import io.sluice.config.LogSettings;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Says when a log's next snapshot is due: after so many bytes of log or so much to replay, but later while a replica
 * still needs what it would cut off.
 *
 * <p>A start replays the entries above the newest snapshot. Small entries and expensive commands take long to replay
 * before their bytes count, so the entries and their apply time have limits too. They double while the active segment
 * is not nearly full. They yield until the entries took ten times as long to apply as the newest snapshot took to
 * write: a large state is not written over and over.
 *
 * <p>Consensus keeps the entries above the snapshot before the newest one. So a replica that reads entries at or below
 * the newest one, or is being sent it, would be thrown back by the next: each time it gets there, what it needs next
 * would be gone. It waits until that replica is past it, or until {@code log.catchUpLogBytes} of log have come since; a
 * copy that is overtaken nevertheless keeps the segments that it has.
 *
 * <p>It counts plain bytes, since the machine applies these. A snapshot seals the active segment, whose rest
 * stays unused. Compressed entries fill few segments between two snapshots, so that rest would be a large share of the
 * disk. After such entries, the snapshot waits until the segment is nearly full, for at most half the ordinary
 * distance.
 *
 * <p>Safe for any thread.
 */
final class SnapshotRule {
    static final int MAX_REPLAY_ENTRIES = 100_000;
    static final long MAX_REPLAY_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int APPLY_PER_WRITE = 10;

    /** Below both of these, a snapshot at a stop is not worth the rest of the segment that it seals. */
    static final int MIN_STOP_ENTRIES = 100;

    private static final int MIN_STOP_BYTES = 4 << 20;

    /** Asked again after this part of the ordinary distance. */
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
    /** A replica was behind, so the next look is at these bytes or entries. */
    private long nextLookBytes;

    private long nextLookCount;

    /**
     * @param lowestMissing first entry that a replica may not have yet; consensus tells it the term of the one before,
     *     so that one is needed too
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
     * Counts an entry.
     *
     * @param entryNs how long it took to apply
     * @param newestIndex of the newest snapshot
     * @return whether a snapshot should be taken now
     */
    synchronized boolean isDueAfter(int entryBytes, long entryNs, long newestIndex) {
        bytes += entryBytes;
        entryCount++;
        applyNs += entryNs;
        boolean hasBytes = bytes >= snapshotLogBytes && !waitsForSegment();
        if (!(hasBytes || replaysLong()) || (bytes < nextLookBytes && entryCount < nextLookCount)) {
            return false;
        }
        if (bytes < catchUpLogBytes && cutsOff(lowestMissing.getAsLong(), newestIndex)) {
            nextLookBytes = Math.min(catchUpLogBytes, bytes + Math.max(1, snapshotLogBytes / PARTS));
            nextLookCount = entryCount + MAX_REPLAY_ENTRIES / PARTS;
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

    /** A snapshot took so long to write. */
    synchronized void written(long tookNs) {
        writeNs = tookNs;
    }

    private boolean waitsForSegment() {
        return hasCompressedEntries
                && bytes < snapshotLogBytes + snapshotLogBytes / 2
                && !isSegmentNearlyFull.getAsBoolean();
    }

    /** Whether the snapshot after the newest one cuts off entries that a replica needs to get the missing one. */
    static boolean cutsOff(long missingIndex, long newestIndex) {
        return newestIndex > 0 && missingIndex - 1 <= newestIndex;
    }

    /** Counting starts again. */
    synchronized void taken() {
        bytes = 0;
        hasCompressedEntries = false;
        entryCount = 0;
        applyNs = 0;
        nextLookBytes = 0;
        nextLookCount = 0;
    }
}
