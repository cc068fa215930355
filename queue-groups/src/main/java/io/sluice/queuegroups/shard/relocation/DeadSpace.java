package io.sluice.queuegroups.shard.relocation;

/**
 * Says when a snapshot is likely to give disk space back: when the segments hold much more than what is alive.
 *
 * <p>Some of that difference is in segments that stay, such as the headers of commands. In a long history it exceeds
 * any threshold, and would cause snapshots without end. So what two snapshots have left does not count again
 * for an hour.
 */
final class DeadSpace {
    private static final int DEAD_SEGMENTS = 4;
    private static final int QUESTIONS_PER_HOUR = 3_600;

    private final long thresholdBytes;
    /** What the last pair of snapshots could not release. */
    private long lastingBytes;

    /** The live bytes at the first snapshot of the present pair; -1 between pairs. */
    private long liveAtFirst = -1;

    private boolean secondTaken;
    private int questionsSincePair;

    DeadSpace(long segmentBytes) {
        this.thresholdBytes = DEAD_SEGMENTS * segmentBytes;
    }

    /** To be called when a snapshot has failed, or another node has led meanwhile. */
    void forget() {
        lastingBytes = 0;
        liveAtFirst = -1;
        secondTaken = false;
        questionsSincePair = 0;
    }

    /** Asked about once a second. After true, the caller takes a snapshot, and asks again when that is complete. */
    boolean wantsSnapshot(long sealedBytes, long liveBytes) {
        if (secondTaken) {
            // Messages that left after the first snapshot were not released, so their bytes still count.
            lastingBytes = Math.max(0, sealedBytes - liveAtFirst);
            secondTaken = false;
            liveAtFirst = -1;
            questionsSincePair = 0;
        } else if (++questionsSincePair > QUESTIONS_PER_HOUR) {
            forget();
        }
        lastingBytes = Math.max(0, Math.min(lastingBytes, sealedBytes - liveBytes));
        if (sealedBytes - liveBytes - lastingBytes <= thresholdBytes) {
            liveAtFirst = -1;
            return false;
        }
        // Only the snapshot after the one that found dead segments releases them.
        secondTaken = liveAtFirst >= 0;
        liveAtFirst = secondTaken ? liveAtFirst : liveBytes;
        return true;
    }
}
